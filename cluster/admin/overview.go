package admin

import (
	"context"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
	"github.com/gendac/gendac/cluster/model"
)

// A Selection filters the units of an Overview. The zero value counts all units, and lists none.
type Selection struct {
	Group  string // only this group, or one of its units (group/copy)
	Member string // only units that are active on this member or stand by there
	Phase  string // only units in this phase, by its name
	Role   string // active or standby: only units with this role filled; with Member, filled by that member
	Prefix string // only units whose names begin with it
	List   int    // how many units may be listed; if more match, none is
}

// All says that nothing is left out.
func (s Selection) All() bool {
	s.List = 0
	return s == Selection{}
}

// Names says whether a unit may be selected, by its name alone.
func (s Selection) Names(unit string) bool {
	return strings.HasPrefix(unit, s.Prefix) && (s.Group == "" || unit == s.Group || strings.HasPrefix(unit, s.Group+"/"))
}

// An Overview is a status whose size does not depend on how many units there are.
type Overview struct {
	Status  Status  `json:"status"`  // without groups, instances and alarms, unless Listed
	Units   int     `json:"units"`   // how many units are selected
	Listed  bool    `json:"listed"`  // whether Status lists all selected units
	Members []Load  `json:"members"` // selected units by member, in the order of Status
	Phases  []Count `json:"phases"`  // selected units by phase
	Alarms  []Alarm `json:"alarms"`  // the most urgent one first
	// Groups counts the selected units of the first MostGroups groups. It is empty if Listed is true.
	Groups []GroupCount `json:"groups,omitempty"`
}

// MostGroups is how many groups an Overview counts.
const MostGroups = 100

// A GroupCount is how many units a group has, how many of them run, and how many have a standby.
type GroupCount struct {
	Group       string `json:"group"`
	Units       int    `json:"units"`
	Running     int    `json:"running"`
	WithStandby int    `json:"with_standby"`
}

// A Load is how many units a member has.
type Load struct {
	Member  string `json:"member"`
	Active  int    `json:"active"`
	Standby int    `json:"standby"`
}

// A Count is how many units are in a phase.
type Count struct {
	Phase string `json:"phase"`
	Units int    `json:"units"`
}

// The severities of an alarm.
const (
	Critical = model.Critical // something does not run
	Warning  = model.Warning  // the next loss may stop something
	Notice   = model.Notice   // nobody has to act
)

// An Alarm is something that an operator should know, and what to do about it.
type Alarm struct {
	Severity string `json:"severity"`
	Name     string `json:"name,omitempty"`   // one word, such as redundancy-lost
	Unit     string `json:"unit,omitempty"`   // a unit or a group; empty if it is about the whole cluster
	Text     string `json:"text"`             // one line, as in the status
	Remedy   string `json:"remedy,omitempty"` // what to do; empty if the text says it
	Member   string `json:"member,omitempty"` // on which it has arisen, if that is not the member that answers; the first, if several have it
	// Since is when it began. It is absent if that was before the member that answers has seen it.
	Since time.Time `json:"since,omitzero"`
}

// Declared returns the alarm with the severity that model.AlarmKinds declares for its name, and with that remedy unless it has its own.
func (a Alarm) Declared() Alarm {
	kind := model.AlarmKindOf(a.Name)
	a.Severity = kind.Severity
	if a.Remedy == "" {
		a.Remedy = kind.Remedy
	}
	return a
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

func alarmStatusesIn(alarms []*adminv1.AlarmStatus) (in []Alarm) {
	for _, a := range alarms {
		in = append(in, Alarm{Severity: a.GetSeverity(), Unit: a.GetUnit(), Text: a.GetText(), Remedy: a.GetRemedy(), Name: a.GetName(), Since: adminwire.TimeOf(a.GetSince()), Member: a.GetMember()})
	}
	return in
}
