package genleader_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"log/slog"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/program"
)

// A guestbook is one member's copy of the replicated state.
type guestbook struct {
	genleader.Defaults
	names []byte
}

// HandleLeaderCall runs on the leader, and decides what goes into the log.
func (*guestbook) HandleLeaderCall(_ *genleader.Election, _ genleader.From, name []byte) genleader.Answer {
	if len(name) == 0 {
		return genleader.Reply([]byte("refused"))
	}
	return genleader.Broadcast(name)
}

// FromLeader runs on every member in the same order, so it must be deterministic. Its result is the caller's reply.
func (g *guestbook) FromLeader(_ *genleader.Election, name []byte) []byte {
	g.names = fmt.Appendf(g.names, "<%s>", name)
	return bytes.Clone(g.names)
}

func (g *guestbook) Snapshot() (genleader.Image, error) { return page(g.names), nil }

func (g *guestbook) Restore(r io.Reader) (install func(), err error) {
	names, err := io.ReadAll(r)
	return func() { g.names = names }, err
}

// A page is an immutable snapshot of a guestbook.
type page string

func (p page) WriteTo(w io.Writer) (int64, error) {
	n, err := io.WriteString(w, string(p))
	return int64(n), err
}

// A program declares the behaviour with Of. Its servers keep the state, and every member can call the leader.
func Example() {
	guests := genleader.Of("guests", func() genleader.Behaviour { return &guestbook{} })
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	hotel := program.Program{Cluster: "hotel", Leaders: program.Leaders{guests}}
	n := startAlone(ctx, hotel) // a main function calls hotel.Main() instead, and gets n in Program.Run
	for _, name := range []string{"ann", "", "bob"} {
		reply, err := guests.Call(ctx, n.System(), []byte(name))
		fmt.Println(string(reply), err)
	}
	if err := n.Stop(ctx, node.Force()); err != nil { // Force: the last member of a cluster in memory takes the state with it
		log.Fatal(err)
	}
	// Output:
	// <ann> <nil>
	// refused <nil>
	// <ann><bob> <nil>
}

// startAlone stands in for Program.Main, which never returns. It runs a cluster of one member, in memory. Calls wait until it is ready.
func startAlone(ctx context.Context, p program.Program) *node.Node {
	cfg, err := p.Config(ctx)
	if err != nil {
		log.Fatal(err)
	}
	cfg.Name, cfg.Type = "solo", "server"
	cfg.Bind = "127.0.0.1:0"
	cfg.InMemory, cfg.Bootstrap = true, true
	n, err := node.Start(cfg)
	if err != nil {
		log.Fatal(err)
	}
	return n
}

// New is the low-level way, for a group without a gendac member: you supply the transport, and spawn the group. Otherwise prefer Of.
func ExampleNew() {
	system := actor.NewActorSystem(
		actor.WithLoggerFactory(func(*actor.ActorSystem) *slog.Logger { return slog.New(slog.DiscardHandler) }),
		actor.WithDeadLetterThrottleInterval(time.Millisecond), // its timer outlives the system
	)
	group, err := genleader.New(system, genleader.Config{
		Self: genleader.Member{Name: "solo", Incarnation: 1}, Candidates: []string{"solo"}, Behaviour: &guestbook{},
		Send: func(string, []byte) error { return errors.New("there is no other member") },
	})
	if err != nil {
		log.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	pid, err := process.StartWait(ctx, system.Root, group.Props(), "")
	if err != nil {
		log.Fatal(err)
	}
	for _, name := range []string{"ann", "", "bob"} {
		reply, err := group.LeaderCall(ctx, []byte(name))
		fmt.Println(string(reply), err)
	}
	if err := system.Root.StopFuture(pid).Wait(); err != nil {
		fmt.Println(err)
	}
	system.Shutdown()
	// Output:
	// <ann> <nil>
	// refused <nil>
	// <ann><bob> <nil>
}
