package remoting

import (
	"context"
	"errors"
	"io"
	"math"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"

	"github.com/gendac/gendac/behaviours/plumbing/quota"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/internal/links/remoting/internal/wire"
)

const (
	connectTimeout = time.Second     // for the peer's host to accept; the peer itself has handshakeTimeout to answer
	maxQueued      = quota.LinkBytes // bytes that wait for one peer
	unbounded      = math.MaxInt

	maxGreeted  = 256              // connections to peers that no link is up with; fewer if the process may have few descriptors
	greetWithin = 10 * time.Second // how long such a connection may last
)

// An endpoint is a member at an address. With TLS, the process there has to prove that it is that member.
type endpoint struct{ name, addr string }

// writers are our connections, one per member and address. Each never sleeps,
// announces its end exactly once and under its own identity, and bounds its queue.
type writers struct {
	system string // its id
	self   string // our address
	dial   func(name string, control bool) []grpc.DialOption
	lost   func(endpoint)               // the present connection ended, and we did not mean it
	most   int                          // connections that no link keeps
	failed func(addr string, err error) // a connection could not be made

	congestion congestion

	mu      sync.Mutex
	current map[endpoint]*writer
	control map[endpoint]*controlLane
	opened  uint64
	closed  bool
	live    sync.WaitGroup
}

// writer is one connection and what waits for it.
type writer struct {
	all    *writers
	to     endpoint
	kept   bool        // a link is up; guarded by all.mu
	born   uint64      // rises with each; guarded by all.mu
	limit  *time.Timer // ends a connection that is not kept
	ctx    context.Context
	cancel context.CancelFunc
	wake   chan struct{} // holds a token while the queue may be non-empty

	control  bool        // it is a control connection
	accepted atomic.Bool // and the peer has said that it reads it

	box outbox
}

// send queues env for a member at an address, whatever waits already, and makes a connection if there is none.
func (ws *writers) send(to endpoint, env *process.Envelope) error {
	ws.mu.Lock()
	w, ok := ws.current[to]
	if !ok && !ws.closed {
		w, ok = ws.open(to), true
	}
	ws.mu.Unlock()
	if !ok {
		return ErrNoLink
	}
	return w.push(env, unbounded)
}

// open is called with mu held. A stranger can make us greet any address, so connections that no link keeps are bounded in
// number and time; the oldest makes room.
func (ws *writers) open(to endpoint) *writer {
	var oldest *writer
	greeted := 0
	for _, w := range ws.current {
		if w.kept {
			continue
		}
		if greeted++; oldest == nil || w.born < oldest.born {
			oldest = w
		}
	}
	if greeted >= ws.most {
		delete(ws.current, oldest.to)
		oldest.cancel()
	}
	ws.opened++
	w := ws.start(to, false)
	ws.current[to] = w
	return w
}

// start begins to connect. It is called with mu held.
func (ws *writers) start(to endpoint, control bool) *writer {
	w := &writer{all: ws, to: to, control: control, born: ws.opened, wake: make(chan struct{}, 1)}
	w.box.prefix = batchPrefix(to.addr)
	w.ctx, w.cancel = context.WithCancel(context.Background())
	w.limit = time.AfterFunc(greetWithin, w.cancel)
	ws.live.Go(w.run)
	return w
}

// keep lets the present connection last: a link is up. It is false if there is none.
func (ws *writers) keep(to endpoint) bool {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	w, ok := ws.current[to]
	if ok {
		w.kept = true
		w.limit.Stop()
	}
	return ok
}

// drop closes the connection, with what waits in it and without a word to the link.
func (ws *writers) drop(to endpoint) {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	ws.closeControl(to)
	delete(ws.control, to)
	if w, ok := ws.current[to]; ok {
		delete(ws.current, to)
		w.cancel()
	}
}

// close drops all connections and lets no new one come.
func (ws *writers) close() {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	ws.closed = true
	for to := range ws.control {
		ws.closeControl(to)
	}
	clear(ws.control)
	for to, w := range ws.current {
		delete(ws.current, to)
		w.cancel()
	}
}

