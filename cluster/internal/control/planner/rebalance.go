package planner

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/pacing"
	"github.com/gendac/gendac/cluster/internal/control/planner/internal/selection"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/plural"
	"github.com/gendac/gendac/cluster/model"
)

// movesAtOnce is how many units a Rebalance has under way at once: each stands still for a moment.
const movesAtOnce = 16

// evenOut goes on with a move that a Rebalance has chosen, or gives it up if it is not possible any more.
func (t *turn) evenOut() wait {
	t.choose()
	if !t.chosen() {
		return wait{}
	}
	o, w, to := &t.order, t.asked.Rebalance, t.order.MoveTo
	giveUp := func(why string) {
		t.step("leave it where it is, and not at "+to.String(), why)
		o.MoveTo = model.Member{}
	}
	wanted := w != nil && w.ID == o.Wish
	if w == nil {
		wanted = t.proven(to) && t.asked.Paused == nil && !t.inRollout()
	}
	why := "to balance the units" + t.say.rebalancer()
	switch {
	case t.unheard(to), t.phase() == lost && t.unheard(o.Active.Member):
	case !t.settled():
		giveUp("it does not run as it did")
	case !wanted:
		giveUp("nobody wants it to move any more")
	case t.asked.Command != nil && t.asked.Command.ID > o.Wish:
		giveUp("something else was asked for")
	case t.asked.Locked != nil:
		giveUp(t.say.locked())
	case !t.choice.Fit(to):
		giveUp(t.say.unfit(selection.Active, to))
	default:
		if unready := t.prepareMove(pacing.Rebalance, to, why); unready.blocks() {
			return unready
		}
		o.MoveTo = model.Member{}
		return t.quiesce(to, why)
	}
	return wait{}
}

// choose notes where a Rebalance moves the unit. From then on it is a matter of the unit's order alone.
func (t *turn) choose() {
	to := t.evenTo
	if to == (model.Member{}) || !t.movable(t.asked.Rebalance) || !t.mayGo(to) {
		return
	}
	if t.order.MoveTo = to; t.asked.Rebalance != nil {
		t.order.Wish = t.asked.Rebalance.ID
	}
	t.step("choose "+to.String(), "a rebalance is under way"+t.say.rebalancer())
}

// movable reports whether a rebalance may move the active. A wish moves it once; w is nil for rebalance_after.
func (t *turn) movable(w *model.Wish) bool {
	if w == nil {
		return t.atRest() && t.order.Chosen == "" && !t.now.Before(t.movableAt()) && !t.inRollout()
	}
	return t.order.Wish < w.ID && t.atRest()
}

// atRest reports whether the unit runs, and nothing moves it or holds it in place.
func (t *turn) atRest() bool {
	moving := t.storing || t.chosen() || t.asked.Command != nil
	return !moving && t.asked.Forbids(pacing.Rebalance) == pacing.Go && t.settled()
}

// mayGo says whether a rebalance may take the unit to a member.
func (t *turn) mayGo(to model.Member) bool {
	automatic := t.asked.Rebalance == nil
	return (!automatic || t.proven(to)) && t.choice.MayGo(to, automatic)
}

