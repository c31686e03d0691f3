package planner

import (
	"slices"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/promotion"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// A forecast is judged by the same rules as the present. It supplies the probes that members would report if all went well: they answer
// each survey, services take the roles that they are told, and a standby that qualifies today catches up. One that does not stays as it is.

// pretendedProbe is the latest probe of an instance, with the role that it has once it says r. A new standby has caught up.
func (u *unit) pretendedProbe(r *record.Report) *record.Probe {
	was := u.probe(r.Member, r.Instance.App)
	if was == &unprobed {
		return nil
	}
	p := *was
	before, _ := u.report(r.Member, r.Instance.App, 0)
	switch {
	case before.Phase == r.Phase && before.Role == r.Role, r.Phase != record.Running:
	case r.Role == app.Active:
		p.Role, p.Unpromotable = app.FoundActive, false
	case u.order.Active != nil:
		p = caughtUp(u.probe(u.order.Active.Member, r.Instance.App), u.order.Epoch)
	case p.Role != "":
		p.Role = app.FoundStandby
	}
	return &p
}

// caughtUp is the probe of a standby that has all that an active has.
func caughtUp(active *record.Probe, epoch uint64) record.Probe {
	return record.Probe{
		Role: app.FoundStandby, Follows: epoch, Database: active.Database, History: active.History, Forks: active.Forks,
		Position: active.Position, HasPosition: active.HasPosition, HasLag: true,
	}
}

// pretendProbes has all members in contact answer the latest survey of a unit.
func (p *Planner) pretendProbes(u *unit) {
	if u.rules.Services == nil {
		return
	}
	t := p.inspect(u)
	a := u.order.Active
	for _, r := range slices.Clone(u.reports) {
		if r.Probe == nil || p.state(r.Member) != model.Up {
			continue
		}
		found, name := *r.Probe, r.Instance.App
		acts := r.Phase == record.Running && r.Role == app.Active
		follows := t.settled() && slices.Contains(u.order.Standby, r.Member)
		switch {
		case acts:
			found = t.pretendSynchronous(found, name)
		case found.Role == app.FoundActive && t.unguarded() != r.Member.Name:
			found.Role = app.FoundStandby
		case follows && promotion.Judge(t.record(name), t.copyAt(r.Member, name), promotion.Switchover).Code == promotion.Eligible:
			found = caughtUp(t.probe(a.Member, name), a.Epoch)
		default:
			found = withConfirmed(found, r.Member.Name, t.mark(name))
		}
		found.Stale, found.Survey = false, t.service().Survey.Number
		r.Probe = &found
		p.Report(r)
	}
}

// withConfirmed gives a synchronous standby the position that its active has seen it confirm. Its own last report may be older than that.
func withConfirmed(found record.Probe, member string, m record.Mark) record.Probe {
	streams := found.Role == app.FoundStandby && found.HasPosition && !found.Restarted && slices.Contains(m.Sync, member)
	if streams && found.History == m.Synced.History {
		found.Position = max(found.Position, m.Synced.Position)
	}
	return found
}

// pretendSynchronous has a synchronous service that has just been activated name its standbys.
func (cs *copies) pretendSynchronous(found record.Probe, application string) record.Probe {
	m := cs.service().Marks[application]
	if !m.HasSync || (found.Peak.Epoch == cs.by.Epoch && found.HasSync) {
		return found
	}
	found.HasSync, found.Sync = true, nil
	for _, member := range cs.by.Standby {
		found.Sync = append(found.Sync, member.Name)
	}
	if found.SyncNumber = max(m.SyncNumber, 1); !slices.Equal(found.Sync, m.Sync) {
		found.SyncNumber = m.SyncNumber + 1
	}
	return found
}
