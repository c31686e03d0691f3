package adminserver

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
)

// selects says whether a unit is selected.
func selects(s admin.Selection, g admin.Group) bool {
	return s.Names(g.Name) && hasPlace(s, g) && (s.Phase == "" || g.Phase == s.Phase)
}

// hasPlace says whether a unit has a place where it is wanted.
func hasPlace(s admin.Selection, g admin.Group) bool {
	wanted := func(name string) bool { return s.Member == "" || name == s.Member }
	active, standby := g.Active != "" && wanted(g.Active), slices.ContainsFunc(g.Standby, wanted)
	switch s.Role {
	case app.Active.String():
		return active
	case app.Standby.String():
		return standby
	default:
		return s.Member == "" || active || standby
	}
}

// urgency orders severities. One that is not known is no less urgent than the others.
var urgency = map[string]int{admin.Critical: 1, admin.Warning: 2, admin.Notice: 3}

// Overlook summarizes a status and its alarms. The error matches ErrUnknownGroup, ErrUnknownMember or ErrBadRequest if the selection
// names an unknown group, member or phase. Its time grows with the number of units, but the size of its result does not.
func Overlook(s admin.Status, alarms []admin.Alarm, what admin.Selection) (admin.Overview, error) {
	if err := checkSelection(what, s); err != nil {
		return admin.Overview{}, err
	}
	o, chosen := admin.Overview{Status: s}, map[string]bool{}
	for _, g := range s.Groups {
		if selects(what, g) {
			o.Units++
			if !what.All() {
				group, _, _ := strings.Cut(g.Name, "/") // some alarms are about a group
				chosen[g.Name], chosen[group] = true, true
			}
		}
	}
	countUnits(&o, what)
	if !what.All() {
		alarms = slices.DeleteFunc(slices.Clone(alarms), func(a admin.Alarm) bool { return a.Unit != "" && !chosen[a.Unit] })
	}
	listUnits(&o, alarms, what, chosen)
	o.Alarms = slices.Clone(alarms)
	slices.SortStableFunc(o.Alarms, func(a, b admin.Alarm) int { return cmp.Compare(urgency[a.Severity], urgency[b.Severity]) })
	return o, nil
}

// countUnits fills Members, Phases and Groups.
func countUnits(o *admin.Overview, what admin.Selection) {
	o.Members = make([]admin.Load, len(o.Status.Members))
	at, phases := map[string]*admin.Load{}, map[string]int{}
	for i, m := range o.Status.Members {
		o.Members[i].Member = m.Name
		at[m.Name] = &o.Members[i]
	}
	for _, g := range o.Status.Groups {
		if !selects(what, g) {
			continue
		}
		phases[g.Phase]++
		if o.Units > what.List {
			countInGroup(o, g)
		}
		if l, known := at[g.Active]; known {
			l.Active++
		}
		for _, name := range g.Standby {
			if l, known := at[name]; known {
				l.Standby++
			}
		}
	}
	for _, phase := range slices.Sorted(maps.Keys(phases)) {
		o.Phases = append(o.Phases, admin.Count{Phase: phase, Units: phases[phase]})
	}
}

// countInGroup counts a unit. The units of a group follow each other.
func countInGroup(o *admin.Overview, unit admin.Group) {
	name, _, _ := strings.Cut(unit.Name, "/")
	if n := len(o.Groups); n == 0 || o.Groups[n-1].Group != name {
		if n == admin.MostGroups {
			return
		}
		o.Groups = append(o.Groups, admin.GroupCount{Group: name})
	}
	c := &o.Groups[len(o.Groups)-1]
	c.Units++
	if unit.Phase == record.Running.String() {
		c.Running++
	}
	if len(unit.Standby) > 0 {
		c.WithStandby++
	}
}

