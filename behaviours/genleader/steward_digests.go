package genleader

import (
	"fmt"
	"time"

	"github.com/gendac/gendac/behaviours/genleader/internal/ledger"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// A Digester is a Behaviour whose replicas compare their states. The leader writes its digest into the log: after each broadcast while these
// are rare, and otherwise ten times a second, or as often as 2 % of its time allow. A replica that has another digest at that point, also in a
// replay, fails calls, reads and snapshots with ErrDiverged. It keeps its vote and its log.
type Digester interface {
	Behaviour
	// StateDigest hashes the replicated state. Equal states must have equal digests in every process and every release.
	StateDigest() uint64
}

// Diverged returns an error that matches ErrDiverged if this member's state differs from the leader's: see [Digester].
func (g *Group) Diverged() error {
	if err := g.diverged.Load(); err != nil {
		return *err
	}
	return nil
}

// maxReplayedDigests bounds the time that a restart spends on digests. A member that has spent so much stores a snapshot.
const maxReplayedDigests = 2 * time.Second

type digests struct {
	source  Digester // nil: the behaviour has none
	audit   ledger.Audit
	pace    ledger.Pace
	planned *time.Timer   // nil: no digestDue is on its way
	took    time.Duration // of the latest digest
	spent   time.Duration // on the digests since the stored snapshot

	changing int // this leader's ledger entries that change digests and are not applied
}

// digestDue tells a leader to write a digest.
type digestDue struct{}

func (d *digests) take() uint64 {
	began := time.Now()
	digest := d.source.StateDigest()
	d.took = time.Since(began)
	d.spent += d.took
	return digest
}

// planDigest is called when the state may have changed.
func (w *steward) planDigest() {
	if d := &w.digests; d.source != nil && d.planned == nil && w.leads() {
		g := w.shell.group
		d.planned = time.AfterFunc(d.pace.Wait(time.Now()), func() { g.tell(digestDue{}) })
	}
}

// writeDigest runs between the steps of the core, when the behaviour has applied all that the core has.
func (w *steward) writeDigest() {
	s, d := w.shell, &w.digests
	d.planned = nil
	latest := s.core.state.ledger.Latest
	switch {
	case !w.leads() || latest == 0 || !w.compares():
		return
	case w.isCurrent():
		w.write(d.audit.Take(latest, d.take))
	default:
		w.write(&wire.Note{Mark: true})
	}
	d.pace.Charge(time.Now(), d.took)
}

// compares reports whether this replica's digests mean anything to others.
func (w *steward) compares() bool {
	return w.digests.source != nil && w.shell.group.Diverged() == nil && (w.typed == nil || w.typed.CanCompare())
}

func (w *steward) compareDigest(e noted) {
	s, d := w.shell, &w.digests
	mayLackWrites := w.typed != nil && w.typed.HasAppliedInPart() && s.group.Diverged() == nil
	writesDigests := w.leads() && w.compares() && d.changing == 0
	switch {
	case e.note == nil || (!w.compares() && !mayLackWrites):
		return
	case d.audit.Differs(e.note, e.ledger.Latest, d.take):
		s.group.diverged.Store(new(errDiffers(s.group.cfg.Self.Name, e.note.GetLatest(), mayLackWrites)))
		s.announce(s.current)
	case e.note.GetMark() && writesDigests:
		w.write(d.audit.Take(e.ledger.Latest, d.take))
	case d.spent > maxReplayedDigests:
		d.spent = 0
		s.group.tell(foldLog{})
	}
}

func errDiffers(member string, broadcast uint64, lacksField bool) error {
	err := fmt.Errorf("%w: %s, after broadcast %d", ErrDiverged, member, broadcast)
	if lacksField {
		return fmt.Errorf("%w: its release lacks a field that the log writes to; to keep those writes, start a release with the field and stop it in order", err)
	}
	return err
}

// stateReplaced ends a divergence, since the state is now the leader's.
func (w *steward) stateReplaced(g *Group) {
	w.digests.audit = ledger.Audit{}
	if g.diverged.Swap(nil) != nil {
		view := w.shell.current
		view.Problem = ""
		w.shell.announce(view)
	}
}
