package assembly

import (
	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/plumbing/entityhost"
	"github.com/gendac/gendac/actors/plumbing/hangs"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly/fitness"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// Findings are the alarms that arise on this member, for its reports and for the doctor of any member.
func (n *Member) Findings() []admin.Alarm {
	records := n.records.View(model.Unit{})
	return n.findings(&records).Findings()
}

// alarmFacts gathers what both the findings and the status are made from.
func (n *Member) alarmFacts(s *store.Specification, records *store.View, view genleader.View) fitness.Facts {
	now := n.cfg.Now()
	f := fitness.Facts{
		Self: n.cfg.Name, Specification: s, Records: records, View: view, ProblemSince: n.onsets.group.since(),
		Discovery: *n.Found(), DiscoverySince: n.onsets.discovery.since(), Entities: entityhost.Stats(n.cfg.System),
		Rivals: n.roster.survey.alarms(view.Bootstrapped, now), Older: n.older.alarms(),
		Loops: n.restarts.Loops(n.epochOf, now), Host: n.cfg.Hooks.Alarms(),
		Trial: n.trial.alarms(s, records, view.Phase == genleader.Leading),
	}
	f.Loops = append(f.Loops, fitness.HangAlarms(appctrl.Hangs(n.cfg.System))...)
	f.Loops = append(f.Loops, fitness.SlowAlarms(appctrl.Slow(n.cfg.System))...)
	f.Loops = append(f.Loops, fitness.DownAlarms(hangs.DownActors(n.cfg.System))...)
	f.Loops = append(f.Loops, fitness.OverflowAlarms(process.QuotaOf(n.cfg.System).Overflows())...)
	f.Cuts = cutAlarms(n, s, view)
	f.Groups, f.Quorums = n.Groups.Parts(), n.Groups.Alarms()
	return f
}

// findings gathers the facts of the alarms that arise on this member.
func (n *Member) findings(records *store.View) fitness.Facts {
	f := n.alarmFacts(n.Specification(), records, n.group.View())
	if f.View.Leader.Name == n.cfg.Name {
		f.Move = fitness.MoveAlarms(entity.LatestMove(n.usersDict.View()), n.FirstOrder)
	}
	if n.files.refusal.Load() != nil { // every member sees that a file is not applied, but only this one knows why
		f.File = n.files.alarms(f.Specification, records)
	}
	return f
}

// countRestarts wraps agent.Config.Restarted, which may be nil.
func (n *Member) countRestarts(next func(string)) func(string) {
	return func(instance string) {
		n.restarts.Note(instance, n.epochOf(instance), n.cfg.Now())
		if next != nil {
			next(instance)
		}
	}
}

// epochOf is that of the unit of an instance; zero while it has no active.
func (n *Member) epochOf(instance string) uint64 {
	var i model.Instance
	if i.UnmarshalText([]byte(instance)) != nil {
		return 0
	}
	if order, known := n.records.Order(i.Unit); known && order.Active != nil {
		return order.Active.Epoch
	}
	return 0
}
