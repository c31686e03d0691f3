package gendactest

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"testing/synctest"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

const (
	missEvery = 250 * time.Millisecond // how often a look is taken at what is missing
	calmLooks = 5                      // after which nothing is missing for good
)

// allIsWell is the event at the end of a recovery.
const allIsWell = "all is well"

// settle waits until nothing is missing and nothing changes that, and returns whether that has come.
func (r *run) settle(when string) bool {
	synctest.Wait() // what is found missing or there stays so while it is looked at
	missing, calm := "", 0
	for deadline := r.now() + r.patience; calm < calmLooks && !r.judge.failed(); {
		r.supervise()
		r.patrol()
		if missing = r.missing(); missing == "" {
			calm++
		} else if calm = 0; r.now() > deadline {
			r.judge.find("unsettled", "%v %s, %s", r.patience, when, missing)
		}
		actorstest.Sleep(missEvery)
	}
	if r.judge.failed() {
		return false
	}
	r.causes.endDoubts()
	r.judge.note(allIsWell)
	return true
}

// missing says what keeps the cluster from its specified state; "" if nothing does.
func (r *run) missing() string {
	leader := r.leader()
	if leader == nil {
		return "no member leads"
	}
	for _, name := range slices.Sorted(maps.Keys(r.members)) {
		if box := r.machines[name]; box.retired {
			continue
		} else if box.file != r.spec {
			return name + " was removed, and has not left"
		}
		if m := r.members[name]; !m.well() || m.view().Leader != leader.core.Self() {
			return name + " is not in contact with the leader"
		}
	}
	view := leader.core.Records().View()
	if len(view.Membership.Members) < len(r.spec.Members) {
		return "the leader does not know all members"
	}
	for _, alarm := range view.Membership.Alarms {
		if alarm.Name == planner.StopFailed {
			r.confirmStops(alarm.Unit)
			return "there is the alarm " + alarm.String()
		}
	}
	present, byUnit := r.judge.present(), map[model.Unit][]*stay{}
	for _, s := range present {
		byUnit[s.name.Unit] = append(byUnit[s.name.Unit], s)
	}
	for _, u := range r.units.All {
		order := view.Orders[u.Name]
		if order.Order == nil || order.Active == nil || len(order.Completed) > 0 {
			continue // if somebody should be active, there is an alarm
		}
		if why := r.idle(order, u.Standby, byUnit[u.Name]); why != "" {
			return why
		}
	}
	for _, alarm := range view.Membership.Alarms {
		isTrueLoop := alarm.Name == model.AlarmCrashLoop && haveCrashLooped(r.members, view.Membership.Crashes.Looping())
		if !r.mayLack(alarm) && !isTrueLoop {
			return "there is the alarm " + alarm.String()
		}
	}
	if why := r.unsoundGroup(); why != "" && !r.mixesLeaders() {
		return why
	}
	return cmp.Or(r.unfinished(leader), r.unstaffed(leader), r.unspecified(present))
}

// haveCrashLooped reports whether each of the named members has had three processes before its present one. The alarm of a crash loop
// outlasts the faults by minutes.
func haveCrashLooped(members map[string]*Member, names []string) bool {
	for _, name := range names {
		restarts := 0
		for m := members[name]; m != nil && m.before != nil; m = m.before {
			restarts++
		}
		if restarts < 3 {
			return false
		}
	}
	return len(names) > 0
}

// mayLack says whether an alarm may only mean that a mutated specification asks for more than its members can give.
func (r *run) mayLack(alarm model.Alarm) bool {
	u, has := r.units.Find(alarm.Unit)
	switch {
	case !r.mutated.Load():
		return false
	case alarm.Name == planner.NoCandidate || alarm.Name == planner.NotActive:
		return has && (!independent(u) || u.Placement != "")
	case alarm.Name == planner.RedundancyLost:
		return has && (len(slices.Concat(u.Tiers...)) <= u.Standbys || u.StandbyOn != nil || competes(u) || u.Placement != "")
	default:
		return alarm.Name == planner.FewSpares
	}
}

// unfinished says what the operator still waits for. It withdraws a wish that has arrived after its withdrawal.
func (r *run) unfinished(at *Member) string {
	if r.operating.Load() > 0 {
		return "an operation has not ended"
	}
	for _, w := range at.core.Control().Wishes() {
		if w.By == operatorName && w.Holds() {
			if w.What.Stands() {
				r.withdraw(w)
			}
			return fmt.Sprintf("the wish %s is %v: %s", w.Subject(), w.State, w.Reason)
		}
	}
	return ""
}

// unspecified compares what is active with the latest version, whatever the leader says.
func (r *run) unspecified(present []*stay) string {
	if !r.operations {
		return ""
	}
	acts := map[model.Instance]bool{}
	for _, s := range present {
		if !s.runs {
			continue
		}
		if u, has := r.units.Find(s.name.Unit); !has || !slices.Contains(u.Run, s.name.App) || s.address != vipOf(r.spec.Applications[s.name.App]) {
			return fmt.Sprintf("%v runs by a former version", s)
		}
		acts[s.name] = acts[s.name] || s.acts()
	}
	for _, u := range r.units.All {
		for _, name := range u.Run {
			i := model.Instance{Unit: u.Name, App: name}
			if !acts[i] && independent(u) && u.Placement == "" && !r.causes.has(cause{completed, "", u.Name.String(), 0, forever}) {
				return i.String() + " is active nowhere"
			}
		}
	}
	return ""
}

// idle says which application does not run in its role where the order wants it.
func (r *run) idle(order store.Order, standby []string, present []*stay) string {
	for _, name := range order.Active.Apps {
		if why := r.notIn(app.Active, order.Unit, name, order.Active.Member.Name, present); why != "" {
			if len(order.Failures) > 0 { // the look may fall into a retry
				why += "; " + order.Failures[0].String()
			}
			return why
		}
	}
	for _, at := range order.Standby {
		for _, name := range standby {
			if why := r.notIn(app.Standby, order.Unit, name, at.Name, present); why != "" {
				return why
			}
		}
	}
	return ""
}

// notIn says why an application is not in a role on a member; "" if it is.
func (r *run) notIn(role app.Role, unit model.Unit, name, member string, present []*stay) string {
	instance := model.Instance{Unit: unit, App: name}.String()
	for _, s := range slices.Backward(present) { // one that was given up may come before
		switch {
		case s.instance != instance || s.member.self.Name != member || s.start.Role != role:
		case !s.runs:
			return fmt.Sprintf("the Start of %v as %s has not returned", s, role)
		case role == app.Standby || s.ctx.Active():
			return ""
		}
	}
	return fmt.Sprintf("%s is not %s on %s", instance, role, member)
}
