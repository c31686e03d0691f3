package assembly

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly/fitness"
	"github.com/gendac/gendac/cluster/internal/assembly/rollout"
	"github.com/gendac/gendac/cluster/internal/control/agent"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// trialMoveFor is how long the move of a trial may wait to begin.
const trialMoveFor = time.Minute

// A trial proves the release of a process: by its preflight, and if it has a revision, by the rules of package rollout. A process that has
// passed is never tried again, so the old processes of a rollout take no unit back.
type trial struct {
	member    *Member
	revision  string // empty: the process has none
	preflight *preflight
	amender   amender
	calls     callWatch
	histories atomic.Pointer[map[string]rollout.History] // see rollout.Trial; no stored map is changed
	pending   atomic.Pointer[string]                     // why the process has not passed; nil: it has, or has no revision
	failed    atomic.Pointer[admin.Alarm]

	// These belong to the goroutine of run. Each is by group.
	taken, returned map[string]model.Wish // the latest moves of a canary
	hasFailed       map[string]bool

	// These belong to that goroutine too: see rollout.Trial.
	began     time.Time
	groups    int // how many the specification had at the latest look
	immovable map[model.Unit]bool
}

func newTrial(n *Member) *trial {
	t := &trial{
		member: n, preflight: newPreflight(n), amender: amender{cfg: &n.cfg, dict: n.dict, self: n.member},
		taken: map[string]model.Wish{}, returned: map[string]model.Wish{}, hasFailed: map[string]bool{}, immovable: map[model.Unit]bool{},
	}
	t.histories.Store(new(map[string]rollout.History))
	if open := n.cfg.Open; open != nil && open.Labels[rollout.RevisionLabel] != "" {
		t.revision = open.Labels[rollout.RevisionLabel]
		t.pending.Store(new("it has not been judged yet"))
	}
	return t
}

// equip has the agent of a process with a revision begin as unproven, and go by the process's own file.
func (t *trial) equip(cfg *agent.Config) {
	if t.revision != "" {
		cfg.Revision = t.amender.amend
	}
}

func (t *trial) run() {
	n := t.member
	ctx, cancel := n.lifetime()
	defer cancel()
	go t.calls.run(n.ended, process.Outcomes(n.cfg.System), func(unit model.Unit) bool {
		order, known := n.records.Order(unit)
		return known && order.Active != nil && order.Active.Member.Name == n.cfg.Name
	}, n.Specification, n.cfg.Logger)
	if !t.preflight.run(ctx, func() { n.tell(&n.agentPID, agent.Proven(false)) }) {
		return
	}
	go func() {
		ctx, cancel := n.lifetime()
		defer cancel()
		t.preflight.finish(ctx)
	}()
	if t.revision != "" {
		stop, err := n.dict.Follow(ctx, store.Reserved) // a trial looks at all units, and then a thin member is thin again
		if err != nil {
			return
		}
		defer stop()
	}
	for t.pending.Load() != nil {
		select {
		case <-time.After(n.timing().Election):
		case <-n.ended:
			return
		}
		mayJudge := t.amender.file.Load() != nil && n.leaseLeft() > 0 && !n.stopping.Load()
		if mayJudge && n.UpToDate(ctx, petitionWithin) && isListed(n.Specification(), n.member()) {
			t.judge(ctx, t.evidence(n.records.View()))
		}
	}
	n.tell(&n.agentPID, agent.Proven(true))
}

