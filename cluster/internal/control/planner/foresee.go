package planner

import (
	"slices"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// An Outlook is what becomes of the cluster if every member in contact does at once what it is told.
type Outlook struct {
	Steps   []model.Step  // in their order
	Moved   []model.Moved // units that move or start again. Their outage does not include their stop and start
	Stopped []model.Unit  // units that stop, and start nowhere else
	Alarms  []model.Alarm // that are left
	Wishes  []model.Wish  // that have come further
	Rest    bool          // nothing more happens within the time that was looked ahead
	// Pending are units that are not yet as their order says, at the beginning, that run by a former definition, or that were removed and
	// are still there.
	Pending []model.Unit
	OnTrial []model.Unit  // have yet to be healthy for min_healthy, at the beginning
	Failed  []model.Alarm // rollouts that have failed, at the beginning
}

// maxRounds bounds how many plans an outlook takes, whatever it finds. A loss of many members takes about ten.
const maxRounds = 1000

// Foresee plans on from what the planner knows, for a time that does not pass. Afterwards the planner is of use only for a later outlook. It costs what
// Plan costs for everything once, and then for each unit that moves.
func (p *Planner) Foresee(now time.Time, ahead time.Duration) (o Outlook) {
	start, end := now, now.Add(ahead)
	for _, u := range p.units {
		if a := u.order.Active; a != nil && !u.stored(&p.census).running(a) || u.removed && !u.erased() || p.runsFormer(u) {
			o.Pending = append(o.Pending, u.name)
		}
	}
	before := p.holders()
	p.assumeTrials(&o)
	p.pretendFormer()
	for round := range maxRounds {
		plan := p.Plan(now)
		o.Steps, o.Wishes = append(o.Steps, plan.Steps...), append(o.Wishes, plan.Wishes...)
		for _, m := range plan.Moved {
			m.Later = max(0, now.Sub(start)-m.Lasted)
			o.Moved = append(o.Moved, m)
		}
		if plan.EpochsErased > p.epochsErased {
			p.epochsErased = plan.EpochsErased
			p.touchRemoved()
		}
		for _, w := range plan.Wishes {
			p.Wish(w)
		}
		for _, c := range plan.Changes {
			p.Order(c.Order)
			p.pretend(p.named[c.Order.Unit])
		}
		if round == 0 { // what was ordered before is done, too
			for _, u := range p.units {
				p.pretend(u)
			}
		}
		if round == 0 || len(plan.Changes)+len(plan.Wishes) > 0 || plan.EpochsErased > 0 {
			continue
		}
		if o.Rest = plan.Wake == 0 || now.Add(plan.Wake).After(end); o.Rest {
			break
		}
		now = now.Add(plan.Wake)
	}
	o.Alarms, o.Stopped = p.everyAlarm(), p.stoppedOf(before)
	return o
}

// A heldUnit is a unit that some member may act for.
type heldUnit struct {
	name   model.Unit
	isDown bool // its order says that it has no active in contact
}

func (p *Planner) holders() (all []heldUnit) {
	for _, u := range p.units {
		if o := &u.order; (o.Active != nil || o.Previous != nil) && !completed(o, u.rules) {
			all = append(all, heldUnit{name: u.name, isDown: o.Active == nil || !o.LostAt.IsZero()})
		}
	}
	return all
}

// stoppedOf returns the units that no longer run. A unit that was down already counts only if it is given up, as by a halt.
func (p *Planner) stoppedOf(before []heldUnit) (stopped []model.Unit) {
	for _, was := range before {
		now := vacant
		if u := p.named[was.name]; u != nil {
			now = u.stored(&p.census).phase()
		}
		if now == vacant || (now.lacksActive() && !was.isDown) {
			stopped = append(stopped, was.name)
		}
	}
	return stopped
}

// pretendFormer reports of each active instance that it goes on by the former definition, if it needs a new start for the present one and has
// yet to say so. Nobody can know which applications take over another configuration, so all of them count as if they did.
func (p *Planner) pretendFormer() {
	for _, u := range p.units {
		a := u.order.Active
		if a == nil || u.former.Starts() == u.rules.Definition.Starts() {
			continue
		}
		for _, name := range u.runOf(a) {
			if r, said := u.report(a.Member, name, a.Epoch); said && r.Phase == record.Running && r.Role == app.Active && r.Epoch == a.Epoch && r.Definition == "" {
				r.Definition = u.former
				p.Report(r)
			}
		}
		u.former = "" // a later outlook goes on from here
	}
}

// pretend reports for a unit what its instances would say once they have done what its order says.
func (p *Planner) pretend(u *unit) {
	members := map[model.Member]bool{}
	for member := range names(&u.order) {
		members[p.up(member)] = true
	}
	for _, r := range u.reports {
		members[r.Member] = true
	}
	for member := range members {
		if p.state(member) != model.Up {
			continue
		}
		former := u.standsByFormer(member) && !u.isRenewed(member)
		for _, r := range slices.Backward(u.reports) { // taking one back shifts those after it
			if r.Member == member && r.Role == app.Standby && !former && !slices.Contains(u.rules.Run, r.Instance.App) {
				p.Report(record.Report{Member: member, Instance: r.Instance})
			}
		}
		for _, name := range union(u.rules.Run, u.order.Apps()) { // what it has no more is to quiesce, too
			if r, says := u.obeyed(member, name, former); says {
				r.Probe = u.pretendedProbe(&r)
				p.Report(r)
			}
		}
	}
	p.pretendProbes(u)
}

// obeyed is what an instance says when it has done what the order of its unit says; false if it goes on as it is.
func (u *unit) obeyed(member model.Member, name string, former bool) (record.Report, bool) {
	o := &u.order
	r := record.Report{Member: member, Instance: model.Instance{Unit: u.name, App: name}, Phase: record.Idle, Epoch: o.Epoch}
	was, said := u.report(member, name, 0)
	switch active := o.Active != nil && o.Active.Member == member; {
	case slices.Contains(o.Completed, name), was.Phase == record.Completed && was.Epoch == o.Epoch:
		return r, false
	case active && slices.Contains(u.runOf(o.Active), name):
		r.Phase, r.Role = record.Running, app.Active
		r.Definition = u.goesOnBy(was)
		if o.Quiesce {
			r.Phase, r.Definition = record.Quiesced, ""
		}
	case slices.Contains(o.Standby, member) && slices.Contains(u.rules.Standby, name):
		r.Phase, r.Definition = record.Running, u.rules.Definition
		if former {
			return was, false
		}
	case !said: // it has not run there
		return r, false
	}
	return r, true
}

// goesOnBy is the former definition by which an active instance runs, if it needs a new start for the present one.
func (u *unit) goesOnBy(was record.Report) model.Definition {
	switch {
	case was.Phase != record.Running:
	case was.Role == app.Active && was.Epoch == u.order.Active.Epoch:
		return was.Definition
	case was.Role == app.Standby && was.Definition.Starts() != u.rules.Definition.Starts():
		return was.Definition // it takes over as it is
	}
	return ""
}

func union(a, b []string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}
