package leader

import (
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/placement"
)

// retryWrite is how long nothing is written after a write that failed for no reason of its own.
const retryWrite = 50 * time.Millisecond

// leader decides for the whole cluster while this member leads it. What it knows it has from the dictionary and the group.
type leader struct {
	plan   *planner.Planner
	places map[string]placement.Func // that groups may name, whatever the planner plans by
	spec   *store.Specification      // that it plans by: the dictionary's, or this member's own as long as there is none
	term   uint64                    // in which this member leads; zero: it does not

	rechecks  bool // see Config.Recheck
	unplanned bool // spec has admissions that plan has not been told of

	facts     planner.Facts
	contact   map[model.Member]time.Time // since when this leader has been in contact with who is up
	roll      rollCall
	arrivals  arrivals
	comeback  comeback
	proof     awaitedProof
	formers   formers
	orders    map[model.Unit]store.Order // that the dictionary has, or had last
	erasures  []store.Order              // erased orders that the dictionary has told of, until they are forgotten
	said      map[model.Member]store.MemberRecord
	heard     map[model.Member]bool // incarnations that the dictionary has records of
	published store.Published
	left      map[model.Member]bool // in order, as an earlier leader has published
	leaving   map[model.Member]bool // processes that have announced a graceful stop
	house     bool                  // there may be something to do besides orders

	listedAfter []genleader.MemberStatus // see event

	queue   queue
	pace    pace
	flying  *batch    // the write under way
	gen     uint64    // of the latest write
	failed  []*change // to be planned again when the pause is over
	paused  time.Time // nothing is written before; zero: no pause
	failure string    // of the latest write, as it was told to people

	refused map[string]refusal     // by key: records that the dictionary refused as too large
	parked  map[model.Unit]*change // changes whose records were refused, and are not due again

	unreadable store.Unreadable // records that must not be replaced

	wishes map[uint64]store.Wish // that the dictionary has
	told   map[uint64]model.Wish // that have come further, and wait to be written

	self     model.Member // who leads, while this member does
	episodes map[cause]*episode
	ended    []model.Event // complete events that wait to be written
	outages  outages
	latest   uint64 // event that the dictionary has

	erased  uint64 // the highest epoch that the dictionary knows of orders which were erased
	erasing uint64 // what it has to be for more

	wake time.Time

	fences      map[planner.Fence]*fencing // that this leader has begun
	fenceShared bool                       // a group has taken over the success of another in this step, which only the next look can count
	groupFences map[string]bool            // the commands that read their group, by commandKey
	runs        uint64                     // of fences

	withheld   []model.Member
	withheldIn uint64 // the term in which the group was told so

	effects []effect     // of the step under way
	decided planner.Plan // in that step
}

func newLeader(own *store.Specification) *leader {
	return &leader{
		plan: planner.New(own.Spec, own.Units), spec: own, contact: map[model.Member]time.Time{}, orders: map[model.Unit]store.Order{}, said: map[model.Member]store.MemberRecord{},
		heard: map[model.Member]bool{}, queue: newQueue(), refused: map[string]refusal{}, parked: map[model.Unit]*change{},
		episodes: map[cause]*episode{}, wishes: map[uint64]store.Wish{}, told: map[uint64]model.Wish{}, fences: map[planner.Fence]*fencing{},
		groupFences: map[string]bool{}, leaving: map[model.Member]bool{}, outages: newOutages(),
	}
}

func step(l *leader, ev event) (*leader, []effect) {
	l.effects, l.decided = nil, planner.Plan{}
	l.deferAdmissions(ev.changes.Specification, ev.term != 0)
	l.learn(&ev.changes)
	if ev.term != l.term {
		l.stepAside()
		l.term, l.house = ev.term, true
		l.roll = rollCall{until: ev.now.Add(l.spec.Spec.Timing.Election.Std()), answered: map[model.Member]bool{}}
		l.beginFormers()
	}
	l.self, l.listedAfter = ev.leader, ev.listedAfter
	l.timeOutages(&ev)
	if what, is := ev.what.(fenced); is {
		l.fenced(what)
	}
	l.meet(ev.facts, ev.now)
	l.passOnEnds()
	switch what := ev.what.(type) {
	case written:
		l.settle(what, ev.now)
	case woken:
		l.wake = time.Time{} // it rings no more, and it may have been early
	}
	l.erasures = slices.DeleteFunc(l.erasures, l.forgetErased)
	if l.term != 0 {
		l.decide(ev.now)
	}
	return l, l.effects
}

