package genleader

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gendac/gendac/behaviours/process/actorstest"
)

// inGroupOf runs three members of a behaviour.
func inGroupOf(t *testing.T, behaviour func() Behaviour, f func(t *testing.T, n *net)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		n := &net{t: t, names: []string{"a1", "b1", "c1"}, members: map[string]*member{}, cuts: map[[2]string]bool{}}
		defer func() {
			for _, m := range n.members {
				m.stop()
			}
			actorstest.Sleep(10 * time.Second)
		}()
		for i, name := range n.names {
			n.startWith(name, uint64(i+1), nil, func(cfg *Config) { cfg.Behaviour = behaviour() })
		}
		actorstest.Sleep(2 * time.Second)
		f(t, n)
	})
}

// A numberer reads the next number in whatever callback, and records it in FromLeader, as a gen_leader would.
type numberer struct {
	Defaults
	last    int
	doubles *atomic.Int32 // broadcasts that were decided from an old state
	chain   bool          // FromLeader broadcasts too
}

func (b *numberer) next() []byte { return fmt.Append(nil, b.last+1) }

func (b *numberer) HandleLeaderCast(*Election, []byte) Answer  { return Broadcast(b.next()) }
func (b *numberer) HandleDown(*Election, Member, error) Answer { return Broadcast(b.next()) }
func (b *numberer) HandleCast(e *Election, _ any)              { e.Broadcast(b.next()) }
func (b *numberer) HandleInfo(e *Election, _ any)              { e.Broadcast(b.next()) }
func (b *numberer) Snapshot() (Image, error)                   { return strings.NewReader(fmt.Sprint(b.last)), nil }

func (b *numberer) HandleLeaderCall(e *Election, _ From, _ []byte) Answer {
	if leader, _ := e.Leader(); leader != e.Self() { // a former leader's state is old too
		b.doubles.Add(1)
	}
	return Broadcast(b.next())
}

func (b *numberer) HandleCall(e *Election, _ any) (any, error) {
	e.Broadcast(b.next())
	return []byte("done"), nil
}

func (b *numberer) Elected(e *Election, _ *Member) []byte {
	e.Broadcast(b.next())
	return nil
}

func (b *numberer) FromLeader(e *Election, msg []byte) []byte {
	if string(msg) != string(b.next()) {
		b.doubles.Add(1)
	}
	b.last++
	if b.chain && b.last%3 == 0 {
		e.Broadcast(b.next())
	}
	return fmt.Append(nil, b.last)
}

func (b *numberer) Restore(r io.Reader) (func(), error) {
	var last int
	_, err := fmt.Fscan(r, &last)
	return func() { b.last = last }, err
}

// callAtOnce makes 20 leader calls at the same time on members that run, and returns those that failed.
func callAtOnce(beside func(), members ...*member) error {
	var all sync.WaitGroup
	errs := make([]error, 20)
	for i := range errs {
		all.Go(func() { _, errs[i] = members[i%len(members)].call("next") })
	}
	beside()
	all.Wait()
	return errors.Join(errs...)
}

// TestEveryCallbackOfTheLeaderSeesTheBroadcastsBeforeIt: each comes while a broadcast waits for its majority.
func TestEveryCallbackOfTheLeaderSeesTheBroadcastsBeforeIt(t *testing.T) {
	type scene struct {
		*net
		leader, follower *member
		new              func() Behaviour
	}
	for name, cause := range map[string]func(scene){
		"HandleLeaderCall": func(scene) {},
		"FromLeader":       func(scene) {},
		"HandleLeaderCast": func(s scene) { s.leader.group.LeaderCast(nil) },
		"HandleCall":       func(s scene) { go func() { _, _ = s.leader.group.Call(within(s.t, time.Second), "") }() },
		"AskCandidates": func(s scene) {
			go func() { _, _ = s.leader.group.AskCandidates(within(s.t, time.Second), []byte("?")) }()
		},
		"HandleCast": func(s scene) { s.leader.group.Cast("") },
		"HandleInfo": func(s scene) { s.leader.system.Root.Send(s.leader.pid, "") },
		"HandleDown": func(s scene) { s.follower.stop(); s.leader.group.LinkDown(s.follower.group.Member(), true) },
		"Elected":    func(s scene) { s.startWith("w1", 9, nil, func(cfg *Config) { cfg.Behaviour = s.new() }) },
	} {
		t.Run(name, func(t *testing.T) {
			var doubles atomic.Int32
			behaviour := func() Behaviour { return &numberer{doubles: &doubles, chain: name == "FromLeader"} }
			inGroupOf(t, behaviour, func(t *testing.T, n *net) {
				leader, follower := n.roles()
				n.isolate(leader.group.Member().Name)
				err := callAtOnce(func() {
					synctest.Wait()
					cause(scene{n, leader, follower, behaviour})
					synctest.Wait()
					n.heal()
				}, leader)
				actorstest.Sleep(2 * time.Second)
				last, _ := leader.call("next")
				want := map[string]string{"HandleLeaderCall": "22", "FromLeader": "32"}[name]
				if want == "" {
					want = "23" // Elected, 20 calls, the callback, and this call
				}
				if err != nil || doubles.Load() > 0 || last != want {
					t.Errorf("%d broadcasts were decided from an old state; the last number is %s, want %s; %v", doubles.Load(), last, want, err)
				}
			})
		})
	}
}

