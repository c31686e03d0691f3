package assembly

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/fitness"
	"github.com/gendac/gendac/cluster/internal/rollout"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/store"
)

// trialMoveFor is how long the move of a trial may wait to begin.
const trialMoveFor = time.Minute

// A trial proves the revision of a process, by the rules of package rollout. A process that has passed is never tried again, so the old
// processes of a rollout take no unit back.
type trial struct {
	member  *Member
	pending atomic.Pointer[string] // why the process has not passed; nil: it has, or has no revision
	failed  atomic.Pointer[admin.Alarm]
}

func (t *trial) begin() {
	if open := t.member.cfg.Open; open != nil && open.Labels[rollout.RevisionLabel] != "" {
		t.pending.Store(new("it has not been judged yet"))
		go t.run()
	}
}

func (t *trial) run() {
	n := t.member
	ctx, cancel := n.lifetime()
	defer cancel()
	stop, err := n.dict.Follow(ctx, store.Reserved) // a trial looks at all units, and then a thin member is thin again
	if err != nil {
		return
	}
	defer stop()
	asked := map[string]model.Wish{} // by group
	for t.pending.Load() != nil {
		select {
		case <-time.After(n.timing().Election):
		case <-n.ended:
			return
		}
		if !isListed(n.Specification(), n.member()) || n.leaseLeft() <= 0 || !n.UpToDate(ctx, petitionWithin) {
			continue
		}
		s := n.Specification()
		doubts := rollout.Trial{Self: n.cfg.Name, Now: n.cfg.Now(), Spec: s.Spec, Units: s.Units, Records: n.records.View()}.Doubts()
		t.noteFailure(doubts)
		if len(doubts) == 0 {
			t.pending.Store(nil)
			return
		}
		for _, w := range n.Control().Wishes() {
			if last := asked[w.Unit.Group]; last.ID != 0 && last.ID == w.ID {
				asked[w.Unit.Group] = w
			}
		}
		reason := doubts[0].Reason
		if last := asked[doubts[0].Group]; last.Reason != "" && doubts[0].Move != (model.Unit{}) {
			reason += ": " + last.Reason
		}
		t.pending.Store(&reason)
		for _, d := range doubts {
			if d.Move != (model.Unit{}) && mayAskAgain(asked[d.Group], n.cfg.Now()) {
				asked[d.Group] = t.move(ctx, d.Move)
			}
		}
	}
}

// noteFailure raises or ends the alarm of a revision on which a unit has failed.
func (t *trial) noteFailure(doubts []rollout.Doubt) {
	at := slices.IndexFunc(doubts, func(d rollout.Doubt) bool { return d.Failed })
	if at < 0 {
		t.failed.Store(nil)
		return
	}
	since := t.member.cfg.Now()
	if was := t.failed.Load(); was != nil {
		since = was.Since
	}
	text := fmt.Sprintf("%s: revision %s has failed its trial: %s", model.AlarmTrialFailed, t.revision(), model.OneLine(doubts[at].Reason))
	t.failed.Store(new(admin.Alarm{Name: model.AlarmTrialFailed, Since: since, Text: text}.Declared()))
}

func (t *trial) revision() string { return t.member.cfg.Open.Labels[rollout.RevisionLabel] }

func (t *trial) alarms() []admin.Alarm {
	if alarm := t.failed.Load(); alarm != nil {
		return []admin.Alarm{*alarm}
	}
	return nil
}

// mayAskAgain reports whether the last move has ended without taking place, a while ago. One that took place is not repeated: its failure
// has cost an outage.
func mayAskAgain(last model.Wish, now time.Time) bool {
	const pause = 10 * time.Second
	waits := last.ID != 0 && last.State == model.Open
	return !waits && !last.Begun && last.Code != model.Returned && now.Sub(last.At) >= pause
}

func (t *trial) move(ctx context.Context, unit model.Unit) model.Wish {
	ctx, cancel := context.WithTimeout(ctx, confirmWithin)
	defer cancel()
	n := t.member
	move := model.Wish{What: model.Move, Unit: unit, Member: n.cfg.Name, By: n.cfg.Name, Why: "a trial of a new revision", Until: n.cfg.Now().Add(trialMoveFor)}
	w, _ := n.Control().Ask(ctx, move) // without an ID, it is repeated
	w.Unit, w.At = unit, n.cfg.Now()
	return w
}

// Proven implements admin.Prover.
func (n *Member) Proven() error {
	if reason := n.trial.pending.Load(); reason != nil {
		return fitness.OnTrial(n.trial.revision(), *reason).Err
	}
	return nil
}