// checkSelection refuses a selection of what there is not, because an empty answer would look as if all were well.
func checkSelection(s admin.Selection, status admin.Status) error {
	if s.Group != "" && !slices.ContainsFunc(status.Groups, func(g admin.Group) bool { return admin.Selection{Group: s.Group}.Names(g.Name) }) {
		return fmt.Errorf("%w: %q", admin.ErrUnknownGroup, s.Group)
	}
	if s.Prefix != "" && !slices.ContainsFunc(status.Groups, func(g admin.Group) bool { return admin.Selection{Prefix: s.Prefix}.Names(g.Name) }) {
		return fmt.Errorf("%w: none begins with %q", admin.ErrUnknownGroup, s.Prefix)
	}
	if s.Role != "" && s.Role != app.Active.String() && s.Role != app.Standby.String() {
		return fmt.Errorf("%w: role %q: want active or standby", admin.ErrBadRequest, s.Role)
	}
	if s.Member != "" && !slices.ContainsFunc(status.Members, func(m admin.Member) bool { return m.Name == s.Member }) {
		return fmt.Errorf("%w: %q", admin.ErrUnknownMember, s.Member)
	}
	if phase := record.Unreported; s.Phase != "" && phase.UnmarshalText([]byte(s.Phase)) != nil {
		return fmt.Errorf("%w: phase %q: want idle, starting, running, quiescing, quiesced, stopping, failed, completed or unknown", admin.ErrBadRequest, s.Phase)
	}
	return nil
}

// listUnits leaves in the status what is selected, or nothing of it if that is too much.
func listUnits(o *admin.Overview, alarms []admin.Alarm, what admin.Selection, chosen map[string]bool) {
	s := &o.Status
	if o.Listed = o.Units <= what.List; !o.Listed {
		s.Groups, s.Instances, s.Alarms = []admin.Group{}, []admin.Instance{}, []string{}
		return
	}
	if what.All() {
		return
	}
	s.Groups = slices.DeleteFunc(slices.Clone(s.Groups), func(g admin.Group) bool { return !selects(what, g) })
	s.Instances = slices.DeleteFunc(slices.Clone(s.Instances), func(i admin.Instance) bool {
		at := strings.LastIndexByte(i.Name, '/')
		return at < 0 || !chosen[i.Name[:at]]
	})
	s.Alarms = Texts(alarms)
}

// Texts are the alarms as a Status has them.
func Texts(alarms []admin.Alarm) []string {
	lines := make([]string, len(alarms))
	for i, a := range alarms {
		lines[i] = a.Text
	}
	return lines
}

// Overview implements the procedure of that name.
func (a *memberAPI) Overview(_ context.Context, r *adminv1.OverviewRequest) (*adminv1.Overview, error) {
	o, err := a.backend.Overview(admin.Selection{Group: r.GetGroup(), Member: r.GetMember(), Phase: r.GetPhase(), Role: r.GetRole(), Prefix: r.GetPrefix(), List: int(r.GetList())})
	if err != nil {
		return nil, err
	}
	out := &adminv1.Overview{Status: statusOut(o.Status), Units: uint32(o.Units), Listed: o.Listed}
	for _, l := range o.Members {
		out.Members = append(out.Members, &adminv1.MemberLoad{Member: l.Member, Active: uint32(l.Active), Standby: uint32(l.Standby)})
	}
	for _, c := range o.Phases {
		out.Phases = append(out.Phases, &adminv1.PhaseCount{Phase: c.Phase, Units: uint32(c.Units)})
	}
	for _, g := range o.Groups {
		out.Groups = append(out.Groups, &adminv1.GroupCount{Group: g.Group, Units: uint32(g.Units), Running: uint32(g.Running), WithStandby: uint32(g.WithStandby)})
	}
	out.Alarms = alarmStatusesOut(o.Alarms)
	return out, nil
}

func alarmStatusesOut(alarms []admin.Alarm) (out []*adminv1.AlarmStatus) {
	for _, a := range alarms {
		out = append(out, &adminv1.AlarmStatus{Severity: a.Severity, Unit: a.Unit, Text: a.Text, Remedy: a.Remedy, Name: a.Name, Since: adminwire.Moment(a.Since), Member: a.Member})
	}
	return out
}