func TestAPipelinedBehaviourTakesCallsWhileBroadcastsAreUnderWay(t *testing.T) {
	var doubles atomic.Int32
	inGroupOf(t, func() Behaviour { return pipelined{&numberer{doubles: &doubles}} }, func(t *testing.T, n *net) {
		leader, _ := n.roles()
		n.isolate(leader.group.Member().Name)
		err := callAtOnce(func() { synctest.Wait(); n.heal() }, leader)
		actorstest.Sleep(time.Second)
		if err != nil || doubles.Load() != 3*19 {
			t.Errorf("%d broadcasts overtook another, want 19 on each member: %v", doubles.Load(), err)
		}
	})
}

func TestQueuedCallsGoToTheNextLeader(t *testing.T) {
	var doubles atomic.Int32
	inGroupOf(t, func() Behaviour { return &numberer{doubles: &doubles} }, func(t *testing.T, n *net) {
		leader, follower := n.roles()
		n.isolate(leader.group.Member().Name)
		err := callAtOnce(func() {
			synctest.Wait()
			if _, err := leader.group.Call(within(t, 2*time.Second), ""); err != nil {
				t.Errorf("a local call on a leader that is cut off: %v", err)
			}
			actorstest.Sleep(time.Second)
			n.heal()
		}, leader)
		if last, _ := follower.call("next"); err != nil || doubles.Load() > 0 || last != "23" {
			t.Errorf("%d doubles; the last number is %s, want 23: %v", doubles.Load(), last, err)
		}
	})
}

// slowStateless takes 100 ms for each broadcast.
type slowStateless struct{ Stateless }

func (slowStateless) HandleLeaderCall(_ *Election, _ From, req []byte) Answer { return Broadcast(req) }

func (slowStateless) FromLeader(*Election, []byte) []byte {
	time.Sleep(100 * time.Millisecond)
	return nil
}

func TestCallsThatWaitTooLongForTheirTurnAreRefused(t *testing.T) {
	inGroupOf(t, func() Behaviour { return slowStateless{} }, func(t *testing.T, n *net) {
		leader, _ := n.roles()
		var all sync.WaitGroup
		var done, refused atomic.Int32
		for range 100 {
			all.Go(func() {
				switch _, err := leader.group.LeaderCall(within(t, time.Minute), nil); {
				case err == nil:
					done.Add(1)
				case errors.Is(err, ErrOverloaded):
					refused.Add(1)
				}
			})
		}
		all.Wait()
		if done.Load() < 20 || refused.Load() < 40 || done.Load()+refused.Load() != 100 {
			t.Errorf("%d done, %d refused", done.Load(), refused.Load())
		}
	})
}

func TestALeaderCallThatIsLeftToDefaultsFailsAtOnce(t *testing.T) {
	inGroupOf(t, func() Behaviour { return Defaults{} }, func(t *testing.T, n *net) {
		for _, m := range n.members {
			m.group.LeaderCast(nil)
			if _, err := m.call("anybody?"); !errors.Is(err, ErrUnsupported) || !strings.Contains(err.Error(), "HandleLeaderCall") {
				t.Error(err)
			}
		}
	})
}

type pipelined struct{ Behaviour }

func (pipelined) DecidesInFromLeader() {}

// pipeline makes the behaviour of a configuration Pipelined.
func pipeline(cfg *Config) { cfg.Behaviour = pipelined{cfg.Behaviour} }
