package planner

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/pacing"
	"github.com/gendac/gendac/cluster/internal/control/planner/internal/selection"
	"github.com/gendac/gendac/cluster/internal/control/promotion"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// A position says something only within one history. So the order of a unit with probes keeps whose data is of the history of its latest
// active, and how far that had come: see record.Service. Positions themselves are in the reports, and are copied only when the active ends.

// copies gathers what the probes of one unit say for package promotion, and asks it. It only reads.
type copies struct {
	progress
	asked  *pacing.Asked
	choice *selection.Unit
}

// service is what the order remembers. Change it by keepService alone, and never its lists in place.
func (cs *copies) service() record.Service {
	if cs.by.Service == nil {
		return record.Service{}
	}
	return *cs.by.Service
}

// keepService takes a step, if anything has changed.
func (t *turn) keepService(s record.Service, what, why string) {
	if t.setService(s) {
		t.step(what, why)
	}
}

func (t *turn) setService(s record.Service) (changed bool) {
	s.Followers, s.Strays, s.Unseen = orNil(s.Followers), orNil(s.Strays), orNil(s.Unseen)
	if len(s.Marks) == 0 {
		s.Marks = nil
	}
	if reflect.DeepEqual(s, t.service()) {
		return false
	}
	if t.order.Service = &s; reflect.DeepEqual(s, record.Service{}) {
		t.order.Service = nil
	}
	return true
}

func orNil[T any](list []T) []T {
	if len(list) == 0 {
		return nil
	}
	return list
}

// probed are the applications of the unit that have a probe.
func (cs *copies) probed() []string {
	if cs.of.rules.Services == nil {
		return nil
	}
	return cs.works(cs.of.rules.Services.Probed)
}

// probe returns the latest of an application at a member. Without one its role is not known.
func (u *unit) probe(member model.Member, application string) *record.Probe {
	for i := range u.reports {
		if r := &u.reports[i]; r.Probe != nil && r.Member == member && r.Instance.App == application {
			return r.Probe
		}
	}
	return &unprobed
}

var unprobed = record.Probe{Stale: true, Reason: "no probe has answered yet"}

// onlyProbes says whether a report is of a candidate that has no instance.
func onlyProbes(r *record.Report) bool {
	return r.Probe != nil && r.Phase == record.Idle && r.Epoch == 0 && r.Err == ""
}

// mark is what a successor must have of an application by now.
func (cs *copies) mark(application string) record.Mark {
	m, last := cs.service().Marks[application], cs.last()
	if last == nil {
		return m
	}
	return promotion.Advance(m, cs.activeOf(last, application))
}

func (cs *copies) activeOf(a *record.Activation, application string) promotion.Active {
	r, answered := cs.of.report(a.Member, application, a.Epoch)
	quiesced := answered && r.Phase == record.Quiesced && r.Err == ""
	return promotion.Active{Member: a.Member.Name, Epoch: a.Epoch, Probe: cs.of.probe(a.Member, application), Quiesced: quiesced}
}

// replicates says whether a member needs data of the active to take an application over.
func (cs *copies) replicates(application string) bool {
	m := cs.service().Marks[application]
	return m.HasPosition || m.HasSync || (cs.of.rules.Standbys > 0 && slices.Contains(cs.of.rules.Services.Roles, application))
}

// shares says whether the data of a member is of the history of the latest active.
func (cs *copies) shares(name string) bool {
	s := cs.service()
	return promotion.Record{Holder: s.Holder, Followers: s.Followers, Replicated: slices.ContainsFunc(cs.probed(), cs.replicates)}.Shares(name)
}

// reviewService notes what the probes have found.
func (t *turn) reviewService() {
	if t.rules.Services == nil {
		if !t.removed && t.order.Service != nil {
			t.keepService(record.Service{}, "forget its positions", "no application has a probe or roles")
		}
		return
	}
	t.noteStrays()
	confirmed := t.noteMarks()
	t.noteCrash()
	if t.settled() && confirmed {
		s, a := t.service(), t.order.Active
		s.Runs, s.Holder = a.Epoch, a.Member.Name
		t.keepService(s, "have standbys follow "+a.Member.String(), "it runs")
	}
	if last := t.last(); last != nil && last.Epoch == t.service().Runs { // a standby may say that it has joined only after the active is lost
		t.noteFollowers()
	}
}

// noteMarks stores what a successor must have. It says whether the active has shown the unit's data, as far as that has a name.
func (t *turn) noteMarks() (confirmed bool) {
	s, marks, a := t.service(), map[string]record.Mark{}, t.order.Active
	var texts []string
	confirmed = true
	for _, name := range t.probed() {
		m, observed := s.Marks[name], false
		if !t.settled() {
			m = promotion.Lapse(t.mark(name), t.unwatchedFollowers(name))
		}
		if a != nil {
			if r, ok := t.report(a.Member, name, a.Epoch); ok && r.Phase == record.Running && r.Role == app.Active {
				m, observed = promotion.Observe(m, t.activeOf(a, name))
			}
		}
		if named := m.Database != "" || m.History != ""; named && !observed {
			confirmed = false
		}
		if m.HasData() || m.SyncNumber > 0 {
			marks[name], texts = m, append(texts, describeMark(name, m))
		}
	}
	s.Marks = marks
	t.keepService(s, "remember "+cmp.Or(strings.Join(texts, "; "), "no position"), "a successor must have that")
	return confirmed
}

// unwatchedFollowers returns the probes of the followers while the last active may write without its member; nil at other times.
func (cs *copies) unwatchedFollowers(application string) map[string]*record.Probe {
	if last := cs.last(); last == nil || cs.unguarded() == "" || !cs.who.gone(last.Member) {
		return nil
	}
	probes := map[string]*record.Probe{}
	for _, name := range cs.service().Followers {
		probes[name] = cs.of.probe(cs.who.up(name), application)
	}
	return probes
}