// judge ends the trial, or asks for the moves that it needs. Whatever fails here is repeated at the next look.
func (t *trial) judge(ctx context.Context, facts rollout.Trial) {
	ctx, cancel := context.WithTimeout(ctx, confirmWithin)
	defer cancel()
	n := t.member
	doubts, histories := facts.Doubts()
	t.histories.Store(&histories)
	if t.isExempt(ctx, facts) {
		doubts = nil
	}
	t.noteFailure(doubts)
	if len(doubts) == 0 {
		if eraseAttempts(ctx, n.dict, func(a rollout.Attempt) bool { return a.Revision == t.revision }) == nil {
			t.pending.Store(new("it is taking its share of the units"))
			t.takeShare(facts)
			t.pending.Store(nil)
		}
		return
	}
	for _, w := range n.Control().Wishes() {
		if last := t.taken[w.Unit.Group]; last.ID != 0 && last.ID == w.ID {
			w.At = last.At // by this member's own clock
			t.taken[w.Unit.Group] = w
			t.immovable[w.Unit] = w.State == model.Refused
		}
	}
	reason := doubts[0].Reason
	if last := t.taken[doubts[0].Group]; last.Reason != "" && doubts[0].Move != (model.Unit{}) {
		reason += ": " + last.Reason
	}
	t.pending.Store(&reason)
	isUp := slices.Contains(facts.Records.Membership.Members, record.MemberStatus{Member: n.member(), State: model.Up})
	if !isUp || storeAttempt(ctx, n.dict, rollout.Attempt{Member: n.member(), Revision: t.revision}) != nil {
		return
	}
	for _, d := range doubts {
		if g := n.Groups.Running()[d.Group]; d.Lead != "" && g != nil {
			_ = g.TransferLeadership(ctx, d.Lead)
		}
		if histories[d.Group].Blame != rollout.Refuted { // the history decides whether a refuted revision gets another canary
			t.hasFailed[d.Group] = t.hasFailed[d.Group] || d.Failed
		}
		if facts.Histories[d.Group].Blame != rollout.Unblamed && histories[d.Group].Blame == rollout.Unblamed {
			delete(t.taken, d.Group) // the former revision fails alike, so the canary may return at once
		}
		if d.Move != (model.Unit{}) && mayAskAgain(t.taken[d.Group], d, t.hasFailed[d.Group], facts.Now) {
			t.taken[d.Group] = t.move(ctx, d.Move, n.cfg.Name, "a trial of a new revision")
		}
		if last := t.returned[d.Group]; len(d.Havens) > 0 && (last.Unit != d.Return || facts.Now.Sub(last.At) >= trialPause) {
			next := d.Havens[(slices.Index(d.Havens, last.Member)+1)%len(d.Havens)]
			t.returned[d.Group] = t.move(ctx, d.Return, next, "a new revision has failed its trial")
		}
	}
}

// withdraw is called in an orderly stop, which is no death on trial.
func (t *trial) withdraw(ctx context.Context) {
	if n := t.member; t.pending.Load() != nil && n.dict.View().Follows(attemptKeys) {
		ctx, cancel := context.WithTimeout(ctx, petitionWithin)
		defer cancel()
		_ = eraseAttempts(ctx, n.dict, func(a rollout.Attempt) bool { return a.Member.Name == n.cfg.Name }) // else the leader erases them later
	}
}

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
	t.failed.Store(new(fitness.TrialAlarm(t.revision, doubts[at].Group, doubts[at].Reason, since)))
}

// alarms are about this process's release, and about what its callers get. The leader adds those of the processes that have died on trial.
func (t *trial) alarms(s *store.Specification, records *store.View, leads bool) []admin.Alarm {
	alarms := append(t.preflight.alarms(), fitness.CallAlarms(t.calls.tallied())...)
	if alarm := t.failed.Load(); alarm != nil {
		alarms = append(alarms, *alarm)
	}
	if leads {
		alarms = append(alarms, fitness.DeathAlarms(rollout.Deaths(attemptsIn(t.member.dict), s.Spec, records.Membership.Members), s.Units)...)
	}
	return alarms
}

// trialPause is the time after which a move is asked for again that has not taken place.
const trialPause = 10 * time.Second

// mayAskAgain reports whether the last move has ended a while ago. One whose canary has failed is not repeated, because that has cost an
// outage. A canary that has left for another reason, such as a lost lease, is fetched again.
func mayAskAgain(last model.Wish, d rollout.Doubt, hasFailed bool, now time.Time) bool {
	switch {
	case (last.ID != 0 && last.State == model.Open) || last.Code == model.Returned:
		return false
	case d.Widens:
		return !hasFailed && d.Move != last.Unit
	case last.Begun:
		return !hasFailed && now.Sub(last.At) >= trialMoveFor
	}
	return now.Sub(last.At) >= trialPause
}

func (t *trial) move(ctx context.Context, unit model.Unit, to, why string) model.Wish {
	n := t.member
	move := model.Wish{What: model.Move, Unit: unit, Member: to, By: n.cfg.Name, Why: why, Until: n.clock.Now().Add(trialMoveFor)}
	w, _ := n.Control().Ask(ctx, move) // without an ID, it is repeated
	w.Unit, w.Member, w.At = unit, to, n.cfg.Now()
	return w
}

// Proven implements adminserver.Prover.
func (n *Member) Proven() error {
	if reason := n.trial.pending.Load(); reason != nil {
		return fitness.OnTrial(n.trial.revision, *reason).Err
	}
	return nil
}
