package planner

import (
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/model"
)

// A stand is how far a unit is, as units of other groups see it.
type stand uint8

const (
	isVacant stand = iota // nobody has it
	isEnding              // nobody has it any more, and who had it may still act
	isComing              // it starts, moves, or has lost its member
	isWell                // it runs, and stays where it is
	isDone                // it has completed: who needs it may go on, and who it needs may stop
	stands
)

// Ties couple the units of a group with those of groups that wait for it, or that it waits for. Most groups have none.
type ties struct {
	group  string
	first  int // as in rules, of all units of the group
	units  int
	counts [stands]int // of its units

	needs   []tie // have to be active before a unit becomes active
	after   []tie // come first when a unit starts, unless that takes too long
	needing []tie // have this group among their needs
	linked  []tie // all of these, and those that have it among their after
	chain   []tie // needs, what these need, and so on

	answer  time.Duration // see answerWithin
	start   time.Duration // see startWithin
	outlast time.Duration // how long the groups that need this one may take to stop
	follow  time.Duration // how long the groups that come first may take to start
}

// A tie leads to all units of another group, or only to the one of the same copy.
type tie struct {
	*ties
	same bool
}

// unit names what a unit of that copy is tied to: one unit, or a group.
func (t tie) unit(copied string) model.Unit {
	if t.same {
		return model.Unit{Group: t.group, Copy: copied}
	}
	return model.Unit{Group: t.group}
}

// A summary is what others see of a group, or of one unit.
type summary struct {
	well   bool // all of it runs, and stays where it is
	down   bool // a part of it is nowhere
	vacant bool // all of it is nowhere, and acts no more
}

func (t *ties) summary() summary {
	return summary{well: t.counts[isWell]+t.counts[isDone] == t.units, down: t.counts[isVacant]+t.counts[isEnding] > 0, vacant: t.counts[isVacant]+t.counts[isDone] == t.units}
}

// couple finds which groups wait for which. The units must have their index.
func (p *Planner) couple() {
	named := map[string]*ties{}
	get := func(group string) *ties {
		if named[group] == nil {
			named[group] = &ties{group: group}
			p.tied = append(p.tied, named[group])
		}
		return named[group]
	}
	done := map[string]bool{}
	for _, r := range p.groups { // a group that is pinned has rules for each unit
		if done[r.Group] || len(r.Needs)+len(r.After) == 0 {
			continue
		}
		done[r.Group] = true
		t := get(r.Group)
		for _, need := range r.Needs {
			other := get(need.Group)
			t.needs = append(t.needs, tie{other, need.Same})
			other.needing = append(other.needing, tie{t, need.Same})
			t.linked, other.linked = append(t.linked, tie{other, need.Same}), append(other.linked, tie{t, need.Same})
		}
		for _, name := range r.After {
			other := get(name)
			t.after, other.linked = append(t.after, tie{other, false}), append(other.linked, tie{t, false})
		}
	}
	for i, u := range p.units[:p.kept] {
		if t := named[u.name.Group]; t != nil {
			if t.units == 0 {
				t.first = i
			}
			u.rules.ties = t
			t.units++
			t.counts[isVacant]++
			t.answer, t.start = max(t.answer, u.rules.answer), max(t.start, u.rules.start)
		}
	}
	for _, t := range p.tied {
		t.chain = t.allNeeds(nil, false)
		t.outlast, t.follow = t.untilNeeding(), t.untilAfter(p.spec.Timing.Settle.Std())
	}
}

// allNeeds adds to a chain what the group needs, directly or not. After a tie to a whole group all others are such ties, too.
func (t *ties) allNeeds(chain []tie, whole bool) []tie {
	for _, n := range t.needs {
		n.same = n.same && !whole
		if !slices.Contains(chain, n) {
			chain = n.allNeeds(append(chain, n), !n.same)
		}
	}
	return chain
}

func (t *ties) untilNeeding() (most time.Duration) {
	if t.outlast > 0 {
		return t.outlast
	}
	for _, n := range t.needing {
		most = max(most, n.answer+n.untilNeeding())
	}
	return min(most, longest)
}

func (t *ties) untilAfter(settle time.Duration) (most time.Duration) {
	if t.follow > 0 {
		return t.follow
	}
	for _, n := range t.after {
		most = max(most, settle+n.start+n.untilAfter(settle))
	}
	return min(most, longest)
}

