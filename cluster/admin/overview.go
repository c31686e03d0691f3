package admin

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/app"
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

// has says whether a unit is selected.
func (s Selection) has(g Group) bool {
	return s.Names(g.Name) && s.places(g) && (s.Phase == "" || g.Phase == s.Phase)
}

// places says whether a unit has a place where it is wanted.
func (s Selection) places(g Group) bool {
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

// CertificateAlarm is the name of the alarm that a member's certificate ends.
const CertificateAlarm = model.AlarmCertificate

// urgency orders severities. One that is not known is no less urgent than the others.
var urgency = map[string]int{Critical: 1, Warning: 2, Notice: 3}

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

// Overlook summarizes a status and its alarms. The error matches ErrUnknownGroup, ErrUnknownMember or ErrBadRequest if the selection
// names an unknown group, member or phase. Its time grows with the number of units, but the size of its result does not.
func Overlook(s Status, alarms []Alarm, what Selection) (Overview, error) {
	if err := what.check(s); err != nil {
		return Overview{}, err
	}
	o, chosen := Overview{Status: s}, map[string]bool{}
	for _, g := range s.Groups {
		if what.has(g) {
			o.Units++
			if !what.All() {
				group, _, _ := strings.Cut(g.Name, "/") // some alarms are about a group
				chosen[g.Name], chosen[group] = true, true
			}
		}
	}
	o.count(what)
	if !what.All() {
		alarms = slices.DeleteFunc(slices.Clone(alarms), func(a Alarm) bool { return a.Unit != "" && !chosen[a.Unit] })
	}
	o.list(alarms, what, chosen)
	o.Alarms = slices.Clone(alarms)
	slices.SortStableFunc(o.Alarms, func(a, b Alarm) int { return cmp.Compare(urgency[a.Severity], urgency[b.Severity]) })
	return o, nil
}

// count fills Members, Phases and Groups.
func (o *Overview) count(what Selection) {
	o.Members = make([]Load, len(o.Status.Members))
	at, phases := map[string]*Load{}, map[string]int{}
	for i, m := range o.Status.Members {
		o.Members[i].Member = m.Name
		at[m.Name] = &o.Members[i]
	}
	for _, g := range o.Status.Groups {
		if !what.has(g) {
			continue
		}
		phases[g.Phase]++
		if o.Units > what.List {
			o.countInGroup(g)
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
		o.Phases = append(o.Phases, Count{phase, phases[phase]})
	}
}

// countInGroup counts a unit. The units of a group follow each other.
func (o *Overview) countInGroup(unit Group) {
	name, _, _ := strings.Cut(unit.Name, "/")
	if n := len(o.Groups); n == 0 || o.Groups[n-1].Group != name {
		if n == MostGroups {
			return
		}
		o.Groups = append(o.Groups, GroupCount{Group: name})
	}
	c := &o.Groups[len(o.Groups)-1]
	c.Units++
	if unit.Phase == model.Running.String() {
		c.Running++
	}
	if len(unit.Standby) > 0 {
		c.WithStandby++
	}
}

// check refuses a selection of what there is not, because an empty answer would look as if all were well.
func (s Selection) check(status Status) error {
	if s.Group != "" && !slices.ContainsFunc(status.Groups, Selection{Group: s.Group}.has) {
		return fmt.Errorf("%w: %q", ErrUnknownGroup, s.Group)
	}
	if s.Prefix != "" && !slices.ContainsFunc(status.Groups, Selection{Prefix: s.Prefix}.has) {
		return fmt.Errorf("%w: none begins with %q", ErrUnknownGroup, s.Prefix)
	}
	if s.Role != "" && s.Role != app.Active.String() && s.Role != app.Standby.String() {
		return fmt.Errorf("%w: role %q: want active or standby", ErrBadRequest, s.Role)
	}
	if s.Member != "" && !slices.ContainsFunc(status.Members, func(m Member) bool { return m.Name == s.Member }) {
		return fmt.Errorf("%w: %q", ErrUnknownMember, s.Member)
	}
	if phase := model.Unreported; s.Phase != "" && phase.UnmarshalText([]byte(s.Phase)) != nil {
		return fmt.Errorf("%w: phase %q: want idle, starting, running, quiescing, quiesced, stopping, failed, completed or unknown", ErrBadRequest, s.Phase)
	}
	return nil
}

// list leaves in the status what is selected, or nothing of it if that is too much.
func (o *Overview) list(alarms []Alarm, what Selection, chosen map[string]bool) {
	s := &o.Status
	if o.Listed = o.Units <= what.List; !o.Listed {
		s.Groups, s.Instances, s.Alarms = []Group{}, []Instance{}, []string{}
		return
	}
	if what.All() {
		return
	}
	s.Groups = slices.DeleteFunc(slices.Clone(s.Groups), func(g Group) bool { return !what.has(g) })
	s.Instances = slices.DeleteFunc(slices.Clone(s.Instances), func(i Instance) bool {
		at := strings.LastIndexByte(i.Name, '/')
		return at < 0 || !chosen[i.Name[:at]]
	})
	s.Alarms = Texts(alarms)
}

// Texts are the alarms as a Status has them.
func Texts(alarms []Alarm) []string {
	lines := make([]string, len(alarms))
	for i, a := range alarms {
		lines[i] = a.Text
	}
	return lines
}
