package pacing

import (
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// longest bounds the time for a chain of groups, so that sums cannot overflow.
const longest = 365 * 24 * time.Hour

// A Stand is how far a unit is, as units of other groups see it.
type Stand uint8

// The stands.
const (
	Vacant Stand = iota // nobody has it
	Ending              // nobody has it any more, and its former holder may still act
	Coming              // it starts, moves, or has lost its member
	Well                // it runs, and stays where it is
	Done                // it has completed: its dependents may go on, and what it needs may stop
	stands
)

// A Group is what dependencies need to know of a group.
type Group struct {
	Rules  *spec.Rules // nil for a group without units
	Units  int
	Answer time.Duration // how long a member may take to answer an order
	Start  time.Duration // how long a start may take
}

// Ties couple the units of a group with those of groups that wait for it, or that it waits for. Most groups have none.
type Ties struct {
	Name    string
	Outlast time.Duration // how long the groups that need this one may take to stop
	Follow  time.Duration // how long the groups that come first may take to start

	group  Group
	counts [stands]int // of its units
	copies map[string]Stand

	needs   []Tie // have to be active before a unit becomes active
	after   []Tie // come first when a unit starts, unless that takes too long
	needing []Tie // have this group among their needs
	linked  []Tie // all of these, and those that have it among their after
	chain   []Tie // needs, what these need, and so on
}

// A Tie leads to all units of another group, or only to the one of the same copy.
type Tie struct {
	*Ties
	Same bool
}

// Unit names what a unit of some copy is tied to: one unit, or a group.
func (t Tie) Unit(copied string) model.Unit {
	if t.Same {
		return model.Unit{Group: t.Name, Copy: copied}
	}
	return model.Unit{Group: t.Name}
}

// Couple returns the ties of the groups that have any, with all units vacant. dependents are the rules of the groups that wait for
// others, each once.
func Couple(dependents []*spec.Rules, group func(name string) Group, settle time.Duration) map[string]*Ties {
	named := map[string]*Ties{}
	get := func(name string) *Ties {
		if named[name] == nil {
			t := &Ties{Name: name, group: group(name), copies: map[string]Stand{}}
			t.counts[Vacant] = t.group.Units
			named[name] = t
		}
		return named[name]
	}
	for _, r := range dependents {
		t := get(r.Group)
		for _, need := range r.Needs {
			other := get(need.Group)
			t.needs = append(t.needs, Tie{other, need.Same})
			t.linked = append(t.linked, Tie{other, need.Same})
			other.needing = append(other.needing, Tie{t, need.Same})
			other.linked = append(other.linked, Tie{t, need.Same})
		}
		for _, name := range r.After {
			other := get(name)
			t.after = append(t.after, Tie{other, false})
			other.linked = append(other.linked, Tie{t, false})
		}
	}
	for _, t := range named {
		t.chain = t.allNeeds(nil, false)
		t.Outlast, t.Follow = t.untilNeeding(), t.untilAfter(settle)
	}
	return named
}

// allNeeds adds to a chain what the group needs, directly or not. After a tie to a whole group all others are such ties, too.
func (t *Ties) allNeeds(chain []Tie, whole bool) []Tie {
	for _, n := range t.needs {
		n.Same = n.Same && !whole
		if !slices.Contains(chain, n) {
			chain = n.allNeeds(append(chain, n), !n.Same)
		}
	}
	return chain
}

func (t *Ties) untilNeeding() (most time.Duration) {
	if t.Outlast > 0 {
		return t.Outlast
	}
	for _, n := range t.needing {
		most = max(most, n.group.Answer+n.untilNeeding())
	}
	return min(most, longest)
}

func (t *Ties) untilAfter(settle time.Duration) (most time.Duration) {
	if t.Follow > 0 {
		return t.Follow
	}
	for _, n := range t.after {
		most = max(most, settle+n.group.Start+n.untilAfter(settle))
	}
	return min(most, longest)
}

// A summary is what others see of a group, or of one unit.
type summary struct {
	well   bool // all of it runs, and stays where it is
	down   bool // a part of it is nowhere
	vacant bool // all of it is nowhere, and acts no more
}

func (t *Ties) summary() summary {
	n, units := t.counts, t.group.Units
	return summary{well: n[Well]+n[Done] == units, down: n[Vacant]+n[Ending] > 0, vacant: n[Vacant]+n[Done] == units}
}

// look returns how what a unit of some copy is tied to is.
func (t Tie) look(copied string) summary {
	if !t.Same {
		return t.summary()
	}
	is := t.copies[copied]
	return summary{well: is == Well || is == Done, down: is <= Ending, vacant: is == Vacant || is == Done}
}

// Set notes how far a unit is, and returns the units and groups for which that is news.
func (t *Ties) Set(copied string, is Stand) (concerned []model.Unit) {
	was, before := t.copies[copied], t.summary()
	if is == was {
		return nil
	}
	t.counts[was]--
	t.counts[is]++
	t.copies[copied] = is
	for _, other := range t.linked {
		if other.Same || t.summary() != before {
			concerned = append(concerned, other.Unit(copied))
		}
	}
	return concerned
}