// weigh notes how far a unit is, and touches those that have waited for that. It costs time in their number.
func (p *Planner) weigh(u *unit) {
	t := u.rules.ties
	if t == nil {
		return
	}
	is := p.standOf(u)
	if is == u.stand {
		return
	}
	was := t.summary()
	t.counts[u.stand]--
	t.counts[is]++
	u.stand = is
	changed := t.summary() != was
	for _, other := range t.linked {
		if other.same {
			if v := p.named[other.unit(u.name.Copy)]; v != nil && p.waiting.has(v.index) {
				p.touched.put(v.index, true)
			}
		} else if changed {
			for i := p.waiting.from(other.first); i >= 0 && i < other.first+other.units; i = p.waiting.from(i + 1) {
				p.touched.put(i, true)
			}
		}
	}
}

func (p *Planner) standOf(u *unit) stand {
	o := &u.order
	switch {
	case completed(o, u.rules):
		return isDone
	case o.Active == nil && o.Previous == nil:
		return isVacant
	case o.Active == nil:
		return isEnding
	case o.Quiesce || p.gone(o.Active.Member) || !u.stored().running(o.Active):
		return isComing
	}
	if s := p.roster.Seat(o.Active.Member.Name); s == nil || s.Away() {
		return isComing
	}
	return isWell
}

// look returns how what a unit is tied to is. When that changes the unit has another turn.
func (t *turn) look(n tie) summary {
	t.waiting.put(t.index, true)
	if !n.same {
		return n.summary()
	}
	u := t.named[n.unit(t.name.Copy)]
	return summary{well: u.stand == isWell || u.stand == isDone, down: u.stand <= isEnding, vacant: u.stand == isVacant || u.stand == isDone}
}

// lacksNeeds says what the unit needs that is not active, and whether a part of that is nowhere. While it is not empty the unit does
// not become active anywhere; where it is active it stays.
func (t *turn) lacksNeeds() (why string, down bool) {
	if t.rules.ties == nil {
		return "", false
	}
	for _, n := range t.rules.ties.needs {
		is := t.look(n)
		if !is.well && why == "" {
			why = t.name.String() + " needs " + n.unit(t.name.Copy).String() + ", which is not active"
		}
		down = down || is.down
	}
	return why, down
}

// comesLater says whether a unit that nobody has waits for others before it becomes active: always for what it needs; when it starts
// also for groups that come first, and not for ever.
func (t *turn) comesLater(last *model.Activation) bool {
	if t.rules.ties == nil {
		return false
	}
	if why, _ := t.lacksNeeds(); why != "" {
		t.waits = why
		return true
	}
	if last != nil {
		return false
	}
	for _, n := range t.rules.ties.after {
		if halt, _ := t.haltFor(n.unit(""), n.ties); halt != nil || t.look(n).well {
			continue
		}
		until := t.remember(t.follows())
		t.wakeAt(until)
		t.waits = t.name.String() + " waits for " + n.group + " to start first, " + told(until)
		return t.now.Before(until)
	}
	return false
}

// haltFor returns the wish that halts a unit, or a whole group, because of what it needs, and what is halted by it.
func (p *Planner) haltFor(unit model.Unit, t *ties) (*model.Wish, model.Unit) {
	for i := range p.wishes.all {
		w := &p.wishes.all[i]
		if p.halts(w, unit) {
			return w, unit
		}
		for _, n := range t.chain {
			if halted := n.unit(unit.Copy); p.halts(w, halted) {
				return w, halted
			}
		}
	}
	return nil, model.Unit{}
}

// halts says whether a wish stops a unit or a whole group.
func (p *Planner) halts(w *model.Wish, unit model.Unit) bool {
	if w.What == model.Mode {
		of, known := p.spans[unit.Group]
		return known && !p.units[of.first].rules.RunsIn(w.Mode)
	}
	return w.What == model.Halt && w.Covers(unit)
}

// outlasts says whether a unit that is halted waits for units that need it to stop first. It waits for no longer than these may take.
func (t *turn) outlasts() bool {
	c := t.rules.ties
	if c == nil || len(c.needing) == 0 {
		return false
	}
	whole, _ := t.haltFor(model.Unit{Group: t.name.Group}, c)
	for _, n := range c.needing {
		if !n.same && whole == nil || t.look(n).vacant {
			continue
		}
		until := t.remember(t.outlives())
		t.wakeAt(until)
		t.held = n.unit(t.name.Copy).String() + " needs it and stops first, " + told(until)
		return t.now.Before(until)
	}
	return false
}

// touchNeeding touches the units that stop or start with those that a Halt is about, because they need them or come after them.
func (p *Planner) touchNeeding(w model.Wish) {
	for _, t := range p.tied {
		for _, n := range slices.Concat(t.chain, t.after) {
			if w.Covers(n.unit("")) {
				for i := t.first; i < t.first+t.units; i++ {
					p.touched.put(i, true)
				}
			} else if n.same && w.Unit.Group == n.group {
				if u := p.named[model.Unit{Group: t.group, Copy: w.Unit.Copy}]; u != nil {
					p.touched.put(u.index, true)
				}
			}
		}
	}
}
