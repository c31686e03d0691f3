package node

import (
	"errors"
	"log/slog"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/internal/links/remoting"
)

// An existing is a program that has been there before gendac: an actor system with a remote, and an actor that answers.
type existing struct {
	*actor.ActorSystem
	echo *actor.PID
}

// A network stands for protoactor's remote, which takes every address for one of its own, and races with itself when there are two in a
// process. TestAnExistingProgramGainsACluster of examples/existing has the real one.
type network map[string]*existing

// SendUserMessage implements actor.Process.
func (n network) SendUserMessage(pid *actor.PID, envelope any) {
	to := n[pid.GetAddress()]
	if to == nil {
		panic("the remote was asked to dial " + pid.String())
	}
	proc, _ := to.ProcessRegistry.GetLocal(pid.GetId())
	proc.SendUserMessage(pid, envelope)
}

func (network) SendSystemMessage(*actor.PID, any) {}
func (network) Stop(*actor.PID)                   {}

func (n network) join(t *testing.T, address string) *existing {
	system := actor.NewActorSystem(
		actor.WithLoggerFactory(func(*actor.ActorSystem) *slog.Logger { return slog.New(slog.DiscardHandler) }),
		actor.WithDeadLetterThrottleInterval(time.Millisecond),
	)
	system.ProcessRegistry.Address = address
	system.ProcessRegistry.RegisterAddressResolver(func(*actor.PID) (actor.Process, bool) { return n, true })
	echo, err := system.Root.SpawnNamed(echoes, "echo")
	if err != nil {
		t.Fatal(err)
	}
	n[address] = &existing{system, echo}
	return n[address]
}

var echoes = actor.PropsFromFunc(func(ctx actor.Context) {
	if text, is := ctx.Message().(*wrapperspb.StringValue); is {
		ctx.Respond(text)
	}
})

// processes are the ids of everything in the system's registry.
func (e *existing) processes() []string {
	var ids []string
	for _, table := range e.ProcessRegistry.LocalPIDs.LocalPIDs {
		table.IterCb(func(id string, _ any) { ids = append(ids, id) })
	}
	slices.Sort(ids)
	return ids
}

// hasOnly looks for what a member has left in the system.
func (e *existing) hasOnly(t *testing.T, had []string) {
	t.Helper()
	left := slices.DeleteFunc(e.processes(), func(id string) bool { return slices.Contains(had, id) || strings.HasPrefix(id, "future") })
	if len(left) > 0 || e.IsStopped() {
		t.Errorf("%s has stopped: %v; left there: %q", e.Address(), e.IsStopped(), left)
	}
}

// ask has an actor answer as protoactor's programs do.
func (e *existing) ask(t *testing.T, pid *actor.PID) {
	t.Helper()
	answer, err := e.Root.RequestFuture(pid, wrapperspb.String("x"), 30*time.Second).Result()
	if text, is := answer.(*wrapperspb.StringValue); err != nil || !is || text.GetValue() != "x" {
		t.Errorf("%v answered %v, %v", pid, answer, err)
	}
}

// TestAMemberLivesInASystemThatExists beside its remote, which is in use all the time, and leaves nothing behind.
func TestAMemberLivesInASystemThatExists(t *testing.T) {
	remotes := network{}
	one, two := remotes.join(t, "one:8000"), remotes.join(t, "two:8000")
	busy, done := atomic.Bool{}, make(chan struct{})
	busy.Store(true)
	go func() {
		defer close(done)
		for busy.Load() {
			one.ask(t, two.echo)
			<-time.After(time.Millisecond)
		}
	}()
	c := newCluster(t)
	c.apps = func(string) app.Registry { return app.Registry{"switch": app.Props("switch", echoes)} }
	witness, err := Start(c.config("w1"))
	if err != nil {
		t.Fatal(err)
	}
	c.nodes["w1"] = witness
	hadOne, hadTwo := one.processes(), two.processes()
	c.live(t, "a1", one)
	c.live(t, "b1", two)
	c.reach(t, one, two)
	c.stop("a1")
	one.hasOnly(t, hadOne)
	c.live(t, "a1", one) // a system may have one member after the other
	c.reach(t, one, two)
	c.stop("b1")
	two.hasOnly(t, hadTwo)
	c.stop("a1")
	busy.Store(false)
	<-done
	two.ask(t, one.echo)
}

// live starts a member in a system.
func (c *cluster) live(t *testing.T, name string, in *existing) {
	t.Helper()
	address := in.Address()
	cfg := c.config(name)
	cfg.System = in.ActorSystem
	n, err := Start(cfg)
	if err != nil {
		t.Fatal(err)
	}
	c.nodes[name] = n
	if in.Address() != address {
		t.Errorf("the system had the address %s and has %s", address, in.Address())
	}
	if _, err := Start(cfg); !errors.Is(err, remoting.ErrTwice) {
		t.Errorf("a second member in the same system: %v", err)
	}
}

// reach has actors reach each other in every way that there is.
func (c *cluster) reach(t *testing.T, one, two *existing) {
	t.Helper()
	target, err := c.nodes["b1"].Active("pair")
	if err != nil {
		t.Fatal(err)
	}
	router := target.Router()
	two.ask(t, router)                                      // which waits until somebody is active
	one.ask(t, actor.NewPID(two.Address(), router.GetId())) // by the remote
	public := process.PublicPID(two.ActorSystem, two.echo)
	if public.GetAddress() == two.Address() {
		t.Errorf("members reach %v by the address of the remote", public)
	}
	for linked := false; !linked; _, linked = c.nodes["a1"].remoting.AddressOf("b1") {
		runtime.Gosched()
	}
	one.ask(t, public)
	two.ask(t, public) // which is here
}
