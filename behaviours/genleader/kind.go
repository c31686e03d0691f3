package genleader

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/waits"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/supervisor"
)

// A Kind declares a group: its name and its behaviour. Give it to Leaders of program.Program or node.Config, and each member opens the group
// and restarts it after a failure. Or give its Child to a supervisor of your own.
//
// Its methods find the group through the member's actor system, and work alike on servers and on thin members. From and HandleDown name
// processes, as [Self] does: the restart of a replica is not the end of its process.
type Kind struct {
	// New makes the behaviour, with its empty state, at each start of a replica and for each Check.
	New func() Behaviour
	// Config is as for Node.Group, without Behaviour and Storage. Change it before the member starts.
	Config Config

	name string
}

// A Declaration is a *Kind of this package or of package replicated.
type Declaration interface{ Declared() *Kind }

// Of declares a group whose behaviour has callbacks, for Leaders of program.Program. Use it for a large state or to port a gen_leader;
// otherwise prefer replicated.Of.
func Of(name string, newBehaviour func() Behaviour) *Kind {
	return &Kind{name: name, New: newBehaviour}
}

// Declared implements Declaration.
func (k *Kind) Declared() *Kind { return k }

// Name is that of the group.
func (k *Kind) Name() string { return k.name }

// Check returns why the kind cannot run. Its behaviour must restore its own snapshot, or embed Stateless.
func (k *Kind) Check() (err error) {
	defer recoverInto(&err)
	switch {
	case k.New == nil:
		return errors.New("genleader: New is nil")
	case k.Config.Storage != nil:
		return errors.New("genleader: Config.Storage is set, but a restarted replica could not open it again")
	}
	b := k.New()
	defer b.Terminate(process.ErrNormal)
	image, err := b.Snapshot()
	if err != nil {
		return err
	}
	data, err := bytesOf(image)
	if err != nil {
		return err
	}
	read, err := restoreAll(bytes.NewReader(data), b, 0)
	if _, missing := image.(nothing); missing || read.unnoted {
		return fmt.Errorf("genleader: %T leaves Snapshot or Restore to Defaults: write both, or embed genleader.Stateless if broadcasts leave no state", b)
	}
	return errors.Join(err, checkGroupName(k.name))
}

// Child is the specification of the actor of Props, for a supervisor. Use it only to supervise the group yourself; otherwise prefer
// Leaders of program.Program.
func (k *Kind) Child() supervisor.Child {
	return supervisor.Child{ID: k.name, Props: k.Props(), Restart: supervisor.Transient, Shutdown: 2 * closeWithin}
}

// PID returns the actor of Props in a system, while one runs.
func (k *Kind) PID(system *actor.ActorSystem) (*actor.PID, bool) {
	return process.WhereIs(system, k.actorName())
}

func (k *Kind) actorName() string { return relayName + "/" + k.name }

// Group returns the running group of the member in an actor system. Do not keep it: a restart makes another. While none runs, Group waits
// until ctx ends, or five seconds if that has no deadline, and then fails with ErrStopped.
func (k *Kind) Group(ctx context.Context, system *actor.ActorSystem) (*Group, error) {
	h, err := hostOf(system)
	if err != nil {
		return nil, err
	}
	latest, changed := h.attemptAt(k.name)
	if latest.runs() {
		return latest.group, nil
	}
	ctx, cancel := waits.Bound(ctx, system)
	defer cancel()
	for ; !latest.runs(); latest, changed = h.attemptAt(k.name) {
		select {
		case <-changed:
		case <-h.life.Done():
			return nil, ErrStopped
		case <-ctx.Done():
			err := withCause(latest.stopped(k.name), context.Cause(ctx))
			h.count(ctx, k.name, err)
			return nil, err
		}
	}
	return latest.group, nil
}

// Call is Group.LeaderCall.
func (k *Kind) Call(ctx context.Context, system *actor.ActorSystem, request []byte) ([]byte, error) {
	g, err := k.Group(ctx, system)
	if err != nil {
		return nil, err
	}
	return g.LeaderCall(ctx, request)
}

// Cast is Group.LeaderCast. It waits only while the group does not run here.
func (k *Kind) Cast(ctx context.Context, system *actor.ActorSystem, request []byte) error {
	g, err := k.Group(ctx, system)
	if err != nil {
		return err
	}
	if err := g.admits(request); err != nil {
		return err
	}
	g.LeaderCast(request)
	return nil
}

// Read asks HandleCall of this member, with a state that has every broadcast which was acknowledged before.
func (k *Kind) Read(ctx context.Context, system *actor.ActorSystem, request any) (any, error) {
	ctx, cancel := waits.Bound(ctx, system)
	defer cancel()
	g, err := k.Group(ctx, system)
	if err != nil {
		return nil, err
	}
	err = g.CatchUp(ctx)
	callCounter{g}.Count(ctx, err)
	if err != nil {
		return nil, err
	}
	return g.Call(ctx, request)
}

func (a attempt) runs() bool { return a.group != nil && !a.group.hasGone() }

func (a attempt) stopped(name string) error {
	switch {
	case a.group != nil:
		return a.group.stopped()
	case a.err != nil:
		return fmt.Errorf("%w: %s", ErrStopped, a.err.Error())
	default:
		return fmt.Errorf("%w: %q is not among the member's Leaders, and no actor has started it", ErrStopped, name)
	}
}

func (h *Host) attemptAt(name string) (latest attempt, changed <-chan struct{}) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.kinds[name], h.changed
}

// open opens a kind with a new behaviour, and wakes those who wait for it.
func (h *Host) open(k *Kind) (g *Group, err error) {
	defer func() {
		if err != nil && h.cfg.Refused != nil {
			h.cfg.Refused(k.name, err)
		}
		h.mu.Lock()
		defer h.mu.Unlock()
		h.kinds[k.name] = attempt{g, err}
		close(h.changed)
		h.changed = make(chan struct{})
	}()
	defer recoverInto(&err)
	if err := k.Check(); err != nil {
		return nil, err
	}
	cfg := k.Config
	cfg.Behaviour, cfg.declared = k.New(), true
	return h.cfg.Open(k.name, cfg)
}
