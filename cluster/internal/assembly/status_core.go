package assembly

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/leader"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// knowledge is what this member knows of the cluster at one instant. What runs here it knows itself. Everything else is
// what a leader or other members have written, and without a leader it is only the latest that was heard.
type knowledge struct {
	specification *store.Specification
	units         []spec.Unit            // that it is about; none: all
	listed        map[string]spec.Member // whom the specification has
	self          model.Member
	view          genleader.View
	now           time.Time // by the wall clock
	leased        bool
	unadmitted    bool      // the process waits for admission
	asOf          time.Time // everything that was written before is among what follows
	records       store.View
	wishes        []store.Wish
	here          []*record.Report
	problemSince  time.Time                 // of the view
	alarmed       map[model.Alarm]time.Time // since when alarms last, if this member has seen them begin
	changed       map[string]time.Time      // since when members are in their states, likewise

	states map[model.Member]model.MemberState // as the leader sees them
}

func (k knowledge) led() bool { return k.view.Leader.Name != "" }

// A sight is a status that lacks its instances, and what they are made of. To list them costs more than all else.
type sight struct {
	knowledge
	status  admin.Status
	alarms  []admin.Alarm
	reports map[model.Unit][]*record.Report
}

// look shows members as the leader sees them. The leader itself has no need to wait until that is written.
func (k knowledge) look() sight {
	if len(k.view.Members) > 0 {
		k.records.Membership.Members = nil
		for _, s := range k.view.Members {
			k.records.Membership.Members = append(k.records.Membership.Members, record.MemberStatus{Member: model.Member(s.Member), State: leader.StateOf(s.State)})
		}
	}
	k.states = map[model.Member]model.MemberState{}
	for _, m := range k.records.Membership.Members {
		k.states[m.Member] = m.State
	}
	units := k.units
	if len(units) == 0 {
		units = k.specification.Units.All
	}
	s := sight{knowledge: k, alarms: k.alarms(), reports: k.instances()}
	s.status = admin.Status{
		Cluster: k.specification.Spec.Cluster, Member: k.self.Name, Incarnation: k.self.Incarnation,
		Leader: k.view.Leader.Name, Term: k.view.Term, Role: roleOf(k.view.Phase), AsOf: k.asOf.Round(0),
		Spec: k.specification.Digest, Changing: k.view.Changing, Members: k.members(), Alarms: adminserver.Texts(s.alarms), Groups: make([]admin.Group, len(units)),
	}
	for i := range units {
		s.status.Groups[i] = k.unit(&units[i], s.reports[units[i].Name])
	}
	return s
}

// whole is the status with all instances.
func (s sight) whole() admin.Status {
	s.status.Instances = s.list(s.reports)
	return s.status
}

// overview is what is selected of the status. It lists instances only of the units that it lists.
func (s sight) overview(what admin.Selection) (admin.Overview, error) {
	o, err := adminserver.Overlook(s.status, s.alarms, what)
	if err != nil || !o.Listed {
		return o, err
	}
	listed := s.reports
	if !what.All() {
		listed = map[model.Unit][]*record.Report{}
		for _, g := range o.Status.Groups {
			group, number, _ := strings.Cut(g.Name, "/")
			unit := model.Unit{Group: group, Copy: number}
			listed[unit] = s.reports[unit]
		}
	}
	o.Status.Instances = s.list(listed)
	return o, nil
}

// list shows instances in the order of their names, and those of one name in the order of their members.
func (k knowledge) list(reports map[model.Unit][]*record.Report) []admin.Instance {
	all := []admin.Instance{}
	for _, unit := range slices.SortedFunc(maps.Keys(reports), model.Unit.Compare) {
		all = k.listUnit(all, reports[unit])
	}
	return all
}

// listUnit adds the instances of one unit.
func (k knowledge) listUnit(all []admin.Instance, reports []*record.Report) []admin.Instance {
	of := slices.SortedFunc(slices.Values(reports), func(a, b *record.Report) int {
		return cmp.Or(a.Instance.Compare(b.Instance), a.Member.Compare(b.Member))
	})
	for _, r := range of {
		all = append(all, k.instance(r))
	}
	return all
}

