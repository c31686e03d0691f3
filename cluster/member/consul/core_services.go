package consul

import (
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/roles"
)

// An urgency ranks the differences between a member's roles and what its agent shows.
type urgency int

const (
	falselyActive urgency = iota // clients go to a member that does not act
	missingActive                // clients do not find the member that acts
	onlyStandby
	urgencies
)

// A listing is what the agent shows for a unit.
type listing struct {
	roles.State
	unsure bool // it may show something else, but the active role only if State has it
}

func isActive(s roles.State) bool { return s.Held && s.Role == app.Active }

// A ledger compares the roles of a member with what its agent shows. Only audit looks at more than one unit.
type ledger struct {
	want    map[model.Unit]roles.State
	have    map[model.Unit]listing
	due     [urgencies]map[model.Unit]bool
	refused map[model.Unit]error // until the unit differs no more
}

func newLedger() *ledger {
	return &ledger{
		want: map[model.Unit]roles.State{}, have: map[model.Unit]listing{},
		due: [urgencies]map[model.Unit]bool{{}, {}, {}}, refused: map[model.Unit]error{},
	}
}

// change takes a new state of the member.
func (l *ledger) change(s roles.State) {
	if l.want[s.Unit] = s; !s.Held {
		delete(l.want, s.Unit)
	}
	l.compare(s.Unit)
}

// stored takes a state that the agent has accepted.
func (l *ledger) stored(s roles.State) {
	if l.have[s.Unit] = (listing{State: s}); !s.Held {
		delete(l.have, s.Unit)
	}
	l.compare(s.Unit)
}

// unanswered takes a state that the agent may have accepted.
func (l *ledger) unanswered(s roles.State) {
	if was := l.have[s.Unit].State; isActive(was) {
		s = was
	}
	l.have[s.Unit] = listing{s, true}
	l.compare(s.Unit)
}

// postpone leaves a unit that the agent has refused until the next audit, so that it holds up no other.
func (l *ledger) postpone(unit model.Unit, why error) {
	l.refused[unit] = why
	delete(l.due[missingActive], unit)
	delete(l.due[onlyStandby], unit)
}

// audit takes the agent's list. What the list lacks may be there all the same, because the agent hides what a token may not read.
func (l *ledger) audit(listed []roles.State) {
	for _, was := range l.have {
		l.unanswered(was.State)
	}
	for _, s := range listed {
		l.stored(s)
	}
	for unit := range l.refused {
		l.compare(unit)
	}
}

func (l *ledger) compare(unit model.Unit) {
	for _, units := range l.due {
		delete(units, unit)
	}
	switch want, have := l.want[unit], l.have[unit]; {
	case have == listing{State: want}:
		delete(l.refused, unit)
	case isActive(want):
		l.due[missingActive][unit] = true
	case isActive(have.State):
		l.due[falselyActive][unit] = true
	default:
		l.due[onlyStandby][unit] = true
	}
}

// next returns one of the most urgent states that the agent has to be told.
func (l *ledger) next() (s roles.State, u urgency, found bool) {
	for u := range urgencies {
		for unit := range l.due[u] {
			s = l.want[unit]
			s.Unit = unit
			return s, u, true
		}
	}
	return s, urgencies, false
}
