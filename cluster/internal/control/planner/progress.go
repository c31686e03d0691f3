package planner

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/planner/internal/selection"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// A progress reads how far the instances of one unit have followed an order. It sees no other unit, and changes nothing.
type progress struct {
	of  *unit
	by  *record.Order
	who *census
}

// stored reads the progress by the order of the unit's last turn.
func (u *unit) stored(who *census) progress { return progress{u, &u.order, who} }

// running says whether every application runs as active under exactly this activation.
func (p progress) running(a *record.Activation) bool {
	for _, name := range p.works(p.of.runOf(a)) {
		r := p.of.latest(a.Member, name)
		if r == nil || r.Epoch != a.Epoch || r.Phase != record.Running || r.Role != app.Active {
			return false
		}
	}
	return true
}

// quit returns the report of the first application that had the activation and has ended.
func (p progress) quit(a *record.Activation) (record.Report, bool) {
	for _, name := range p.works(p.of.runOf(a)) {
		if r, ok := p.of.report(a.Member, name, a.Epoch); ok && r.Phase.Over() {
			return r, true
		}
	}
	return record.Report{}, false
}

// holder is the name of the member that is active, or was so last.
func (p progress) holder() string {
	if last := p.last(); last != nil {
		return last.Member.Name
	}
	return p.by.Last
}

// works are the applications of the unit that have not ended for good. The others are as they should be wherever the unit is.
func (p progress) works(applications []string) []string {
	if len(p.by.Completed) == 0 {
		return applications
	}
	return slices.DeleteFunc(slices.Clone(applications), func(name string) bool { return slices.Contains(p.by.Completed, name) })
}

// ready says whether every standby application runs at member. One that is told to start anew does when it has done that.
func (p progress) ready(member model.Member) bool {
	return p.standsBy(member, p.by.Renewal == record.Renewal{Member: member, Definition: p.of.rules.Definition})
}

// standsBy says the same of any definition, or only of the present one. By a former one, a standby may lack applications that have come to
// the unit since.
func (p progress) standsBy(member model.Member, present bool) bool {
	former := p.of.standsByFormer(member)
	if former && present {
		return false
	}
	for _, name := range p.works(p.of.rules.Standby) {
		r, ok := p.of.report(member, name, 0)
		if ok && (r.Phase != record.Running || r.Role != app.Standby) || !ok && !former {
			return false
		}
	}
	return true
}

// failed returns the report of the first application that failed at member under epoch or later.
func (p progress) failed(member model.Member, epoch uint64) (record.Report, bool) {
	for _, name := range p.works(p.of.rules.Run) {
		if r, ok := p.of.report(member, name, epoch); ok && r.Phase == record.Failed {
			return r, true
		}
	}
	return record.Report{}, false
}

// handover collects what the applications of an activation left for the next. One that never came to run leaves what it was given.
func (p progress) handover(a *record.Activation) map[string][]byte {
	var left map[string][]byte
	keep := func(key string, state []byte) {
		if len(state) == 0 {
			return
		}
		if left == nil {
			left = map[string][]byte{}
		}
		left[key] = bytes.Clone(state)
	}
	for _, name := range p.works(p.of.runOf(a)) {
		several := record.SeveralOf(name)
		switch r, ok := p.of.report(a.Member, name, a.Epoch); {
		case ok && r.HandoverUnused && r.Epoch == a.Epoch:
			keep(name, a.Handover[name])
			keep(several, a.Handover[several])
		case ok && (r.Phase == record.Quiesced || r.Phase == record.Idle):
			keep(name, r.Handover)
			keep(several, r.Handovers)
		}
	}
	return left
}

// hasLost reports whether the planned stop of an application of an activation has lost messages or its handover.
func (p progress) hasLost(a *record.Activation) bool {
	return slices.ContainsFunc(p.of.runOf(a), func(name string) bool {
		r, _ := p.of.report(a.Member, name, a.Epoch)
		return r.Lost
	})
}

