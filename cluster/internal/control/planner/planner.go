package planner

import (
	"cmp"
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/pacing"
	"github.com/gendac/gendac/cluster/internal/control/planner/internal/selection"
	"github.com/gendac/gendac/cluster/internal/control/planner/internal/vacancy"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/placement"
	"github.com/gendac/gendac/cluster/spec"
)

// A Planner keeps what is known of a cluster, and plans the units that something has touched since they were planned last.
// It is for one goroutine. The plans of many small looks come to the same as one plan of everything.
type Planner struct {
	situation
	wanted  *spec.Units // by the specification
	groups  []*rules
	sparing []*rules // groups that want spares, the highest priority first

	kept   int                  // units from there on are removed ones: the specification has them no more, and they are to stop
	others map[model.Unit]*unit // that are neither: what is known of them is for a later specification
	late   bool                 // one of those has an order, and has to be planned as removed; or an order names an unknown member

	claimants set // units whose latest turn depended on claims

	touched     set // units that are to be planned
	lacking     set // units that are not complete: a member that comes or goes may change what they can have
	settlers    set // units that wait before their first start: a member that has nothing to do any more may be the better one
	unsettled   set // units that lack something, or wait for something
	woken       wakes
	rechecks    rechecks
	alarming    set  // units with alarms
	withdrawing set  // units that want somebody to get no more leases
	fencing     set  // units that want somebody to be fenced
	limited     set  // units for which members can be full
	recount     bool // a change may have used or left a spare

	asked bool // some group is placed by a function of the program

	tied    map[string]*pacing.Ties // groups that wait for others, or that others wait for
	waiting set                     // units whose latest turn has looked at such a group
	queued  set                     // units that wait for their turn to move

	outdated  set // units whose active runs by a former definition
	renewable set // those that could start by the present one
	underway  set // units that are on their way, or were given out by the present definition and do not run
	refuted   set // units in which that has failed, and that do not run by it
	aging     set // units of which a standby could start by the present one
	rearming  set // units of which a standby is told to, and does not stand by yet
	unnoted   set // units that have had no pass since Follow, because their orders are being stored; a rollout waits for them
	trials    trials

	auto   autoBalance
	losses losses        // that may make the cluster pause itself
	own    []model.Alarm // of the cluster as a whole

	offset time.Duration // see Facts.ClockOffset
	plan   *Plan
}

// A situation is what a turn reads of the cluster. Only the Planner changes it.
type situation struct {
	census
	units     []*unit // the highest priority first, then in the specification's order
	named     map[model.Unit]*unit
	spans     map[string]span // of groups
	naming    []set           // by seat: the units whose orders name the member, in whatever incarnation
	claims    *vacancy.Claims
	wishes    *pacing.Wishes
	functions map[string]placement.Func // that the program has registered

	epochsAbove  uint64
	epochsErased uint64
	history      history

	budget  int // how many units may move at once without need; 0: any number
	movers  int // how many move; counted if there is a budget
	retries pacing.Retries

	now   time.Time // of this look, by the cluster's time: what is stored is told by it
	clock time.Time // the same with its monotonic reading

	assumesTrials bool // trials succeed at once: see Foresee
}

// clockSet is by how much the wall clock has to leave the monotonic one between two looks to count as set. What is stored is
// judged by the wall clock, so then everything is planned again.
const clockSet = time.Second

// New returns a planner that knows nothing but a validated specification.
func New(s *spec.Spec, units *spec.Units) *Planner { return build(s, units, nil, nil) }