func (l *leader) do(e effect) { l.effects = append(l.effects, e) }

// learn takes what has changed in the dictionary.
func (l *leader) learn(changes *store.Changes) {
	if s := changes.Specification; s != nil && s.Follows(l.spec) {
		l.follow(s)
	}
	if changes.Unreadable != nil {
		l.unreadable = changes.Unreadable
	}
	l.erased = max(l.erased, changes.Epochs)
	for _, o := range changes.Orders {
		l.ordered(o)
		if o.Erased {
			l.erasures = append(l.erasures, o)
		}
	}
	for _, r := range changes.Reports {
		if r.Phase != record.Unreported {
			l.heard[r.Member] = true
		}
		l.plan.Report(*r)
		l.unpark(r.Instance.Unit)
	}
	for _, member := range changes.Leaving {
		if member.Leaving {
			l.leaving[member.Member] = true
		} else {
			delete(l.leaving, member.Member)
		}
		l.plan.Leaving(member.Member, member.Leaving)
		l.reconsider()
	}
	for _, r := range changes.Members {
		if l.said[r.Member], l.heard[r.Member] = r, true; r.Digest == "" {
			delete(l.said, r.Member) // it says so last, or it was made to: see store.Forget
			delete(l.heard, r.Member)
		}
		l.formers.note(r)
		l.house = true
	}
	for _, w := range changes.Wishes {
		l.wished(w)
	}
	for _, e := range changes.Events {
		l.latest = max(l.latest, e.ID)
	}
	if changes.Membership != nil && changes.Membership.Rev > l.published.Rev {
		l.published, l.house, l.left = *changes.Membership, true, map[model.Member]bool{}
		for _, m := range changes.Membership.Members {
			if m.State == model.Left {
				l.left[m.Member] = true
			}
		}
	}
}

// ordered takes what the dictionary has for a unit, unless that is known already. It is the answer that the planner waits for
// after a change, and what waited to be written for the unit is out of date.
func (l *leader) ordered(o store.Order) {
	if o.Rev <= l.orders[o.Unit].Rev {
		return
	}
	l.orders[o.Unit], l.house = o, true
	l.drop(o.Unit)
	l.plan.Order(*o.Order)
}

// forgetErased drops an erased order, unless the result of a write may still bring an older one.
func (l *leader) forgetErased(o store.Order) (isDone bool) {
	if l.flying.has(o.Unit) {
		return false
	}
	if l.orders[o.Unit].Rev == o.Rev {
		delete(l.orders, o.Unit)
	}
	return true
}

// meet takes what the group says of the members, and adds what they say of themselves.
func (l *leader) meet(facts planner.Facts, now time.Time) {
	l.count(facts.Members, now)
	l.roll.expect(facts.Members, now)
	for i, m := range facts.Members {
		facts.Members[i].Program = l.said[m.Member].Program
		facts.Members[i].Fenced = l.fencedFor(m)
		if m.State != model.Up && l.left[m.Member] { // who leads now may not have been there
			facts.Members[i].State = model.Left
		}
	}
	facts.EpochsErased, facts.Version = l.erased, l.spec.Number
	same, moved := compare(l.facts, facts)
	if same {
		return
	}
	l.proof = l.proof.after(l.facts.Members, facts.Members, l.spec.Units, now)
	l.facts = facts
	l.plan.Members(facts)
	if moved { // else only moments have changed, as they do with each heartbeat
		l.house = true
		l.reconsider()
	}
}

