package genleader

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/gendac/gendac/behaviours/genleader/internal/farerror"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// pollPause is the time between two looks at something rare that takes one round to the majority.
const pollPause = 5 * time.Millisecond

// SetVersion puts a version of a [Versioned] behaviour into effect at one entry of the log. From then on, only a version that has never been in
// effect takes over by itself. A return to a former version first ends the calls that wait in a group of package replicated.
// Unless the error is ErrUncertain, nothing was done.
func (h *Host) SetVersion(ctx context.Context, group string, version int) error {
	ctx, cancel := withPatience(ctx)
	defer cancel()
	_, err := h.routeTo(group).send(ctx, wire.Relay_VERSION, uint64(version), nil) // the empty request makes send report a lost answer as uncertain
	return err
}

// Adopt makes a voter lead a group, and replaces the state of every replica with that voter's, which ends ErrDiverged. Unless the error is
// ErrUncertain, no state was replaced.
func (h *Host) Adopt(ctx context.Context, group, from string) error {
	ctx, cancel := withPatience(ctx)
	defer cancel()
	deadline, _ := ctx.Deadline()
	within := time.Until(deadline) * 9 / 10 // so that the member's own error comes in time
	answer, err := askHost[*wire.Relayed](ctx, h, from, &wire.Relay{Group: []byte(group), Verb: wire.Relay_ADOPT, Within: int64(within)})
	switch {
	case mayHaveArrived(err):
		return withCause(ErrUncertain, err)
	case err != nil:
		return fmt.Errorf("%q: %w", from, err)
	case !answer.GetLeads() && answer.GetFailure() == nil:
		return fmt.Errorf("genleader: %q does not run the group %q, or with a release of gendac that cannot do this", from, group)
	}
	return farerror.Unpack(answer.GetFailure())
}

// TakesOrder reports whether a replica is carrying out SetVersion or Adopt, and so has to keep its leadership.
func (*Host) TakesOrder(g *Group) bool { return g.takesOrder.Load() }

// order makes this member lead, has its steward complete and write a ledger entry, and waits until that is applied.
func (g *Group) order(ctx context.Context, write func(w *steward, note *wire.Note, written func(error))) error {
	if !g.takesOrder.CompareAndSwap(false, true) {
		return ErrOverloaded
	}
	defer g.takesOrder.Store(false)
	leads := func() bool { return g.View().Phase == Leading }
	if !leads() {
		if err := g.TransferLeadership(ctx, g.Member().Name); err != nil {
			return err
		}
		pollUntil(ctx, leads) // checkOrder has the error
	}
	id, written := rand.Uint64()|1, make(chan error, 1)
	g.tell(stewardTask(func(w *steward) {
		if err := w.checkOrder(); err != nil {
			written <- err
			return
		}
		write(w, &wire.Note{Order: id}, func(err error) { written <- err })
	}))
	select {
	case err := <-written:
		if err != nil || pollUntil(ctx, func() bool { return g.lastOrder.Load() == id }) {
			return err
		}
	case <-ctx.Done():
	}
	return ErrUncertain
}

// pollUntil returns false if ctx ends before a condition holds.
func pollUntil(ctx context.Context, holds func() bool) bool {
	for !holds() {
		if !sleep(ctx, pollPause) {
			return false
		}
	}
	return true
}

func (w *steward) checkOrder() error {
	if !w.leads() {
		return ErrNoLeader
	}
	for replica, tag := range w.tags {
		if tag != (replicaTag{}) && !tag.takesOrders {
			return fmt.Errorf("genleader: %s runs a release of gendac that would ignore this: upgrade it first", replica.Name)
		}
	}
	return nil
}

func (g *Group) setVersion(ctx context.Context, version int) error {
	return g.order(ctx, func(w *steward, note *wire.Note, written func(error)) {
		if w.typed == nil {
			written(w.writeVersion(note, version))
			return
		}
		w.whenCurrent(func(stillLeads bool) {
			err := ErrNoLeader
			if stillLeads {
				err = w.writeVersion(note, version)
			}
			written(err)
		})
	})
}

// writeVersion ends the waits of a typed behaviour before it goes back, since a former version may never answer them. That needs a current state.
func (w *steward) writeVersion(note *wire.Note, version int) error {
	if err := w.checkOrderedVersion(version); err != nil {
		return err
	}
	if w.typed != nil && version < w.shell.group.Version() {
		w.broadcast(w.typed.EndWaits())
	}
	note.Version, note.Highest = uint32(version), uint32(w.proposed)
	w.expectVersion(version)
	w.write(note)
	return nil
}

// checkOrderedVersion lets a group go back at any time, and forward only if every replica is known to have the version.
func (w *steward) checkOrderedVersion(version int) error {
	if w.latest == 0 {
		return errors.New("genleader: the behaviour has no versions")
	}
	if version < 1 || version > w.proposed {
		return fmt.Errorf("genleader: version %d: want 1 to %d; a new version takes over by itself once every replica has it", version, w.proposed)
	}
	for replica, tag := range w.tags {
		if version > max(tag.version, w.shell.group.Version()) {
			return fmt.Errorf("genleader: version %d: %s lacks it, or does not run", version, replica.Name)
		}
	}
	return nil
}
