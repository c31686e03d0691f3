package planner

import (
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/planner/internal/selection"
	"github.com/gendac/gendac/cluster/internal/control/planner/internal/vacancy"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// A census is what is known of the members. Its methods only read.
type census struct {
	spec          *spec.Spec
	roster        *selection.Roster
	members       map[model.Member]MemberFacts
	expected      map[string]model.Member // by name: the processes whose first answer a new leader waits for
	hasSilent     bool                    // some member is Suspect
	unknownSafeAt time.Time
	lastArrival   time.Time // on the monotonic clock: the latest Since of the members in contact
}

// state returns the state of a member; one that is not listed counts as dead, without its process being known to be gone.
func (c *census) state(member model.Member) model.MemberState {
	if state, listed := c.roster.States[member]; listed {
		return state
	}
	return model.Dead
}

// gone reports whether a process is out of contact. Looking its seat up is cheaper than its state, and mostly enough.
func (c *census) gone(member model.Member) bool {
	isSeated := member.Name != "" && c.up(member.Name) == member
	return !isSeated && c.state(member) != model.Up
}

// up returns the latest incarnation of a member in contact; the zero Member if there is none.
func (c *census) up(name string) model.Member { return c.roster.Up(name) }

// offers says whether the program of a member has an application.
func (c *census) offers(member model.Member, application string) bool {
	program := c.members[member].Program
	return program.Runs(application, false) || (program.Commands && c.spec.Applications[application].Guarded())
}

// missing returns the applications of the specification that the program of a member lacks.
func (c *census) missing(member model.Member) (names []string) {
	if c.members[member].Program == nil {
		return nil
	}
	for name := range c.spec.Applications {
		if !c.offers(member, name) {
			names = append(names, name)
		}
	}
	return names
}

// mayLack says whether the program of a member may lack an application. That is known only of its latest process.
func (c *census) mayLack(member model.Member) bool {
	s := c.roster.Seat(member.Name)
	return s == nil || s.Up != member || len(s.Missing) > 0
}

// lacks returns the first of some applications that the program of a member does not have.
func (c *census) lacks(member model.Member, run []string) (application string, is bool) {
	for _, name := range run {
		if !c.offers(member, name) {
			return name, true
		}
	}
	return "", false
}

// process gathers what is known of a member incarnation.
func (c *census) process(member model.Member, group string) vacancy.Process {
	m, listed := c.members[member]
	if !listed {
		m.SafeAt = c.unknownSafeAt
	}
	return vacancy.Process{
		Member: member, State: m.State, SafeAt: m.SafeAt, Expected: m.Expected, Ended: m.Ended,
		Fenced: slices.Contains(m.Fenced, group), Latest: c.up(member.Name),
	}
}

func (c *census) isMember(name string) bool {
	_, is := c.spec.Members[name]
	return is
}

// runsFormer says whether anything of the unit runs by a former definition on a member in contact.
func (c *census) runsFormer(u *unit) bool {
	return slices.ContainsFunc(u.reports, func(r record.Report) bool {
		return r.Phase == record.Running && u.differs(r.Definition) && !c.gone(r.Member)
	})
}
