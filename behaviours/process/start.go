package process

import (
	"context"
	"errors"
	"fmt"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/hostapi"
)

// StartWait spawns an actor under parent and waits until it has started: for an actor made with Props, until it is Ready,
// or has said so with Started. An empty name means a fresh one. If the actor ends first, the error wraps its reason. If
// ctx ends first (or DefaultTimeout, when ctx has no deadline), StartWait stops the actor and returns the error that Call
// would. A router of protoactor starts, fails and stops with its workers, as in Nursery.Spawn.
//
// Do not call it within Receive: if the child panics, its parent must be able to handle that.
func StartWait(ctx context.Context, parent actor.SpawnerContext, props *actor.Props, name string) (*actor.PID, error) {
	if err := ctx.Err(); err != nil {
		return nil, fmt.Errorf("process: start of %q: %w", name, err)
	}
	if name == "" {
		name = hostapi.NextID(parent.ActorSystem())
	}
	system := parent.ActorSystem()
	p := planeOf(system)
	s := p.slots.get()
	defer p.slots.put(s)
	m := s.open(p.seq.Add(1), nil, nil)
	var made spawnRecord
	early := actor.WithOnInit(func(child actor.Context) {
		if !made.note(child) {
			return
		}
		m.proc, _ = system.ProcessRegistry.Get(child.Self()) // it may be gone by the time there is a PID
		if a, ours := child.Actor().(alive); ours {
			a.lifeOf().begun = func() { Respond(m.request.From, nil, nil) }
		}
	})
	pid, err := parent.SpawnNamed(props.Clone(early, asChild), name)
	if err != nil {
		_, _ = s.giveUp(m.request.From.seq, err)
		return nil, fmt.Errorf("process: start of %q: %w", name, err)
	}
	router := made.router(system, pid)
	if router != nil {
		m.proc = router.Process()
		router.Attach(pid, parent.Self())
	}
	if m.proc == nil { // a spawn function of the user's
		m.proc, _ = system.ProcessRegistry.Get(pid)
	}
	if err := p.awaitStart(ctx, s, m, pid); err != nil {
		return nil, fmt.Errorf("process: start of %q: %w", name, err)
	}
	return pid, nil
}

// awaitStart waits for the first of two: the actor says itself that it has started, or the touch is answered. Plain
// actors and later incarnations answer the touch, and an actor that has ended refuses it.
func (p *plane) awaitStart(ctx context.Context, s *slot, m *message, pid *actor.PID) error {
	m.to, m.envelope.Message = pid, hostapi.StartTouch
	m.proc.SendUserMessage(pid, &m.envelope)
	out, err := s.wait(ctx, m, countedCall{})
	if err != nil {
		err = callError(pid, start{}, err)
	} else {
		err = out.err
	}
	var exit *ExitError
	switch {
	case err == nil:
		return nil
	case errors.As(err, &exit):
		return exit.Reason
	default:
		p.system.Root.Stop(pid)
		return err
	}
}

// Touch returns nil when an actor of this system, which may be a plain one, has handled all that it was sent before. Errors are those of
// Call.
func Touch(ctx context.Context, system *actor.ActorSystem, pid *actor.PID) error {
	proc, ok := system.ProcessRegistry.GetLocal(pid.GetId())
	if !ok {
		return &ExitError{Who: pid, Reason: ErrNoProc}
	}
	touch := &actor.Touch{}
	_, err := planeOf(system).exchange(ctx, pid, proc, touch, func(From) any { return touch })
	return err
}

// Started says that the calling actor has started, during its current message: StartWait returns at once. Without it, an
// actor has started after the message, if it is Ready then (see Machine.Ready). It panics if ctx is not the context of an
// actor made with Props.
func Started(ctx actor.Context) { mustLife(ctx, "Started").announce() }

// start stands for a StartWait in the errors of its exchange.
type start struct{}