// instances has those of this member from its own knowledge, and the others from their reports. It leaves out reports
// of members that are dead, have left, or are not named any more.
func (k knowledge) instances() map[model.Unit][]*record.Report {
	of := make(map[model.Unit][]*record.Report, len(k.records.Orders))
	for _, r := range k.here {
		of[r.Instance.Unit] = append(of[r.Instance.Unit], r)
	}
	for _, r := range k.records.Reports {
		if r.Member != k.self && !k.gone(r.Member) {
			of[r.Instance.Unit] = append(of[r.Instance.Unit], r)
		}
	}
	for _, o := range k.records.Orders {
		for _, f := range o.Failures {
			if f.Instance != (model.Instance{}) && !k.gone(f.Member) {
				of[f.Instance.Unit] = explained(of[f.Instance.Unit], f)
			}
		}
	}
	return of
}

// explained adds why an instance failed lately. Since then it was told to be absent, and that it is says nothing of it.
func explained(reports []*record.Report, f record.Failure) []*record.Report {
	i := slices.IndexFunc(reports, func(r *record.Report) bool { return r.Member == f.Member && r.Instance == f.Instance })
	switch {
	case i < 0:
		return append(reports, &record.Report{Member: f.Member, Instance: f.Instance, Phase: record.Idle, Epoch: f.Epoch, Err: f.Err})
	case reports[i].Phase == record.Idle && reports[i].Err == "":
		r := *reports[i]
		r.Err = f.Err
		reports[i] = &r
	}
	return reports
}

func (k knowledge) gone(member model.Member) bool {
	state, listed := k.states[member]
	return len(k.states) > 0 && (!listed || state == model.Dead || state == model.Left)
}

func (k knowledge) instance(i *record.Report) admin.Instance {
	shown := admin.Instance{
		Name: i.Instance.String(), Member: i.Member.Name, Role: i.Role.String(), Phase: i.Phase.String(),
		Epoch: i.Epoch, Start: i.Start, Err: i.Err, Lag: i.Lag.Milliseconds(),
	}
	if p := i.Probe; p != nil {
		shown.Found = cmp.Or(string(p.Role), "unknown")
		if p.HasPosition {
			shown.Position = strconv.FormatUint(p.Position, 10)
		}
		if p.Role == "" || p.Unpromotable {
			shown.Objection = cmp.Or(p.Reason, "not promotable")
		} else {
			shown.Note = p.Reason
		}
		if p.HasReplayed && p.Replayed < p.Position {
			shown.Replayed = strconv.FormatUint(p.Replayed, 10)
		}
		if p.HasSync {
			shown.Sync = cmp.Or(strings.Join(p.Sync, ","), "-")
		}
	}
	if !k.led() && i.Member != k.self {
		shown.Phase, shown.Last = record.Unreported.String(), shown.Phase
	}
	return shown
}

