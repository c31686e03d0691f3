//go:build process && !race

// Proto.Actor's remote and cluster need sockets, so their programs are scripted. They have data races of their own.

package likeness

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	protocluster "github.com/asynkron/protoactor-go/cluster"
	inmemory "github.com/asynkron/protoactor-go/cluster/clusterproviders/test"
	"github.com/asynkron/protoactor-go/cluster/identitylookup/disthash"
	"github.com/asynkron/protoactor-go/remote"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

const realPatience = time.Minute

// startMembers starts one member for each system, which may be nil. Each runs the Props in a group of its own name.
func startMembers(t *testing.T, props *actor.Props, systems map[string]*actor.ActorSystem) map[string]*node.Node {
	s := &spec.Spec{Cluster: "likeness", Timing: spec.LenientTiming(), Members: map[string]spec.Member{}, Applications: map[string]spec.Application{"till": {}}}
	for name := range systems {
		s.Members[name] = spec.Member{Addr: rig.Addr(t)}
		s.Groups = append(s.Groups, spec.Group{Name: name, On: []spec.Tier{{name}}, Run: []string{"till"}})
	}
	nodes := map[string]*node.Node{}
	for name, system := range systems {
		nodes[name] = must(node.Start(node.Config{Name: name, Spec: s, Apps: app.Registry{"till": app.Props("till", props)}, System: system, InMemory: true}))
		t.Cleanup(func() {
			ctx, cancel := context.WithTimeout(context.Background(), time.Second)
			defer cancel()
			_ = nodes[name].Stop(ctx, node.Force())
		})
	}
	ctx, cancel := context.WithTimeout(t.Context(), realPatience)
	defer cancel()
	for _, n := range nodes {
		must(0, n.Control().AwaitActive(ctx, model.Unit{}))
	}
	return nodes
}

func withRemote(system *actor.ActorSystem) *actor.ActorSystem {
	remote.NewRemote(system, remote.Configure("127.0.0.1", 0)).Start()
	return system
}

type till struct{ genserver.Defaults }

func (till) HandleCall(_ *genserver.Context, _ genserver.From, req any) genserver.Return {
	if req.(*wrapperspb.Int64Value).GetValue() < 0 {
		return genserver.ReplyError(errors.New("no refunds"))
	}
	return genserver.Reply(req)
}

func TestAProcessThatIsNoMemberIsAnsweredWhereverTheActiveRuns(t *testing.T) {
	systems := map[string]*actor.ActorSystem{"entry": withRemote(newSystem()), "remote": withRemote(newSystem()), "lent": newSystem(), "own": nil}
	startMembers(t, genserver.Props(func() genserver.Server { return till{} }), systems)
	outsider := withRemote(newSystem())
	for name := range systems {
		pid := actor.NewPID(systems["entry"].Address(), "to-active/"+name+"/till")
		for amount, want := range map[int64]error{1: nil, -1: actor.ErrDeadLetter} {
			if err := outsider.Root.RequestFuture(pid, wrapperspb.Int64(amount), realPatience/6).Wait(); err != want {
				t.Errorf("%d to the active on %s: %v, want %v", amount, name, err, want)
			}
		}
	}
}

func TestAFutureThatIsForwardedToAProcessThatIsNoMemberIsAnswered(t *testing.T) {
	outsider := withRemote(newSystem())
	echo := outsider.Root.Spawn(actor.PropsFromFunc(func(c actor.Context) {
		if msg, is := c.Message().(*wrapperspb.Int64Value); is {
			c.Respond(msg)
		}
	}))
	systems := map[string]*actor.ActorSystem{"proxy": withRemote(newSystem()), "remote": withRemote(newSystem()), "lent": newSystem(), "own": nil}
	nodes := startMembers(t, actor.PropsFromFunc(func(c actor.Context) {
		if _, is := c.Message().(*wrapperspb.Int64Value); is {
			c.Forward(actor.NewPID(echo.GetAddress(), echo.GetId()))
		}
	}), systems)
	for name, n := range nodes {
		reply, err := n.System().Root.RequestFuture(must(n.Active("proxy")).Router(), wrapperspb.Int64(7), realPatience/6).Result()
		if got, _ := reply.(*wrapperspb.Int64Value); got.GetValue() != 7 {
			t.Errorf("from %s: %v, %v", name, reply, err)
		}
	}
}