// rebalance says how far a Rebalance has come, and chooses the next units to move. It costs time in the number of all units.
func (p *Planner) rebalance(w *model.Wish) (model.WishState, model.Refusal, string) {
	b := p.balanceOf(w)
	w.Moved, w.Begun = b.moved, w.Begun || b.moved+b.under+len(b.returned) > 0
	if b.under < movesAtOnce && w.Recall == "" && !b.storing && b.next() {
		return model.Open, "", w.Reason
	}
	if b.under > 0 || b.storing {
		return model.Open, "", "units are being moved"
	}
	if b.awaitsStop && w.Recall == "" {
		return model.Open, "", "a unit has yet to stop"
	}
	s := b.standbys()
	if w.Begun = w.Begun || s.shifted+s.replacing > 0; w.Recall == "" && (s.next() || s.replacing > 0) {
		return model.Open, "", "units are being moved"
	}
	moved := haveMoved(b.moved)
	if s.shifted > 0 {
		moved += fmt.Sprintf(", and %d got a new standby", s.shifted)
	}
	switch {
	case w.Recall != "":
		return model.Withdrawn, "", w.Recall + ", and " + moved
	case len(b.returned) > 0 && !p.roster.Weights.Equal(b.counts):
		return model.Refused, model.Returned, moved + ". These could not become active elsewhere: " + listed(b.returned)
	case len(s.refused) > 0 && !p.roster.Weights.Equal(s.places):
		return model.Refused, model.Returned, moved + ". The new standbys of these have failed: " + listed(s.refused)
	case len(b.returned) > 0:
		return model.Done, "", moved + ". These could not become active elsewhere, and others went: " + listed(b.returned)
	default:
		return model.Done, "", moved
	}
}

// A balance is how many actives each member has, as soon as what is under way is done.
type balance struct {
	*Planner
	wish     *model.Wish        // nil: it is for the groups that have rebalance_after
	failed   map[groupSeat]bool // a unit of the group remembers a failure of its application there
	moving   map[*rules]bool    // a unit of the group is on its way to another member, is stopping, or awaits a successor
	counts   []int              // by seat; -1: it can have none
	on       [][]*unit
	movers   map[[2]int]*unit // who can go from one seat to another
	fixed    map[*unit]bool   // cannot move now, to whatever seat
	moved    int              // by this wish
	under    int              // being moved by it
	storing  bool             // an order of a unit is being stored
	returned []string         // could not become active elsewhere

	// awaitsStop is true if the load or a spread is uneven, and may be so only because of a unit that is stopping.
	awaitsStop bool
}

type groupSeat struct {
	group *rules
	seat  int
}

// emptyCounts has 0 for each seat that can have places, and -1 for the others.
func (p *Planner) emptyCounts() []int {
	counts := make([]int, len(p.roster.Seats))
	for i := range p.roster.Seats {
		if s := &p.roster.Seats[i]; s.Up == (model.Member{}) || s.Away() || s.Spec.Witness {
			counts[i] = -1
		}
	}
	return counts
}

func (b *balance) covers(u *unit) bool {
	if b.wish == nil {
		return u.rules.RebalanceAfter > 0
	}
	return b.wish.Covers(u.name)
}

// mayMove reports whether the active of a unit may be chosen. Each step of a rollout shifts the load, so the units that it has passed
// would be moved again and again by rebalance_after.
func (b *balance) mayMove(t *turn) bool {
	of := b.spans[t.name.Group]
	rollsOut := b.outdated.in(of) >= 0 && b.underway.in(of) >= 0 && b.refuted.in(of) < 0
	return t.movable(b.wish) && (b.wish != nil || !rollsOut)
}

// atOnce is how many units may get a new standby, or move automatically, at a time.
func (b *balance) atOnce() int { return min(cmp.Or(b.budget, movesAtOnce), movesAtOnce) }

// next chooses the next actives to move, and reports whether there are any.
func (b *balance) next() bool {
	moves := b.roster.Weights.Even(b.counts, b.edge)
	for _, m := range moves {
		u := b.movers[[2]int{m.From, m.To}]
		u.evenTo = b.roster.Seats[m.To].Up
		b.touched.put(u.index, true)
	}
	return len(moves) > 0 || b.respread()
}

// respread chooses a unit for a domain of its group's spread label that has none, and reports whether there is one. The busiest
// member gives it. A group waits for its moves under way, because a moving unit still counts in the domain that it leaves.
func (b *balance) respread() bool {
	lopsided := map[*rules]bool{}
	for _, r := range b.groups {
		if !b.moving[r] && r.Lopsided(b.roster) {
			lopsided[r] = true
		}
	}
	if len(lopsided) == 0 {
		return false
	}
	busiestFirst := slices.SortedStableFunc(slices.Values(b.on), func(x, y []*unit) int { return len(y) - len(x) })
	for _, u := range slices.Concat(busiestFirst...) {
		if !lopsided[u.rules] {
			continue
		}
		if to, found := b.emptyDomain(u); found {
			u.evenTo = to
			b.touched.put(u.index, true)
			return true
		}
	}
	return false
}

