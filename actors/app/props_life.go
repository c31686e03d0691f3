package app

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process"
)

// A spawning is one spawn within an activation. It makes one actor, or the workers of a pool.
type spawning struct {
	guard    *mailGuard
	made     []*actor.PID
	callee   *callee // nil unless the Props are those of TakesCalls
	panicked any     // what a producer has panicked with
}

// inherit is the option that makes actors, and all that they spawn, part of the activation.
func (s *spawning) inherit(props *actor.Props) {
	props.Configure(actor.WithOnInit(s.add), actor.WithSpawnMiddleware(s.guard.spawnBelow), actor.WithReceiverMiddleware(s.guard.cutOff))
}

func (s *spawning) add(c actor.Context) {
	c.Set(s.guard)
	if unmade, is := c.Actor().(interface{ ProducerPanic() any }); is {
		s.panicked = unmade.ProducerPanic()
	}
	var ended func()
	if c.Get(callMarkID) != nil {
		if s.callee == nil {
			s.callee = &callee{}
		}
		ended = s.guard.route.join(s.callee, c.Actor())
	}
	s.guard.tree.add(c, ended)
	s.made = append(s.made, c.Self())
}

// spawnBelow is the spawn middleware of every actor of the activation.
func (g *mailGuard) spawnBelow(next actor.SpawnFunc) actor.SpawnFunc {
	return func(system *actor.ActorSystem, id string, props *actor.Props, parent actor.SpawnerContext) (*actor.PID, error) {
		if leaseEnded(g.role) && defersStop(parent.Actor()) {
			return nil, errLeaseEnded
		}
		s := &spawning{guard: g}
		pid, err := next(system, id, props.Clone(s.inherit, process.WithDeferredProducerPanic()), parent)
		g.tree.spawned(s.made)
		if err != nil {
			return pid, err
		}
		if tieRouter(system, pid) && s.panicked != nil {
			system.Root.Stop(pid)
			panic(s.panicked) // in the parent, as for a single child
		}
		if s.callee != nil {
			g.route.leadTo(s.callee, pid)
		}
		return pid, nil
	}
}

// topSpawner spawns the top actor. It tells the guard the PID at once, which process.StartWait does not return if the start fails.
type topSpawner struct {
	*actor.RootContext
	guard *mailGuard
}

// SpawnNamed implements actor.SpawnerContext.
func (t topSpawner) SpawnNamed(props *actor.Props, name string) (pid *actor.PID, err error) {
	s := &spawning{guard: t.guard}
	defer func() {
		t.guard.tree.spawned(s.made)
		if v := recover(); v != nil { // the producer has panicked
			err = &process.PanicError{Value: v, Stack: process.TakeStack()}
			t.guard.fail(name, err)
		}
	}()
	pid, err = t.RootContext.SpawnNamed(props.Configure(s.inherit, actor.WithReceiverMiddleware(t.guard.guardTop)), name) // StartWait's own copy
	if err == nil {
		t.guard.top.Store(pid)
		if t.guard.failure() != nil {
			t.Stop(pid)
		}
	}
	return pid, err
}

// end stops the top actor, which stops its descendants in its own order, and returns nil when all actors have ended. The order is given up
// shortly before the time is over, and when the lease ends: a successor may start then.
func (g *mailGuard) end() error {
	within := g.role.StopTimeout() * 9 / 10
	if within == 0 {
		within = process.DefaultTimeout
	}
	patience, cancel := context.WithTimeout(context.Background(), within)
	defer cancel()
	g.route.refuseHeld()
	if top := g.top.Load(); top != nil && !g.topEnded.Load() {
		var watchdog sync.WaitGroup
		inOrder, over := context.WithTimeout(patience, within*19/20)
		watchdog.Go(func() {
			awaitLeaseEnd(inOrder, g.role)
			g.tree.halt()
		})
		_, err := process.AwaitEnd(patience, g.role.System(), top, &actor.PoisonPill{})
		g.topEnded.Store(err == nil)
		over()
		watchdog.Wait()
	}
	g.tree.halt()
	if left, empty := g.tree.awaitEmpty(patience); !empty {
		return fmt.Errorf("app: actor %s has not ended within %v: it is busy with a message, or its children are", left, within)
	}
	g.releaseName()
	return nil
}

// leaseGrace lets a tree whose actors stop promptly keep its order when the lease has ended.
const leaseGrace = 5 * time.Millisecond

// awaitLeaseEnd returns leaseGrace after the role's lease term has ended, or when ctx ends.
func awaitLeaseEnd(ctx context.Context, role *Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(max(time.Until(role.HeldUntil()), 0) + leaseGrace):
		}
		if leaseEnded(role) {
			return
		}
	}
}