// noteFollowers adds the members whose services have joined the latest active that has run.
func (t *turn) noteFollowers() {
	if !slices.ContainsFunc(t.probed(), t.replicates) {
		return
	}
	s := t.service()
	s.Followers = slices.DeleteFunc(slices.Clone(s.Followers), func(name string) bool { return !t.isMember(name) })
	t.keepService(s, "forget a follower", "it is no longer a member")
	for _, member := range t.probing() {
		lags := func(name string) bool {
			p := t.probe(member, name)
			return t.replicates(name) && (p.Stale || p.Role != app.FoundStandby || p.Unpromotable || p.Follows != s.Runs)
		}
		if !t.shares(member.Name) && !slices.ContainsFunc(t.probed(), lags) {
			s.Followers = slices.Sorted(slices.Values(append(slices.Clone(s.Followers), member.Name)))
			s.Unseen = slices.DeleteFunc(slices.Clone(s.Unseen), func(name string) bool { return name == member.Name })
			t.keepService(s, "count on the data of "+member.String(), "it follows "+s.Holder)
		}
	}
}

// probing are the members in contact that have reported a probe, in their order.
func (cs *copies) probing() (members []model.Member) {
	for i := range cs.of.reports {
		if r := &cs.of.reports[i]; r.Probe != nil && cs.who.up(r.Member.Name) == r.Member {
			members = append(members, r.Member)
		}
	}
	slices.SortFunc(members, model.Member.Compare)
	return slices.Compact(members)
}

// strayAt returns the application whose service is active at a member that has no activation for it; empty if there is none.
func (cs *copies) strayAt(member model.Member) string {
	if cs.unguarded() == member.Name {
		return ""
	}
	for _, name := range cs.probed() {
		if p := cs.of.probe(member, name); p.Stale || p.Role != app.FoundActive {
			continue
		}
		r, reported := cs.of.report(member, name, 0)
		acts := reported && r.Role == app.Active && !r.Phase.Over()
		if a := cs.by.Active; a != nil && a.Member == member && (r.Epoch < a.Epoch || !r.Phase.Over()) {
			acts = true
		}
		if !acts {
			return name
		}
	}
	return ""
}

// noteStrays has services demoted that are active in the wrong place. What they have written is of no history but their own.
func (t *turn) noteStrays() {
	s := t.service()
	s.Strays = slices.DeleteFunc(t.probing(), func(member model.Member) bool { return t.strayAt(member) == "" })
	if len(s.Strays) == 0 {
		t.keepService(s, "demote nobody", "no service is active in the wrong place")
		return
	}
	s.Followers = slices.DeleteFunc(slices.Clone(s.Followers), func(name string) bool { return slices.Contains(s.Strays, t.up(name)) })
	t.keepService(s, "demote "+strings.Trim(fmt.Sprint(s.Strays), "[]"), "its probe says active, and it has no activation")
}

// noteSuccession begins the history of an activation. Who is ahead of its member, or may be, has to follow it before it counts again.
func (t *turn) noteSuccession(next, last *record.Activation) {
	if len(t.probed()) == 0 {
		return
	}
	s, member := t.service(), next.Member
	crash := s.Restart
	how := promotion.Succession{Forced: t.wasForced(member)}
	moves := s.Holder != member.Name
	how.Restarts = crash.Member == member && (crash.Ran || crash.Again) && !crash.Planned && !how.Forced
	marks := maps.Clone(s.Marks)
	for name, m := range marks {
		marks[name] = promotion.Succeed(m, t.probe(member, name), how)
	}
	if moves {
		s.Followers = t.followersOf(member, last)
	}
	s.Unseen, s.Restored = t.unseenAt(member), false
	if how.Forced { // the operator gives up every history that the member lacks
		s.Forced, s.Unseen = next.Epoch, nil
		s.Followers = slices.DeleteFunc(slices.Clone(s.Followers), func(name string) bool { return !t.isPartOf(t.up(name), member) })
	}
	if how.Restarts {
		next.Kind, next.From = app.Restart, ""
	} else if last == nil && moves && crash.Epoch != 0 {
		next.Kind, next.From = app.Takeover, crash.Member.Name
	}
	if last == nil && crash.Epoch != 0 {
		next.Why = record.OneLine(crash.App + " has ended on " + crash.Member.Name + ": " + crash.Err)
	}
	s.Holder, s.Marks, s.Survey.For, s.Restart = member.Name, marks, "", record.Crash{}
	t.setService(s)
}

// followersOf returns the members that are known to have nothing that the next active lacks.
func (cs *copies) followersOf(next model.Member, last *record.Activation) (names []string) {
	if cs.service().Holder == "" || !cs.shares(next.Name) {
		return nil
	}
	for _, other := range cs.probing() {
		mayAct := last != nil && other == last.Member && !cs.ended(last)
		if other != next && !mayAct && cs.shares(other.Name) && cs.isPartOf(other, next) {
			names = append(names, other.Name)
		}
	}
	return names
}

// isPartOf says whether one member is known to have nothing that another lacks.
func (cs *copies) isPartOf(member, of model.Member) bool {
	return slices.ContainsFunc(cs.probed(), cs.replicates) && cs.answered(member) && !slices.ContainsFunc(cs.probed(), func(name string) bool {
		p := cs.of.probe(member, name)
		if !cs.replicates(name) {
			return false
		}
		if !cs.mark(name).HasPosition { // then only a switchover says so
			return !cs.by.Quiesce || !promotion.Final(p)
		}
		return !promotion.Final(p) || !promotion.Includes(cs.of.probe(of, name), p)
	})
}
