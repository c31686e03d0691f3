package remoting

import (
	"fmt"
	"io"
	"net"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/internal/links/keyring/keyringtest"
	"github.com/gendac/gendac/cluster/model"
)

// congested starts a member behind a proxy that slows each connection down to 10 kB/s after its first 128 KiB.
func congested(t *testing.T, cfg Config) *node {
	t.Helper()
	proxy, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var running sync.WaitGroup
	t.Cleanup(func() { proxy.Close(); running.Wait() })
	cfg.Bind, cfg.Advertise = rig.Addr(t), proxy.Addr().String()
	forward := func(from net.Conn) {
		defer from.Close()
		to, err := net.Dial("tcp", cfg.Bind)
		if err != nil {
			return
		}
		defer to.Close()
		running.Go(func() { _, _ = io.Copy(from, to); from.Close() })
		for _, err = io.CopyN(to, from, 128<<10); err == nil; _, err = io.CopyN(to, from, 1000) {
			<-time.After(100 * time.Millisecond)
		}
	}
	running.Go(func() {
		for conn, err := proxy.Accept(); err == nil; conn, err = proxy.Accept() {
			running.Go(func() { forward(conn) })
		}
	})
	return startNode(t, cfg)
}

func awaitControl(t *testing.T, from, to *node) (w *writer) {
	t.Helper()
	eventually(t, "a control connection", func() bool {
		_, up := from.AddressOf(to.cfg.Name)
		w = from.out.controlWriter(endpoint{to.cfg.Name, to.Addr()})
		return up && w != nil && w.accepted.Load() && w.ctx.Err() == nil
	})
	return w
}

func sayControl(t *testing.T, from *node, to, text string) {
	t.Helper()
	if err := from.SendControl(to, "say", []byte(text)); err != nil {
		t.Fatal(err)
	}
}

func TestControlMessagesAndPingsOvertakeBulkData(t *testing.T) {
	ca := keyringtest.New(t)
	a, b := congested(t, Config{Name: "a", TLS: ca.Issue(t, "a")}), congested(t, Config{Name: "b", TLS: ca.Issue(t, "b")})
	acquaint(a, b)
	lost := awaitControl(t, a, b)
	awaitControl(t, b, a)
	bulk := string(make([]byte, 2<<20)) // takes minutes
	say(t, a, "b", bulk)
	say(t, b, "a", bulk)
	want := []string{"up a"}
	for i := range 100 {
		sayControl(t, a, "b", fmt.Sprint(i))
		want = append(want, fmt.Sprint("a: ", i))
	}
	b.await(t, "a: 99")

	lost.cancel() // a checks on b, which takes a ping and a pong
	awaitControl(t, a, b)
	sayControl(t, a, "b", "again")
	b.await(t, "a: again")
	if got := b.notes(); !slices.Equal(got, append(want, "a: again")) || !slices.Equal(a.notes(), []string{"up b"}) {
		t.Errorf("a saw %.40q, b saw %.40q", a.notes(), got)
	}
}

func TestControlMessagesOvertakeWhatWaitsForTheShell(t *testing.T) {
	a, b := startNode(t, Config{Name: "a"}), startNode(t, Config{Name: "b"})
	hold := make(chan struct{})
	b.Handle("hold", func(model.Member, []byte) { b.note("held"); <-hold })
	acquaint(a, b)
	awaitControl(t, a, b)
	if err := a.Send("b", "hold", nil); err != nil {
		t.Fatal(err)
	}
	say(t, a, "b", "bulk")
	b.await(t, "held")
	sayControl(t, a, "b", "control")
	eventually(t, "it has arrived", func() bool {
		free := b.shell.mu.turnstile.TryLock()
		if free {
			b.shell.mu.turnstile.Unlock()
		}
		return !free
	})
	close(hold)
	b.await(t, "a: bulk")
	if got := b.notes(); !slices.Equal(got, []string{"up a", "held", "a: control", "a: bulk"}) {
		t.Errorf("handled %q", got)
	}
}

func TestAControlConnectionOfAnotherSessionIsClosed(t *testing.T) {
	a, b := pair(t)
	w := awaitControl(t, a, b)
	s := introduced(t, b.Addr())
	opening := envelopeFrom("a", func(e *process.Envelope) {
		e.FromIncarnation, e.Kind, e.Body = a.cfg.Incarnation, kindControl, encodeNonce(0)
	})
	if err := s.Send(batchOf(envelopeType, ShellName, marshal(t, opening), nil)); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Recv(); err == nil {
		t.Error("it was accepted")
	}
	sayControl(t, a, "b", "still here")
	b.await(t, "a: still here")
	if awaitControl(t, a, b) != w {
		t.Error("the member's own connection was replaced")
	}
}

func hasControl(from, to *node) bool {
	from.out.mu.Lock()
	defer from.out.mu.Unlock()
	lane := from.out.control[endpoint{to.cfg.Name, to.Addr()}]
	return lane != nil && lane.writer != nil
}

func TestAControlConnectionIsMadeWhenItIsNeeded(t *testing.T) {
	a, b := pair(t)
	say(t, a, "b", "small")
	b.await(t, "a: small")
	if hasControl(a, b) || hasControl(b, a) {
		t.Fatal("there is one without a control message or bulk data")
	}
	sayControl(t, a, "b", "first")
	b.await(t, "a: first")
	if !hasControl(a, b) {
		t.Error("a control message has made none")
	}
	say(t, b, "a", string(make([]byte, maxControlBody)))
	eventually(t, "bulk data has made one", func() bool { return hasControl(b, a) })
}