func TestARemoteThatIsStartedTooLateEndsTheMember(t *testing.T) {
	n := startMembers(t, peerProps, map[string]*actor.ActorSystem{"a": nil})["a"]
	withRemote(n.System())
	select {
	case <-n.Done():
	case <-time.After(realPatience):
	}
	if !strings.Contains(fmt.Sprint(n.Err()), "start it first") {
		t.Errorf("the member's error is %v", n.Err())
	}
}

// errorLines passes on the lines of a log, as far as it has room.
type errorLines chan string

func (l errorLines) Write(line []byte) (int, error) {
	select {
	case l <- string(line):
	default:
	}
	return len(line), nil
}

func TestARemoteThatIsStartedTooLateOnALentSystemIsLogged(t *testing.T) {
	lines := make(errorLines, 1)
	s := &spec.Spec{Cluster: "likeness", Timing: spec.LenientTiming(), Members: map[string]spec.Member{"a": {Addr: rig.Addr(t)}}}
	logger := slog.New(slog.NewTextHandler(lines, &slog.HandlerOptions{Level: slog.LevelError}))
	n := must(node.Start(node.Config{Name: "a", Spec: s, System: newSystem(), InMemory: true, Logger: logger}))
	ctx, cancel := context.WithTimeout(t.Context(), realPatience)
	defer cancel()
	defer func() { _ = n.Stop(ctx, node.Force()) }()
	withRemote(n.System())
	select {
	case line := <-lines:
		if _, err := n.Dict().Store(ctx, "key", nil); err != nil || !strings.Contains(line, "start it first") {
			t.Errorf("a write: %v; the log: %s", err, line)
		}
	case <-ctx.Done():
		t.Error("no error is logged")
	}
}

func TestASubscriberOutlastsItsPanic(t *testing.T) {
	const fatal, last = 1, 50
	for _, hasChild := range []bool{false, true} { // a parent still answers PubSub while its child stops
		provider := inmemory.NewTestProvider(inmemory.NewInMemAgent())
		topics := protocluster.New(newSystem(), protocluster.Configure("topics", provider, disthash.New(), remote.Configure("127.0.0.1", 0)))
		topics.StartMember()
		subscribed, published, events := make(chan error, 2), make(chan struct{}), make(chan int64, 2*last)
		startMembers(t, actor.PropsFromFunc(func(c actor.Context) {
			switch msg := c.Message().(type) {
			case *actor.Started:
				if hasChild {
					c.Spawn(actor.PropsFromFunc(func(actor.Context) {}))
				}
				_, err := topics.SubscribeByPid("news", c.Self())
				subscribed <- err
			case *wrapperspb.Int64Value:
				if msg.GetValue() == fatal {
					<-published
					panic("with events waiting")
				}
				events <- msg.GetValue()
			}
		}), map[string]*actor.ActorSystem{"a": topics.ActorSystem})
		publish := func(event int64) { must(topics.Publisher().Publish(t.Context(), "news", wrapperspb.Int64(event))) }
		await := func(event int64) {
			for got, timeout := int64(0), time.After(realPatience); got != event; {
				select {
				case got = <-events:
				case <-timeout:
					t.Fatalf("event %d has not arrived; the subscriber has a child: %v", event, hasChild)
				}
			}
		}
		must(0, <-subscribed)
		for event := range int64(last) {
			publish(event)
		}
		close(published)
		must(0, <-subscribed)
		for _, event := range []int64{last, last + 1} { // the second is published when all earlier deliveries have been judged
			publish(event)
			await(event)
		}
	}
}