// count adds since when each member has been up without a break. Who leads again, or for the first time, counts from now on.
func (l *leader) count(members []planner.MemberFacts, now time.Time) {
	up := make(map[model.Member]time.Time, len(members))
	for i, m := range members {
		if m.State != model.Up {
			continue
		}
		since, known := l.contact[m.Member]
		if !known {
			since = now
		}
		up[m.Member], members[i].Since = since, since
	}
	l.contact = up
}

// reconsider has everything planned again that waits to be written: it was planned on other facts, and another unit may be more
// urgent now.
func (l *leader) reconsider() {
	for unit := range l.queue.of {
		l.drop(unit)
		l.plan.Order(l.known(unit))
	}
	for unit := range l.parked {
		l.unpark(unit)
	}
}

// known is what the dictionary has for a unit.
func (l *leader) known(unit model.Unit) record.Order {
	if o := l.orders[unit]; o.Order != nil {
		return *o.Order
	}
	return record.Order{Unit: unit}
}

// decide plans what the facts and the time have touched, and goes on writing.
func (l *leader) decide(now time.Time) {
	if !l.paused.IsZero() && !now.Before(l.paused) {
		l.paused = time.Time{}
		l.again()
	}
	if l.spec.Number == 0 {
		l.begin(now)
		return
	}
	// These waits put off all else too: without a plan, withheld leases, fences and the records of lost members would look needless.
	if wait := max(l.proof.until.Sub(now), l.awaitReturn(now)); wait > 0 {
		l.wakeAt(now, wait)
		return
	}
	l.requeue(now)
	plan := l.nextPlan(now)
	l.decided = plan
	if len(plan.Overlooked) > 0 {
		l.do(overlooked{plan.Overlooked})
	}
	for _, s := range plan.Dropped {
		l.do(dropHandover{s})
	}
	for _, w := range plan.Wishes {
		l.told[w.ID] = w
	}
	l.house, l.erasing = l.house || plan.AlarmsChanged, max(l.erasing, plan.EpochsErased)
	l.enqueue(plan)
	l.remember(plan.Moved, now)
	l.withhold(plan.Withdraw)
	l.fenceNeeded(&plan, now)
	l.fence(plan.Fences, now)
	if l.flying == nil && l.paused.IsZero() && !now.Before(l.pace.until) {
		l.write(now)
	}
	if l.fenceShared {
		l.fenceShared, plan.Wake = false, time.Millisecond
	}
	l.wakeAt(now, plan.Wake)
}

// wakeAt asks to be woken when the planner wants it, when a pause or a crash loop is over, or when a refused record is due.
func (l *leader) wakeAt(now time.Time, after time.Duration) {
	at := earlier(l.paused, l.nextEvent(now))
	if l.pace.until.After(now) {
		at = earlier(at, l.pace.until)
	}
	if loopEnds := l.published.Crashes.NextEnd(); loopEnds.After(now) {
		at = earlier(at, loopEnds)
	}
	if after > 0 {
		at = earlier(at, now.Add(after))
	}
	for _, r := range l.refused {
		if r.until.After(now) {
			at = earlier(at, r.until)
		}
	}
	if !at.IsZero() && !at.Equal(l.wake) {
		l.wake = at
		l.do(wake{at})
	}
}

// earlier returns the earlier of two moments, of which a zero one means never.
func earlier(a, b time.Time) time.Time {
	if a.IsZero() || (!b.IsZero() && b.Before(a)) {
		return b
	}
	return a
}

// stepAside forgets what was to be done in the term that is over. What is being written has its outcome yet to come.
func (l *leader) stepAside() {
	l.reconsider()
	l.again()
	l.paused, l.wake = time.Time{}, time.Time{}
	l.pace = pace{}
	clear(l.episodes)
	l.ended = nil
	for f := range l.fences {
		l.dropFence(f, "its term is over")
	}
	for id := range l.told {
		l.untold(id)
	}
}