func (b *balance) emptyDomain(u *unit) (model.Member, bool) {
	t := b.inspect(u)
	t.listen()
	if !b.mayMove(t) {
		return model.Member{}, false
	}
	defer b.setAside(u)()
	for to := range t.choice.EmptyDomains() {
		failed := b.wish == nil && b.failed[groupSeat{u.rules, b.roster.Seat(to.Name).Index}]
		if !failed && t.mayGo(to) {
			return to, true
		}
	}
	return model.Member{}, false
}

func (p *Planner) balanceOf(w *model.Wish) *balance {
	b := &balance{Planner: p, wish: w, counts: p.emptyCounts(), on: make([][]*unit, len(p.roster.Seats)), movers: map[[2]int]*unit{}, failed: map[groupSeat]bool{}}
	b.fixed = map[*unit]bool{}
	b.moving = map[*rules]bool{}
	var restarted []int // seats whose count includes units of a former process
	var stopping []*unit
	for _, u := range p.units {
		if p.isStopping(u) {
			stopping = append(stopping, u)
		} else if u.order.Active == nil {
			b.countAhead(u)
			b.moving[u.rules] = b.moving[u.rules] || u.stored(&p.census).awaitsSuccessor()
		}
		for _, f := range u.order.Failures {
			if s := p.roster.Seat(f.Member.Name); s != nil && !f.Lost {
				b.failed[groupSeat{u.rules, s.Index}] = true
			}
		}
		a := u.order.Active
		if a == nil {
			continue
		}
		if cmp.Or(u.order.MoveTo, u.order.Target, a.Member) != a.Member {
			b.moving[u.rules] = true
		}
		at := p.roster.Seat(countsFor(&u.order, p.gone(a.Member)).Name)
		if at != nil && b.counts[at.Index] >= 0 {
			b.counts[at.Index]++
			if a.Member.Name == at.Up.Name && a.Member != at.Up {
				restarted = append(restarted, at.Index)
			}
		}
		if !b.covers(u) {
			continue
		}
		switch {
		case w != nil && u.order.Wish == w.ID:
			b.tally(u)
		case w == nil && (u.order.MoveTo != (model.Member{}) || p.moves(u)):
			b.under++
		case at != nil:
			b.on[at.Index] = append(b.on[at.Index], u)
		}
		b.storing = b.storing || u.storing
	}
	// The lost units of a restarted member may fail over to others. Until that is decided, it gives no healthy unit away.
	for _, seat := range restarted {
		b.on[seat] = nil
	}
	b.awaitStops(stopping)
	return b
}

// countAhead counts a unit without an active where it is bound to start, so that no other unit moves there to fill the gap.
func (b *balance) countAhead(u *unit) {
	t := b.inspect(u)
	t.listen()
	if seat, isBound := boundSeat(&t.choice, u.rules, t.asked); isBound && b.counts[seat] >= 0 {
		b.counts[seat]++
	}
}

// boundSeat returns the only candidate of a unit that waits for its start, as one of each_member does on a new member. It returns false
// if the unit is not to run, or that member cannot have it.
func boundSeat(u *selection.Unit, r *rules, asked pacing.Asked) (seat int, isBound bool) {
	tiers := r.ForActive.Seats
	if len(tiers) != 1 || len(tiers[0]) != 1 {
		return 0, false
	}
	seat = tiers[0][0]
	isWanted := asked.Halted == nil && asked.Paused == nil && !completed(u.Order, r)
	return seat, isWanted && u.Fit(u.Roster.Seats[seat].Up)
}

// countsFor returns the member to whose load a unit with an active adds: the one that it moves to, or else its holder. The loss of the holder
// ends a move, since the failover chooses anew.
func countsFor(o *record.Order, isHolderGone bool) model.Member {
	if isHolderGone {
		return o.Active.Member
	}
	return cmp.Or(o.MoveTo, o.Target, o.Active.Member)
}

