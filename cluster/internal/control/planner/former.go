package planner

import (
	"slices"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// An activation may run by an earlier version of the specification. The present version then says nothing about what runs there.

// startedOtherwise says whether an activation was given out, or runs, by a definition that differs in more than its configuration.
func (u *unit) startedOtherwise(a *record.Activation) bool {
	other := func(d model.Definition) bool { return u.differs(d) && d.Starts() != u.rules.Definition.Starts() }
	return u.removed || other(a.Definition) ||
		slices.ContainsFunc(u.reports, func(r record.Report) bool { return r.Member == a.Member && !r.Phase.Over() && other(r.Definition) })
}

// mayHaveStarted says whether the member of an activation can have started an application, which may have had a command at that time.
func (p progress) mayHaveStarted(a *record.Activation, name string) bool {
	return p.who.offers(a.Member, name) || p.of.startedOtherwise(a) && p.who.members[a.Member].Program.Runs(name, true)
}

// unstartable returns the first application of an activation that its member cannot have started.
func (p progress) unstartable(a *record.Activation) (application string, is bool) {
	for _, name := range p.of.runOf(a) {
		if !p.mayHaveStarted(a, name) {
			return name, true
		}
	}
	return "", false
}

// fast says whether the death of its process ends an activation. What started as safe may hold an address or have an on_stop.
func (u *unit) fast(a *record.Activation) bool {
	return u.rules.Fast && (a.Fast || !u.startedOtherwise(a))
}

// startsFast says the same of the activation after last. A standby takes over by the definition that it has.
func (u *unit) startsFast(member model.Member, last *record.Activation) bool {
	return u.rules.Fast && (!u.standsByFormer(member) || last != nil && last.Fast)
}
