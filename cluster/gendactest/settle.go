package gendactest

import (
	"fmt"
	"maps"
	"slices"
	"testing/synctest"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/store"
)

const (
	missEvery = 250 * time.Millisecond // how often a look is taken at what is missing
	calmLooks = 5                      // after which nothing is missing for good
)

// settle waits until nothing is missing and nothing changes that, and returns whether that has come.
func (r *run) settle(when string) bool {
	synctest.Wait() // what is found missing or there stays so while it is looked at
	missing, calm := "", 0
	for deadline := r.now() + r.patience; calm < calmLooks && !r.judge.failed(); {
		r.supervise()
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
	r.judge.note("all is well")
	return true
}

// missing says what keeps the cluster from its specified state; "" if nothing does.
func (r *run) missing() string {
	leader := r.leader()
	if leader == nil {
		return "no member leads"
	}
	for _, name := range slices.Sorted(maps.Keys(r.members)) {
		if m := r.members[name]; !m.well() || m.view().Leader != leader.core.Self() {
			return name + " is not in contact with the leader"
		}
	}
	view := leader.core.Records().View()
	if len(view.Membership.Members) < len(r.members) {
		return "the leader does not know all members"
	}
	present := r.judge.present()
	for _, u := range r.units.All {
		order := view.Orders[u.Name]
		if order.Order == nil || order.Active == nil || len(order.Completed) > 0 {
			continue // if somebody should be active, there is an alarm
		}
		if why := r.idle(order, u.Standby, present); why != "" {
			return why
		}
	}
	for _, alarm := range view.Membership.Alarms {
		return "there is the alarm " + alarm.String()
	}
	return ""
}

// idle says which application does not run in its role where the order wants it.
func (r *run) idle(order store.Order, standby []string, present []*stay) string {
	for _, name := range order.Active.Apps {
		if why := r.notIn(app.Active, order.Unit, name, order.Active.Member.Name, present); why != "" {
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