// isStopping reports whether a unit's holder is stopping it, or has been ordered to, with no successor chosen. That happens after a halt
// or the end of a lease. A failed stop does not count, because it may last for ever.
func (c *census) isStopping(u *unit) bool {
	last, ph := u.stored(c).last(), u.stored(c).phase()
	if ph != held && ph != ending {
		return false
	}
	for i := range u.reports {
		r := &u.reports[i]
		if r.Member != last.Member || r.Epoch < last.Epoch {
			continue
		}
		acts := r.Phase == record.Starting || r.Phase == record.Running || r.Phase == record.Quiescing
		isOrderLate := acts && r.Role == app.Active && ph == ending
		if r.Phase == record.Stopping || isOrderLate {
			return !c.gone(last.Member) && !c.stopFailedAt(u, &u.order, last.Member)
		}
	}
	return false
}

// awaitsSuccessor reports whether a unit without an active has stopped on a member in contact. It still counts in that member's domain.
func (p progress) awaitsSuccessor() bool {
	return p.phase() == ending && !p.who.gone(p.last().Member) && p.ended(p.last())
}

// awaitStops keeps healthy units from making way for stopping ones, which still count where they are but may start elsewhere.
func (b *balance) awaitStops(stopping []*unit) {
	for _, u := range stopping {
		if b.covers(u) && !b.moving[u.rules] {
			b.moving[u.rules] = true
			b.awaitsStop = b.awaitsStop || u.rules.Lopsided(b.roster)
		}
		stored := u.stored(&b.census)
		at := b.roster.Seat(stored.holder())
		if at == nil {
			continue
		}
		if stored.phase() == ending && b.counts[at.Index] >= 0 { // a released unit may start there again
			b.awaitsStop = b.awaitsStop || !b.roster.Weights.Equal(b.counts)
			b.counts[at.Index]++
		}
		if len(b.on[at.Index]) > 0 {
			b.on[at.Index] = nil
			b.awaitsStop = b.awaitsStop || !b.roster.Weights.Equal(b.counts)
		}
	}
}

// tally counts a unit that the wish has chosen.
func (b *balance) tally(u *unit) {
	t := b.Planner.inspect(u)
	a := u.order.Active
	f, failed := t.choice.Failure(a.From)
	switch {
	case t.chosen() || !t.settled():
		b.under++
	case a.From == "" || failed && f.Epoch+1 == a.Epoch: // it is back where it was
		b.returned = append(b.returned, u.name.String())
	default:
		b.moved++
	}
}

// edge says whether a unit can go from one member to another, and remembers which: one that is ready there if there is any.
func (b *balance) edge(from, to int) bool {
	key := [2]int{from, to}
	if _, known := b.movers[key]; known {
		return b.movers[key] != nil
	}
	b.movers[key] = nil
	member := b.roster.Seats[to].Up
	for _, u := range b.on[from] {
		if b.fixed[u] || u.rules.ForActive.Of[to] == 0 || b.wish == nil && b.failed[groupSeat{u.rules, to}] {
			continue
		}
		t := b.Planner.inspect(u)
		t.listen()
		if !b.mayMove(t) {
			b.fixed[u] = true
			continue
		}
		restore := b.setAside(u)
		may := t.mayGo(member)
		restore()
		ready := slices.Contains(u.order.Standby, member) && t.ready(member)
		if may && (b.movers[key] == nil || ready) {
			b.movers[key] = u
		}
		if may && (ready || u.rules.Standbys == 0) {
			break
		}
	}
	return b.movers[key] != nil
}

func haveMoved(n int) string { return plural.Either(n, "unit has moved", "units have moved") }

// listed names the first few.
func listed(names []string) string {
	if more := len(names) - maxWhys; more > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:maxWhys], ", "), more)
	}
	return strings.Join(names, ", ")
}