// build returns one that plans some units besides, which are to stop, and knows some members besides, which get nothing.
func build(s *spec.Spec, units *spec.Units, removed []spec.Unit, strangers []string) *Planner {
	n := len(units.All) + len(removed)
	p := &Planner{
		situation: situation{
			census: census{spec: s, roster: selection.NewRoster(s.Members, strangers), members: map[model.Member]MemberFacts{}},
			named:  make(map[model.Unit]*unit, n), spans: map[string]span{}, claims: vacancy.NewClaims(), wishes: pacing.NewWishes(), budget: s.Moves(n),
		},
		wanted: units, kept: len(units.All), others: map[model.Unit]*unit{},
		touched: newSet(n), unsettled: newSet(n), lacking: newSet(n), settlers: newSet(n), alarming: newSet(n), withdrawing: newSet(n), fencing: newSet(n),
		waiting: newSet(n), queued: newSet(n), outdated: newSet(n), renewable: newSet(n), underway: newSet(n), refuted: newSet(n), aging: newSet(n), rearming: newSet(n),
		recount: true, limited: newSet(n), claimants: newSet(n), unnoted: newSet(n), trials: newTrials(n),
	}
	for range p.roster.Seats {
		p.naming = append(p.naming, newSet(n))
	}
	known := map[*spec.Rules]*rules{}
	for i, u := range slices.Concat(units.All, removed) {
		r := known[u.Rules]
		if r == nil || u.AtStandby != "" { // whose units have candidates of their own
			r = p.compile(u.Rules)
			known[u.Rules] = r
			if i < p.kept {
				p.groups = append(p.groups, r)
			}
		}
		p.units = append(p.units, &unit{name: u.Name, rules: r, place: i, removed: i >= p.kept, order: record.Order{Unit: u.Name}, heap: -1})
	}
	slices.SortStableFunc(p.units[:p.kept], func(a, b *unit) int {
		return cmp.Or(b.rules.Priority-a.rules.Priority, a.rules.follows()-b.rules.follows())
	})
	for i, u := range p.units {
		u.index = i
		if u.rules.Units == 0 {
			u.rules.first = i
		}
		u.rules.Units++
		p.named[u.name] = u
		p.lacking.put(i, true)
		if u.removed {
			continue
		}
		of, known := p.spans[u.name.Group]
		if !known {
			of.first = i
		}
		p.spans[u.name.Group] = span{of.first, i + 1}
		p.limited.put(i, u.rules.Limited)
	}
	p.roster.Weigh(pools(p.groups))
	p.connect()
	p.couple()
	p.auto = newAutoBalance(p.groups, len(p.roster.Seats), n)
	p.touchAll()
	return p
}

// Use takes the placement functions that groups may name.
func (p *Planner) Use(functions map[string]placement.Func) { p.functions = functions }

// Members takes what is known of all members. It costs time in their number, and touches the units of those that changed.
func (p *Planner) Members(f Facts) {
	members := make(map[model.Member]MemberFacts, len(f.Members))
	for _, m := range f.Members {
		if m.State == model.Unknown {
			m.State = model.Suspect // who is not known to be up is not chosen, and is safe when its lease is over
		}
		if was, twice := members[m.Member]; twice {
			m.State = min(m.State, was.State) // the one that forbids more
			if was.SafeAt.After(m.SafeAt) {
				m.SafeAt = was.SafeAt
			}
			m.Program = cmp.Or(m.Program, was.Program)
		}
		members[m.Member] = m
	}
	was := p.members
	p.hasSilent = false
	p.lastArrival, p.expected = time.Time{}, map[string]model.Member{}
	p.roster.States = make(map[model.Member]model.MemberState, len(members))
	for member, m := range members {
		p.roster.States[member] = m.State
		p.hasSilent = p.hasSilent || m.State == model.Suspect
		if m.State == model.Up && m.Since.After(p.lastArrival) {
			p.lastArrival = m.Since
		}
		if m.State == model.Suspect && !m.Expected.IsZero() && member.Incarnation >= p.expected[member.Name].Incarnation {
			p.expected[member.Name] = member
		}
	}
	p.members, p.epochsAbove, p.losses.stale = members, f.EpochsAbove, true
	p.offset = f.ClockOffset
	p.history.applied = f.Version > 1
	if p.epochsErased != f.EpochsErased {
		p.epochsErased = f.EpochsErased
		p.touchRemoved()
	}
	if !f.UnknownSafeAt.Equal(p.unknownSafeAt) {
		p.unknownSafeAt = f.UnknownSafeAt
		p.touched.add(p.lacking)
	}
	news := make([]bool, len(p.roster.Seats))
	for member, m := range members {
		if before, listed := was[member]; !listed || changed(before, m) {
			p.note(news, member)
		}
	}
	for member := range was {
		if _, listed := members[member]; !listed {
			p.note(news, member)
		}
	}
	if slices.Contains(news, true) {
		p.touched.add(p.settlers) // lastArrival may have changed
	}
	p.meet(news)
	p.roster.Prune()
}

