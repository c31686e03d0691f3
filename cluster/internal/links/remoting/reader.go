package remoting

import (
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"

	"github.com/gendac/gendac/cluster/internal/links/remoting/internal/wire"
)

const envelopeType = "gendac.process.v1.Envelope"

// reader serves the connections that peers dial. It passes only well-formed envelopes on, and only to the shell.
type reader struct {
	r    *Remoting
	next atomic.Uint64
}

// inbound is one connection of a peer.
type inbound struct {
	id     uint64   // rises with each connection
	addr   string   // what the peer says its address is
	conn   *caller  // nil in tests without a connection
	speaks []string // the names that the peer's certificate lets it use; nil without certificates: any

	control  bool          // its first envelope was kindControl; set before the shell sees it
	admitted chan struct{} // gets a token when a link begins to read it
}

// admit says that a link reads from the connection.
func (in *inbound) admit() {
	if in.conn != nil {
		in.conn.admit()
	}
	select {
	case in.admitted <- struct{}{}:
	default:
	}
}

func (in *inbound) close() {
	if in.conn != nil {
		_ = in.conn.Close()
	}
}

// acknowledge tells the peer with an empty message that a link reads the connection, and repeats that until stop. While the peer
// receives these it sends no keepalive ping, which could time out behind its own bulk data.
func (in *inbound) acknowledge(stream wire.Server, stop <-chan struct{}) {
	var again <-chan time.Time
	for {
		select {
		case <-in.admitted:
		case <-again:
		case <-stop:
			return
		}
		if stream.Send(&wire.RemoteMessage{}) != nil {
			return
		}
		again = time.After(keepaliveTime / 2)
	}
}

// Receive serves one connection until it ends.
func (rd *reader) Receive(stream wire.Server) (err error) {
	r := rd.r
	defer func() {
		if p := recover(); p != nil {
			r.stats.panics.Add(1)
			err = status.Error(codes.InvalidArgument, "malformed")
		}
	}()
	in, err := rd.greet(stream)
	if err != nil {
		return err
	}
	select {
	case <-r.gate:
	case <-stream.Context().Done():
		return stream.Context().Err()
	}
	var sending sync.WaitGroup
	stop := make(chan struct{})
	sending.Go(func() { in.acknowledge(stream, stop) })
	defer sending.Wait()
	defer close(stop)
	defer r.tell(inLost{in.id})
	var got arrival
	for first := true; ; first = false {
		if err := stream.RecvMsg(&got); err != nil {
			return err
		}
		if got.foreign > 0 {
			r.countForeign(got.foreign, in.addr)
		}
		if first && len(got.envelopes) > 0 {
			in.control = got.envelopes[0].GetKind() == kindControl
		}
		for _, env := range got.envelopes {
			r.shell.arrived(in, env)
		}
		got.reset()
	}
}

// greet takes the connect request, which must come first, and answers it.
func (rd *reader) greet(stream wire.Server) (*inbound, error) {
	m, err := stream.Recv()
	if err != nil {
		return nil, err
	}
	addr := m.GetConnectRequest().GetServerConnection().GetAddress()
	if addr == "" || len(addr) > maxName {
		rd.r.stats.foreign.Add(1)
		return nil, status.Error(codes.InvalidArgument, "say first who you are")
	}
	in := &inbound{id: rd.next.Add(1), addr: addr, admitted: make(chan struct{}, 1)}
	if p, has := peer.FromContext(stream.Context()); has {
		if who, ours := p.AuthInfo.(identity); ours {
			in.conn, in.speaks = who.conn, who.names
		}
	}
	return in, stream.Send(&wire.RemoteMessage{MessageType: &wire.RemoteMessage_ConnectResponse{
		ConnectResponse: &wire.ConnectResponse{MemberId: rd.r.system.ID},
	}})
}

// countForeign counts what has come that is not for the shell, and logs it once in a while.
func (r *Remoting) countForeign(items int, addr string) {
	r.stats.foreign.Add(uint64(items))
	if r.warn.allow("foreign") {
		r.log.Warn("dropped what is not for us", slog.String("addr", addr), slog.Int("items", items))
	}
}
