//go:build process

package remoting

import (
	"context"
	"fmt"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/internal/links/remoting/internal/wire"
)

// counted counts what is written to a connection.
type counted struct {
	net.Conn
	taken *atomic.Int64
}

func (c counted) Write(b []byte) (int, error) {
	n, err := c.Conn.Write(b)
	c.taken.Add(int64(n))
	return n, err
}

// strangerVariable makes this test binary a stranger that floods a member: "kind addr".
const strangerVariable = "GENDAC_REMOTING_STRANGER"

func init() {
	if kind, addr, isStranger := strings.Cut(os.Getenv(strangerVariable), " "); isStranger {
		strangerMain(kind, addr)
	}
}

// strangerMain floods addr until it is killed. After some seconds it prints how many bytes were taken from it.
func strangerMain(kind, addr string) {
	var taken atomic.Int64
	switch kind {
	case "large":
		large := rig.Must(proto.Marshal(envelopeFrom("x", func(e *process.Envelope) { e.Body = make([]byte, 31<<20) })))
		flood(addr, 16, &taken, batchOf(envelopeType, ShellName, large, nil))
		time.Sleep(6 * time.Second)
	case "empty":
		empty := &wire.RemoteMessage{} // encoded once, so that the stranger's time goes into sending
		empty.ProtoReflect().SetUnknown(rig.Must(proto.Marshal(&wire.RemoteMessage{MessageType: &wire.RemoteMessage_MessageBatch{
			MessageBatch: &wire.MessageBatch{Envelopes: slices.Repeat([]*wire.MessageEnvelope{{}}, 20000)},
		}})))
		for range 200 {
			flood(addr, 1, &taken, empty)
		}
		time.Sleep(4 * time.Second)
	}
	fmt.Println(taken.Load()) // read by the parent
	time.Sleep(time.Minute)
	os.Exit(1)
}

// flood opens streams on one connection, and keeps sending m on each. It adds to taken what the other end, and the kernels
// in between, have taken.
func flood(addr string, streams int, taken *atomic.Int64, m *wire.RemoteMessage) {
	conn := rig.Must(grpc.NewClient("passthrough:///"+addr, grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithDefaultCallOptions(grpc.MaxCallSendMsgSize(1<<30)),
		grpc.WithContextDialer(func(ctx context.Context, addr string) (net.Conn, error) {
			c, err := (&net.Dialer{}).DialContext(ctx, "tcp", addr)
			return counted{c, taken}, err
		})))
	for range streams {
		go func() {
			s, err := wire.Open(context.Background(), conn)
			if err != nil {
				return
			}
			_ = s.Send(connectRequest("127.0.0.1:1"))
			for s.Send(m) == nil { // whatever becomes of it
			}
		}()
	}
}

// floodFromElsewhere starts a stranger, and returns how many bytes were taken from it in its first seconds. The stranger is a process of
// its own: in the test's process its goroutines would keep the member there from answering its keepalives.
func floodFromElsewhere(t *testing.T, kind, addr string) (taken int) {
	t.Helper()
	_, line := startSelf(t, strangerVariable+"="+kind+" "+addr)
	taken, err := strconv.Atoi(line)
	if err != nil || taken == 0 {
		t.Fatalf("the stranger sent nothing: %q", line)
	}
	return taken
}

// TestAStrangerPinsLittleMemory: one connection with 16 streams of messages as large as a member may send, then 200 connections
// with as many empty envelopes as they can. The member's link stays.
func TestAStrangerPinsLittleMemory(t *testing.T) {
	a := startNode(t, Config{Name: "a"})
	a.Open()
	b, addr := spawn(t, "b", "127.0.0.1:0", a)
	a.SetPeers(map[string]string{"b": addr})
	a.await(t, "up b")
	before := b.Peak(t)
	taken := floodFromElsewhere(t, "large", addr)
	one := b.Peak(t)
	taken += floodFromElsewhere(t, "empty", addr)
	many := b.Peak(t)
	t.Logf("%d MiB were taken; memory in use, at most: %d MiB before, %d MiB after one connection, %d MiB after 200 more", taken>>20, before, one, many)
	if one > before+32 || many > before+96 {
		t.Errorf("memory grew from %d MiB to %d MiB by one connection, to %d MiB by 200", before, one, many)
	}
	say(t, a, "b", "still there?")
	a.await(t, "b: still there?")
	if slices.ContainsFunc(a.notes(), func(s string) bool { return strings.HasPrefix(s, "down") }) {
		t.Errorf("the link was disturbed: %q", a.notes())
	}
}