// changed says whether a unit can be planned differently. While a member is up its SafeAt moves on and is not read.
func changed(a, b MemberFacts) bool {
	silent := b.State == model.Suspect || b.State == model.Dead
	return a.State != b.State || !a.Since.Equal(b.Since) || !a.Expected.Equal(b.Expected) || silent && !a.SafeAt.Equal(b.SafeAt) || a.Ended != b.Ended || a.Program != b.Program || !slices.Equal(a.Fenced, b.Fenced)
}

// HasYetToLeave reports whether a unit is active on a member, or has left it and does not run again yet. It looks at every unit.
func (p *Planner) HasYetToLeave(member model.Member) bool {
	for _, u := range p.units {
		isThere := u.order.Active != nil && u.order.Active.Member == member
		if isThere || u.down != nil && u.down.From == member {
			return true
		}
	}
	return false
}

// Leaving says whether a member incarnation is about to leave in order.
func (p *Planner) Leaving(member model.Member, leaving bool) {
	if p.roster.Leavers[member] == leaving {
		return
	}
	if p.roster.Leavers[member] = leaving; !leaving {
		delete(p.roster.Leavers, member)
	}
	p.losses.stale = true
	news := make([]bool, len(p.roster.Seats))
	p.note(news, member)
	p.meet(news)
}

// Report takes the latest that an instance said. With the phase Unreported it takes back what it said before.
func (p *Planner) Report(r record.Report) {
	if u := p.named[r.Instance.Unit]; u == nil {
		p.other(r.Instance.Unit, func(u *unit) { u.hear(r) })
	} else if u.hear(r) {
		p.touched.put(u.index, true)
	}
}

// Order takes what the dictionary has for a unit. An order without an epoch and a holder is one that it does not have.
// After a Change it is the answer that the planner waits for: the unit is not planned before.
func (p *Planner) Order(o record.Order) {
	p.history.highest = max(p.history.highest, o.Epoch)
	u := p.named[o.Unit]
	if u == nil {
		tidy(&o)
		p.other(o.Unit, func(u *unit) { u.order, u.storing = o, false })
		return
	}
	if u.storing || p.claims.Has(u.name) { // every change is followed by a turn, which acts on the stored order and on the news since
		p.touched.put(u.index, true)
	}
	if u.storing = false; u.before != nil {
		p.register(u, u.before, false)
		p.register(u, &u.order, true)
		u.before = nil
	}
	tidy(&o)
	if same(&o, &u.order) {
		return
	}
	p.account(u, -1)
	was := u.order
	u.order = o
	p.account(u, 1)
	p.release(&was)
	p.leaveRoom(u)
	p.recount = true
	p.touched.put(u.index, true)
	p.lacking.put(u.index, true)
}

// Mentions says whether an order names this incarnation as one that acts, or may have yet to end, or whether its failed stop is unconfirmed.
func (p *Planner) Mentions(member model.Member) bool {
	for u := range p.unitsAt(member.Name) {
		for _, a := range []*record.Activation{u.order.Active, u.order.Previous} {
			if a != nil && a.Member == member {
				return true
			}
		}
	}
	for i := p.alarming.from(0); i >= 0; i = p.alarming.from(i + 1) {
		if u := p.units[i]; p.stopFailedAt(u, &u.order, member) {
			return true
		}
	}
	return false
}

