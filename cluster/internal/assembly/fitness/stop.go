package fitness

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// A Stop is what is known when somebody asks whether a member may stop.
type Stop struct {
	Member  string
	Status  admin.Status
	Units   *spec.Units
	Now     admin.Outlook // the forecast without a change
	Blocked admin.Outlook // the forecast if the member is blocked
	Records store.View
}

// Losses returns the units and places that the cluster would lose with the member. admin.Status.Without judges the votes.
func (s Stop) Losses() []admin.Loss {
	return slices.Concat(
		unitsLost(s.Now.Alarms, s.Blocked.Alarms), maintainedLost(&s.Records, s.Units, s.Member),
		servicesLost(s.Status, s.Units, s.Member, s.Blocked), placesLost(s.Status, s.Units, s.Member),
	)
}

// maintainedLost are the units that a maintenance keeps on a member, although nothing of them outlives its process. A unit that belongs to
// the member alone ends with every stop.
func maintainedLost(records *store.View, units *spec.Units, member string) (losses []admin.Loss) {
	for _, u := range units.All {
		o := records.Orders[u.Name].Order
		if o == nil || o.Active == nil || o.Maintenance == nil {
			continue
		}
		isPinned := o.Active.Member.Name == member && o.Maintenance.Covers(member)
		if isPinned && o.Maintenance.Unguarded != member && u.Name.Copy != member {
			losses = append(losses, admin.Loss{Of: admin.LossOfUnit, Unit: u.Name.String(), Why: fmt.Sprintf(
				"the only member that may run %v during its maintenance, and its code ends with the process: first run gendac unmaintain", u.Name)})
		}
	}
	return losses
}

// unitsLost are the units that are active somewhere now, and nowhere then.
func unitsLost(now, then []model.Alarm) (losses []admin.Loss) {
	known := map[model.Unit]bool{}
	for _, a := range now {
		known[a.Unit] = known[a.Unit] || a.UnitDown()
	}
	for _, a := range then {
		if a.UnitDown() && !known[a.Unit] {
			known[a.Unit] = true
			losses = append(losses, admin.Loss{Of: admin.LossOfUnit, Unit: a.Unit.String(), Why: fmt.Sprintf("the last member that can run %v: %s", a.Unit, a.Why)})
		}
	}
	return losses
}

// servicesLost are the units with probes that stay on a member although it is blocked: nobody can take them over.
func servicesLost(s admin.Status, units *spec.Units, member string, then admin.Outlook) (losses []admin.Loss) {
	for _, a := range then.Alarms {
		u, known := units.Find(a.Unit)
		if !known || u.Services == nil || a.Name != planner.Held || slices.ContainsFunc(then.Moved, func(m model.Moved) bool { return m.Unit == a.Unit }) {
			continue
		}
		if g, _ := s.Group(a.Unit.String()); g.Active == member {
			losses = append(losses, admin.Loss{Of: admin.LossOfUnit, Unit: g.Name, Why: fmt.Sprintf("the last member that can run %v: %s", a.Unit, a.Why)})
		}
	}
	return losses
}

// placesLost are the units with a place on a member of which too few run elsewhere. Units without standbys have one place, which moves.
func placesLost(s admin.Status, units *spec.Units, member string) (losses []admin.Loss) {
	groups, standing := map[string]*admin.Group{}, map[string]map[string]int{} // standing: how many applications of a unit stand by, by member
	for i := range s.Groups {
		groups[s.Groups[i].Name] = &s.Groups[i]
	}
	for _, i := range s.Instances {
		if i.Role != app.Standby.String() || i.Phase != record.Running.String() {
			continue
		}
		unit := i.Name[:strings.LastIndexByte(i.Name, '/')]
		if standing[unit] == nil {
			standing[unit] = map[string]int{}
		}
		standing[unit][i.Member]++
	}
	for _, u := range units.All {
		g := groups[u.Name.String()]
		if g == nil || u.Standbys == 0 || g.Active != member && !slices.Contains(g.Standby, member) { // nothing of it is there
			continue
		}
		var left []string
		if g.Active != "" && g.Active != member && g.Phase == record.Running.String() {
			left = append(left, g.Active)
		}
		for _, other := range g.Standby {
			if other != member && standing[g.Name][other] >= len(u.Standby) {
				left = append(left, other)
			}
		}
		if floor := max(u.Floor, 1); len(left) < floor {
			losses = append(losses, admin.Loss{Of: admin.LossOfPlace, Unit: g.Name, Why: fmt.Sprintf(
				"a place that %s needs: %d would be left (%s), and its floor is %d", g.Name, len(left), cmp.Or(strings.Join(left, ", "), "none runs"), floor)})
		}
	}
	return losses
}