// released returns an activation that is taken back after a fault. It keeps its handover if its start has failed.
func (p progress) released(a *record.Activation) *record.Activation {
	if slices.ContainsFunc(p.of.reports, func(r record.Report) bool { return r.HandoverUnused && r.Member == a.Member && r.Epoch == a.Epoch }) {
		return a
	}
	return bare(a)
}

// isCurrent says whether a member stands by, and does so by the present definition.
func (p progress) isCurrent(member model.Member) bool { return p.standsBy(member, true) }

// failedStandby returns the report of an application that failed at member under the group's present epoch. A later
// failure there cannot be told from it until the member was told to be absent and has said so.
func (p progress) failedStandby(member model.Member) (record.Report, bool) {
	return p.failed(member, p.by.Epoch)
}

// neverRan says whether an application of an activation has not come past its first start.
func (p progress) neverRan(a *record.Activation) bool {
	return slices.ContainsFunc(p.works(p.of.runOf(a)), func(name string) bool {
		r, answered := p.of.report(a.Member, name, a.Epoch)
		return !answered || r.Phase == record.Starting && r.Err == ""
	})
}

// chosen says whether a Rebalance is to move the unit. Where it goes may have to stand by first.
func (p progress) chosen() bool { return p.by.MoveTo != (model.Member{}) }

func (p progress) maintenance() record.Maintenance {
	if p.by.Maintenance == nil {
		return record.Maintenance{}
	}
	return *p.by.Maintenance
}

func (p progress) unguarded() string { return p.maintenance().Unguarded }

func (p progress) confirmed(a *record.Activation) bool {
	return a.Epoch <= p.by.Stopped[a.Member.Name].Epoch
}

func (p progress) starts() Stage { return Stage{What: ToStart, Epoch: p.by.Epoch} }

func (p progress) runs() Stage { return Stage{What: ToRun, Epoch: p.by.Epoch} }

func (p progress) quiesces() Stage { return Stage{What: ToQuiesce, Epoch: p.by.Epoch} }

func (p progress) follows() Stage { return Stage{What: ToFollow, Epoch: p.by.Epoch} }

func (p progress) outlives() Stage { return Stage{What: ToOutlast, Epoch: p.by.Epoch} }

func (p progress) movesLater() Stage { return Stage{What: ToMove, Epoch: p.by.Epoch} }

// reserves are the standbys, and how far each has come.
func (p progress) reserves() []selection.Reserve {
	reserves := make([]selection.Reserve, len(p.by.Standby))
	for i, member := range p.by.Standby {
		reserves[i] = selection.Reserve{Member: member, Ready: p.ready(member), Lag: p.of.lag(member)}
	}
	return reserves
}

// failedMembers are the processes at which an application has failed in the present epoch.
func (p progress) failedMembers() (members []model.Member) {
	for i := range p.of.reports {
		if r := &p.of.reports[i]; r.Phase == record.Failed {
			if _, failed := p.failedStandby(r.Member); failed {
				members = append(members, r.Member)
			}
		}
	}
	return members
}

// settled says whether an active in contact runs, with nothing under way.
func (p progress) settled() bool { return p.phase() == held && p.running(p.by.Active) }

// ended says whether every application has reported that it acts no more under the activation. A report of a lower epoch
// says nothing: that instance may have yet to receive its order.
func (p progress) ended(a *record.Activation) bool {
	for _, name := range p.works(p.of.runOf(a)) {
		if !p.mayHaveStarted(a, name) {
			continue
		}
		if r, ok := p.of.report(a.Member, name, a.Epoch); !ok || !r.Phase.Over() {
			return false
		}
	}
	return true
}

// last is the activation that acts, or did so last; nil after a stop.
func (p progress) last() *record.Activation { return cmp.Or(p.by.Active, p.by.Previous) }

// unstarted says whether the unit has an active that has not come past its first start.
func (p progress) unstarted() bool { return p.by.Active != nil && p.neverRan(p.by.Active) }
