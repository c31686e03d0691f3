//go:build process

package remoting

import (
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/internal/links/demand"
)

// A roll is a demand.Directory.
type roll struct{ byNameAndAddr sync.Map }

func (r *roll) Named(name string) (demand.Peer, bool) {
	found, _ := r.byNameAndAddr.Load(name)
	peer, is := found.(demand.Peer)
	return peer, is
}

func (r *roll) At(addr string) (demand.Peer, bool) { return r.Named(addr) }

// pairOnDemand returns two members without a link, and an actor of the second that notes texts and answers calls.
func pairOnDemand(t *testing.T) (a, b *node, echo *actor.PID) {
	peers := &roll{}
	start := func(name string) *node {
		n := startNode(t, Config{Name: name, OnDemand: peers, idle: time.Second})
		peer := demand.Peer{Name: name, Addr: n.Addr(), Incarnation: n.cfg.Incarnation}
		peers.byNameAndAddr.Store(name, peer)
		peers.byNameAndAddr.Store(n.Addr(), peer)
		n.Open()
		return n
	}
	a, b = start("a"), start("b")
	echo = b.system.Root.Spawn(actor.PropsFromFunc(func(ctx actor.Context) {
		switch m := ctx.Message().(type) {
		case *wrapperspb.StringValue:
			b.note("got " + m.GetValue())
		case *process.Request:
			process.Respond(m.From, m.Body, nil)
		}
	}))
	return a, b, actor.NewPID(b.Addr(), echo.GetId())
}

func TestALinkIsMadeAtFirstUseAndEndsWhenIdle(t *testing.T) {
	t.Parallel()
	a, b, echo := pairOnDemand(t)
	if addr, reachable := a.AddressOfProcess("b", b.cfg.Incarnation); !reachable || addr != b.Addr() || len(a.notes()) > 0 {
		t.Fatalf("before the first use: %q, %v, %q", addr, reachable, a.notes())
	}
	var want []string
	for round := 1; round <= 3; round++ {
		a.system.Root.Send(echo, wrapperspb.String("first"))
		a.system.Root.Send(echo, wrapperspb.String("second"))
		a.SetPeers(nil) // which must not take the dial back
		if _, err := process.Call[*wrapperspb.StringValue](t.Context(), a.system, echo, wrapperspb.String("")); err != nil {
			t.Fatal(err)
		}
		want = append(want, "got first", "got second")
		a.awaitCount(t, "down b refused=false bye=false", round)
	}
	b.awaitCount(t, "down a refused=false bye=false", 3)
	time.Sleep(2 * probeMax) // in which one end would dial again
	got := slices.DeleteFunc(b.notes(), func(note string) bool { return !strings.HasPrefix(note, "got") })
	if !slices.Equal(got, want) || len(a.notes()) != 6 {
		t.Errorf("a has seen %q, and b %q", a.notes(), b.notes())
	}

	stopNode(t, b)
	_, err := process.Call[*wrapperspb.StringValue](t.Context(), a.system, echo, wrapperspb.String(""))
	if _, reachable := a.AddressOf("b"); reachable || !errors.Is(err, process.ErrNodeDown) {
		t.Errorf("a member that has stopped counts as reachable: %v; a call: %v", reachable, err)
	}
}

func TestASlowHandshakeOnDemandLosesNoFrame(t *testing.T) {
	t.Parallel()
	a, b, echo := pairOnDemand(t)
	hasLine := func(n *node, peer string, phases ...phase) bool {
		n.shell.mu.lock(false)
		defer n.shell.mu.unlock(false)
		l := n.shell.links[peer]
		return l != nil && slices.Contains(phases, l.Phase)
	}
	b.shell.mu.lock(false)
	a.system.Root.Send(echo, wrapperspb.String("first"))
	eventually(t, "a has said hello", func() bool { return hasLine(a, "b", Greeting) })
	a.shell.mu.lock(false)
	b.shell.mu.unlock(false)
	time.Sleep(2 * greetingTimeout) // in which b answers, and ceases to wait
	a.shell.mu.unlock(false)
	b.await(t, "got first")

	time.Sleep(greetWithin)
	eventually(t, "both have discarded the idle line", func() bool { return !hasLine(a, "b", Up, Down) && !hasLine(b, "a", Up, Down) })
}

func TestAMonitorKeepsALinkOnDemand(t *testing.T) {
	t.Parallel()
	a, b, echo := pairOnDemand(t)
	a.system.Root.Spawn(actor.PropsFromFunc(func(ctx actor.Context) {
		switch ctx.Message().(type) {
		case *actor.Started:
			process.Monitor(ctx, echo)
		case *process.Down:
			a.note("DOWN")
		}
	}))
	a.await(t, "up b")
	time.Sleep(3 * time.Second)
	if notes := a.notes(); len(notes) != 1 {
		t.Fatalf("a has seen %q", notes)
	}
	stopNode(t, b)
	a.await(t, "DOWN")
}
