package admin

import (
	"context"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
)

// Overview implements the procedure of that name.
func (a *memberAPI) Overview(_ context.Context, r *adminv1.OverviewRequest) (*adminv1.Overview, error) {
	o, err := a.backend.Overview(Selection{Group: r.GetGroup(), Member: r.GetMember(), Phase: r.GetPhase(), Role: r.GetRole(), Prefix: r.GetPrefix(), List: int(r.GetList())})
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

// Overview returns a summary of the member's status. The error matches ErrUnknownGroup, ErrUnknownMember or ErrBadRequest for a
// selection with an unknown name; otherwise it fails as Status does. The lists of the answer are never nil, except Groups.
func (c Client) Overview(ctx context.Context, what Selection) (Overview, error) {
	r, err := question(ctx, c, adminv1.NewMemberClient(c.rpc()).Overview, &adminv1.OverviewRequest{
		Group: what.Group, Member: what.Member, Phase: what.Phase, Role: what.Role, Prefix: what.Prefix, List: uint32(max(0, what.List)),
	})
	o := Overview{
		Status: statusIn(r.GetStatus()), Units: int(r.GetUnits()), Listed: r.GetListed(),
		Members: []Load{}, Phases: []Count{}, Alarms: []Alarm{},
	}
	for _, l := range r.GetMembers() {
		o.Members = append(o.Members, Load{Member: l.GetMember(), Active: int(l.GetActive()), Standby: int(l.GetStandby())})
	}
	for _, c := range r.GetPhases() {
		o.Phases = append(o.Phases, Count{Phase: c.GetPhase(), Units: int(c.GetUnits())})
	}
	for _, g := range r.GetGroups() {
		o.Groups = append(o.Groups, GroupCount{Group: g.GetGroup(), Units: int(g.GetUnits()), Running: int(g.GetRunning()), WithStandby: int(g.GetWithStandby())})
	}
	o.Alarms = append(o.Alarms, alarmStatusesIn(r.GetAlarms())...)
	return o, err
}

func alarmStatusesOut(alarms []Alarm) (out []*adminv1.AlarmStatus) {
	for _, a := range alarms {
		out = append(out, &adminv1.AlarmStatus{Severity: a.Severity, Unit: a.Unit, Text: a.Text, Remedy: a.Remedy, Name: a.Name, Since: moment(a.Since), Member: a.Member})
	}
	return out
}

func alarmStatusesIn(alarms []*adminv1.AlarmStatus) (in []Alarm) {
	for _, a := range alarms {
		in = append(in, Alarm{Severity: a.GetSeverity(), Unit: a.GetUnit(), Text: a.GetText(), Remedy: a.GetRemedy(), Name: a.GetName(), Since: timeOf(a.GetSince()), Member: a.GetMember()})
	}
	return in
}