// push queues env, unless more than most bytes would wait then.
func (w *writer) push(env *process.Envelope, most int) error { return w.queued(w.box.push(env, most)) }

// queued wakes the writer after a push that has returned err, unless that has failed.
func (w *writer) queued(err error) error {
	if err == nil {
		select {
		case w.wake <- struct{}{}:
		default:
		}
	}
	return err
}

// run connects, writes until the connection ends, and says so.
func (w *writer) run() {
	defer w.limit.Stop()
	conn, err := grpc.NewClient("passthrough:///"+w.to.addr, w.all.dial(w.to.name, w.control)...)
	if err == nil {
		w.converse(conn)
	}
	w.cancel()
	ws := w.all
	ws.mu.Lock()
	present := ws.current[w.to] == w
	if present {
		delete(ws.current, w.to)
		ws.closeControl(w.to) // or it would answer the check for a link that can make no main connection
	}
	lost := present || ws.controlEnded(w)
	ws.mu.Unlock()
	if lost {
		ws.lost(w.to)
	}
	if conn != nil {
		conn.Close() // after the word: on a dead network this takes seconds
	}
}

func (w *writer) converse(conn *grpc.ClientConn) {
	stream, err := w.connect(conn)
	if err != nil {
		w.all.failed(w.to.addr, err)
		return
	}
	w.all.live.Go(func() { // see inbound.acknowledge
		defer w.cancel()
		for {
			if _, err := stream.Recv(); err != nil {
				return
			}
			if w.control {
				w.limit.Stop()
				w.accepted.Store(true)
			}
		}
	})
	var pace gathering
	var bulk bulkMeter
	for {
		select {
		case <-w.wake:
		case <-w.ctx.Done():
			return
		}
		isUrgent := w.control || w.all.congestion.isStarved.Load()
		if !isUrgent && pace.worthwhile() {
			runtime.Gosched()
		}
		for b := w.box.take(); b != nil; b = w.box.take() {
			pace.sent(b.messages)
			if !w.control && bulk.add(b.load.Bytes()) {
				w.all.controlWriter(w.to)
			}
			if isUrgent && w.all.congestion.present() {
				b.pad(unbatchedBytes)
			}
			if stream.SendMsg(b) != nil {
				return
			}
		}
	}
}

// probeEvery is how often a writer that gets one message at a time tries whether gathering would pay.
const probeEvery = 16

// gathering decides whether a writer lets other goroutines run before it sends. A writer is woken by the first sender and runs next, so
// without that it would send nearly every message alone. A lone sender gains nothing, and would wait for the scheduler.
type gathering struct {
	alone int // consecutive batches of one message
}

func (g *gathering) worthwhile() bool { return g.alone < 4 || g.alone%probeEvery == 0 }

func (g *gathering) sent(messages int) {
	g.alone++
	if messages > 1 {
		g.alone = 0
	}
}

// connect opens the stream and exchanges greetings.
func (w *writer) connect(conn *grpc.ClientConn) (wire.Client, error) {
	limit := time.AfterFunc(handshakeTimeout, w.cancel)
	stream, err := wire.Open(w.ctx, conn)
	if err != nil {
		return nil, err
	}
	sc := &wire.ServerConnection{SystemId: w.all.system, Address: w.all.self}
	err = stream.Send(&wire.RemoteMessage{MessageType: &wire.RemoteMessage_ConnectRequest{
		ConnectRequest: &wire.ConnectRequest{ServerConnection: sc},
	}})
	if err != nil {
		return nil, err
	}
	answer, err := stream.Recv()
	switch {
	case err != nil:
		return nil, err
	case answer.GetConnectResponse() == nil:
		return nil, io.ErrUnexpectedEOF
	case !limit.Stop():
		return nil, errConnect
	}
	return stream, nil
}

var errConnect = errors.New("remoting: connect took too long")