// names are those of the specification, and of everybody else who votes or has the log.
func (k knowledge) names() []string {
	names := slices.Collect(maps.Keys(k.listed))
	for _, m := range slices.Concat(k.view.Voters, k.view.Learners) {
		names = append(names, m.Name)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// members lists every member once, by name: its latest incarnation as the leader sees it. One that was removed is listed until it has
// neither a process nor a vote.
func (k knowledge) members() []admin.Member {
	latest := map[string]record.MemberStatus{}
	for _, m := range k.records.Membership.Members {
		if m.Member.Incarnation >= latest[m.Member.Name].Member.Incarnation {
			latest[m.Member.Name] = m
		}
	}
	if !k.led() {
		latest[k.self.Name] = record.MemberStatus{Member: k.self, State: model.Up}
	}
	var members []admin.Member
	for _, name := range k.names() {
		known := latest[name]
		if known.State == model.Up && slices.Contains(k.view.Stalled, name) {
			known.State = model.Suspect // the record cannot say so if it cannot be written or applied
		}
		_, listed := k.listed[name]
		m := admin.Member{
			Name: name, Incarnation: known.Member.Incarnation, State: known.State.String(), Witness: k.listed[name].Witness,
			Voter: named(k.view.Voters, name), Learner: named(k.view.Learners, name), Unlisted: !listed, Spec: k.records.Members[known.Member].Digest,
			Type: k.listed[name].Type, Labels: labelsText(k.listed[name].Labels),
		}
		if p := k.records.Members[known.Member].Program; p != nil {
			m.Program = p.Version
		}
		if m.Since = k.changed[name]; m.Since.IsZero() && known.State == model.Up {
			m.Since = genleader.StartedAt(known.Member.Incarnation)
		}
		if m.Unlisted && !m.Voter && (known.State == model.Left || known.State == model.Dead) {
			continue
		}
		if !k.led() && name != k.self.Name {
			if m.State = model.Unknown.String(); known.State != model.Unknown {
				m.Last = known.State.String()
			}
		}
		members = append(members, m)
	}
	return members
}

// named says whether a member of that name is among them, whichever of its processes it is: a vote counts until another
// process has taken it.
func named(members []genleader.Member, name string) bool {
	return slices.ContainsFunc(members, func(m genleader.Member) bool { return m.Name == name })
}

// unit says where a unit is meant to be and how far its active has come. Without a leader that can have changed, unless
// the active is this member and nobody else may be it before its lease has run out.
func (k knowledge) unit(u *spec.Unit, instances []*record.Report) admin.Group {
	g := admin.Group{Name: u.Name.String(), Standby: []string{}, Phase: record.Idle.String()}
	var active *record.Activation
	run := u.Run
	if o, ordered := k.records.Orders[u.Name]; ordered {
		g.Epoch, active = o.Epoch, o.Active
		if run = unended(run, o.Completed); len(run) == 0 {
			g.Phase = record.Completed.String()
		}
		for _, s := range o.Standby {
			g.Standby = append(g.Standby, s.Name)
		}
	}
	if active != nil {
		g.Active = active.Member.Name
		g.Start = app.Start{Kind: active.Kind, From: active.From}.String()
		g.Phase = phaseOf(run, active, instances).String()
		if g.Phase == record.Running.String() {
			g.ActiveSince = activeSince(active, instances)
		}
		switch {
		case k.gone(active.Member): // nobody acts, and who did is history
			g.Active, g.Lost, g.Start, g.Phase = "", active.Member.Name, "", record.Idle.String()
		case k.states[active.Member] == model.Suspect && active.Member != k.self:
			g.Phase = record.Unreported.String() // it may act until its lease has ended
		}
	}
	if !k.led() && (active == nil || active.Member != k.self || !k.leased) {
		g.Phase = record.Unreported.String()
	}
	return g
}

// unended are the applications that have not ended for good.
func unended(run, completed []string) []string {
	return slices.DeleteFunc(slices.Clone(run), func(name string) bool { return slices.Contains(completed, name) })
}

// activeSince is when the last of a unit's instances came to run as active, by the clock of their member.
func activeSince(a *record.Activation, instances []*record.Report) time.Time {
	var last time.Time
	for _, i := range instances {
		if i.Member == a.Member && i.Since.After(last) {
			last = i.Since
		}
	}
	return last
}

// phaseOf is that of the application which has come least far under an activation.
func phaseOf(run []string, a *record.Activation, instances []*record.Report) record.Phase {
	least := record.Running
	for _, application := range run {
		phase := record.Starting // it has yet to hear of the activation
		for _, i := range instances {
			standsBy := i.Phase == record.Running && i.Role == app.Standby
			if i.Instance.App == application && i.Member == a.Member && i.Epoch == a.Epoch && !standsBy {
				phase = i.Phase
			}
		}
		if phase.Progress() < least.Progress() {
			least = phase
		}
	}
	return least
}
