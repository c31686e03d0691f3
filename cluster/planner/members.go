package planner

import (
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/internal/vacancy"
	"github.com/gendac/gendac/cluster/model"
)

// state returns the state of a member; one that is not listed counts as dead, without its process being known to be gone.
func (p *Planner) state(member model.Member) model.MemberState {
	if m, listed := p.members[member]; listed {
		return m.State
	}
	return model.Dead
}

func (p *Planner) gone(member model.Member) bool { return p.state(member) != model.Up }

// up returns the latest incarnation of a member in contact; the zero Member if there is none.
func (p *Planner) up(name string) model.Member { return p.roster.Up(name) }

// ended says whether every application has reported that it acts no more under the activation. A report of a lower epoch
// says nothing: that instance may have yet to receive its order.
func (t *turn) ended(a *model.Activation) bool {
	for _, name := range t.works(t.runOf(a)) {
		if !t.mayHaveStarted(a, name) {
			continue
		}
		if r, ok := t.report(a.Member, name, a.Epoch); !ok || !r.Phase.Over() {
			return false
		}
	}
	return true
}

// offers says whether the program of a member has an application.
func (p *Planner) offers(member model.Member, application string) bool {
	return p.members[member].Program.Runs(application, p.spec.Applications[application].Guarded())
}

// missing returns the applications of the specification that the program of a member lacks.
func (p *Planner) missing(member model.Member) (names []string) {
	if p.members[member].Program == nil {
		return nil
	}
	for name := range p.spec.Applications {
		if !p.offers(member, name) {
			names = append(names, name)
		}
	}
	return names
}

// mayLack says whether the program of a member may lack an application. That is known only of its latest process.
func (p *Planner) mayLack(member model.Member) bool {
	s := p.roster.Seat(member.Name)
	return s == nil || s.Up != member || len(s.Missing) > 0
}

// lacks returns the first of some applications that the program of a member does not have.
func (p *Planner) lacks(member model.Member, run []string) (application string, is bool) {
	for _, name := range run {
		if !p.offers(member, name) {
			return name, true
		}
	}
	return "", false
}

// process gathers what is known of a member incarnation.
func (p *Planner) process(member model.Member, group string) vacancy.Process {
	m, listed := p.members[member]
	if !listed {
		m.SafeAt = p.unknownSafeAt
	}
	return vacancy.Process{
		Member: member, State: m.State, SafeAt: m.SafeAt, Expected: m.Expected, Ended: m.Ended,
		Fenced: slices.Contains(m.Fenced, group), Latest: p.up(member.Name),
	}
}

// wall converts a moment of the monotonic clock to the wall clock of this plan. Zero stays zero.
func (p *Planner) wall(at time.Time) time.Time {
	if at.IsZero() {
		return at
	}
	return p.now.Add(at.Sub(p.clock))
}