// Plan plans the units that facts or the time have touched. It costs time in their number, and in the candidates of those
// that need another member. The time must come with its monotonic reading, and from before the facts were looked up.
func (p *Planner) Plan(now time.Time) Plan {
	var plan Plan
	wall := now.Round(0).Add(p.offset).UTC() // orders are stored, and the monotonic clock means nothing elsewhere
	if jumped := wall.Sub(p.now) - now.Sub(p.clock); now.Before(p.clock) || jumped.Abs() > clockSet {
		p.touchAll()
	}
	if p.late {
		p.Follow(p.spec, p.wanted)
		plan.AlarmsChanged = true
	}
	p.plan, p.clock, p.now = &plan, now, wall
	p.surveyOrders()
	p.ring()
	p.expire()
	p.watchLosses()
	p.oppose()
	p.survey()
	if p.rounds(p.round) {
		p.recheck()
	}
	p.scheduleRecheck()
	p.countSpares()
	p.raiseOwn()
	plan.list()
	p.plan = nil
	plan.Wake = p.woken.next(now)
	if at := p.expiry(); !at.IsZero() && (plan.Wake == 0 || at.Sub(wall) < plan.Wake) {
		plan.Wake = at.Sub(wall)
	}
	for _, at := range []time.Time{p.losses.next, p.auto.next, p.rechecks.next} {
		if !at.IsZero() && (plan.Wake == 0 || at.Sub(now) < plan.Wake) {
			plan.Wake = max(at.Sub(now), 1)
		}
	}
	for i := p.withdrawing.from(0); i >= 0; i = p.withdrawing.from(i + 1) {
		if member := p.units[i].overdue; !slices.Contains(plan.Withdraw, member) {
			plan.Withdraw = append(plan.Withdraw, member)
		}
	}
	for i := p.fencing.from(0); i >= 0; i = p.fencing.from(i + 1) {
		if f := (Fence{p.units[i].name.Group, p.units[i].fenced}); !slices.Contains(plan.Fences, f) {
			plan.Fences = append(plan.Fences, f)
		}
	}
	plan.Unstopped = p.unstoppedFences()
	return plan
}

// list makes the changes of what has changed, at once: orders are large, and a list that grows copies them again and again.
func (p *Plan) list() {
	if len(p.changed) == 0 {
		return
	}
	p.Changes = make([]Change, len(p.changed))
	for i, u := range p.changed {
		p.Changes[i] = Change{Order: u.order, Was: u.before, Urgency: urgency(u.before, &u.order)}
	}
	p.changed = nil
}

// round plans the units that are due, and then the wishes, rollouts and rebalances, which may make more of them due.
func (p *Planner) round() {
	p.turns()
	p.review()
	p.rollOut()
	p.rearm()
	p.autoRebalance()
}

// turns plans the units that were touched. One that is being stored waits until that is answered.
func (p *Planner) turns() {
	t := &turn{}
	for i := p.due(0); i >= 0; i = p.due(i + 1) {
		p.touched.put(i, false)
		p.queued.put(i, false)
		if u := p.units[i]; !u.storing {
			p.turn(t, u)
		}
	}
}

// leaveRoom touches the units that lack something and could have it now that a unit has changed: where members can be full, and where a
// function of the program ranks them. Those that come later have their turn in this very round, as if all were planned.
func (p *Planner) leaveRoom(changed *unit) {
	if !changed.rules.Limited && !p.asked {
		return
	}
	p.touchDisplaced(changed)
	for i, word := range p.lacking {
		p.touched[i] |= word & p.limited[i]
	}
}

// touchRemoved is for news that can mean that a removed unit has stopped.
func (p *Planner) touchRemoved() {
	for i := range p.units[p.kept:] {
		p.touched.put(p.kept+i, true)
	}
}

func (p *Planner) touchAll() {
	for i := range p.units {
		p.touched.put(i, true)
	}
}

// Alarms returns the first alarms, of groups and then of units in the order in which they are planned, and how many more there
// are.
func (p *Planner) Alarms(most int) (alarms []model.Alarm, more int) {
	add := func(all []model.Alarm) {
		fit := min(len(all), most-len(alarms))
		alarms, more = append(alarms, all[:fit]...), more+len(all)-fit
	}
	add(p.own)
	add(p.spareAlarms())
	for i := p.alarming.from(0); i >= 0; i = p.alarming.from(i + 1) {
		add(p.units[i].alarms)
	}
	return alarms, more
}
