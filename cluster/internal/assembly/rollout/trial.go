package rollout

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/plumbing/outcome"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// A platform goes on with a rollout when a new process passes its probe. That a process has joined says nothing about its applications, and
// the units may stay on the old processes until the last of them is stopped. So a new revision is put on trial: for each group that members of
// another revision could run, one unit moves to it. If that unit fails, or its calls do, it goes back, and the probe does not pass.

// RevisionLabel is the label whose value differs between the old and the new processes of a rollout.
const RevisionLabel = model.RevisionLabel

// leastHealthy is how long a unit has to run to prove a revision, unless its min_healthy is longer.
const leastHealthy = 3 * time.Second

// A Trial is what a member knows when it judges its revision.
type Trial struct {
	Self      string
	Now       time.Time
	Began     time.Time // when the process has first judged its revision
	Spec      *spec.Spec
	Units     *spec.Units
	Records   store.View
	File      OwnFile
	Calls     map[string]Calls // on this member, for each group of Go code
	Leaders   []Leader
	Signs     []outcome.Sign      // the other members' reports on their calls
	Failing   []Complaint         // the complaints that other members have now
	Immovable map[model.Unit]bool // the units whose move to this member was refused
	Histories map[string]History  // by group, as the previous call of Doubts has returned them
	Deaths    int                 // processes of this revision that were lost on trial

	up      map[string]store.MemberRecord // by name, the members in contact
	reports map[model.Unit][]*record.Report
}

// A Doubt is a group that a revision has yet to prove itself for.
type Doubt struct {
	Group  string
	Move   model.Unit // should move to this member; zero: a unit is being tried, or has failed
	Widens bool       // the unit of Move joins other canaries
	Failed bool       // the group has failed on this revision
	Return model.Unit // should leave this member for one of Havens, if there are any
	Havens []string
	Lead   string // the member that should lead the group, which is a leader behaviour
	Reason string // the text for operators; no code compares it
}

// Doubts returns those of this member's revision. Without any, it has passed. The caller keeps the histories for the next call.
func (t Trial) Doubts() (doubts []Doubt, histories map[string]History) {
	t.up, t.reports = map[string]store.MemberRecord{}, map[model.Unit][]*record.Report{}
	for _, m := range t.Records.Membership.Members {
		if m.State == model.Up {
			t.up[m.Member.Name] = t.Records.Members[m.Member]
		}
	}
	for _, r := range t.Records.Reports {
		t.reports[r.Instance.Unit] = append(t.reports[r.Instance.Unit], r)
	}
	byGroup := map[string][]spec.Unit{}
	for _, u := range t.Units.All {
		byGroup[u.Group] = append(byGroup[u.Group], u)
	}
	histories = map[string]History{}
	for _, g := range t.Spec.Groups {
		s, w := t.survey(byGroup[g.Name]), t.peerSigns(g.Name, byGroup[g.Name])
		if !t.isTried(g.Name, s) {
			histories[g.Name] = t.Histories[g.Name]
			continue
		}
		histories[g.Name] = t.Histories[g.Name].after(t.Now, t.Calls[g.Name], w).serving(t.Now, s.hasUnit)
		if doubt, has := t.doubt(g.Name, s, w, histories[g.Name]); has {
			doubts = append(doubts, doubt)
		}
	}
	for _, l := range t.Leaders {
		key := "leader " + l.Group // no group of units has a space in its name
		doubt, history := t.judgeLeader(l, t.Histories[key])
		histories[key] = history
		if doubt.Reason != "" {
			doubts = append(doubts, doubt)
		}
	}
	return doubts, histories
}

// A survey is what the units of one group show.
type survey struct {
	concerned      bool // this member could take a unit that should run
	protected      bool // a member of another revision could, too
	hasUnit        bool // a member of this revision is the active of a unit
	proven         bool
	failsElsewhere bool   // a unit has failed on another revision
	failure        string // of a unit on this revision
	tried          string // what a unit on this revision has yet to do
	missing        string // an application that this program lacks
	next           model.Unit
	own            spec.Unit // is active on this member; zero: none is
	canaries       canaries
}

func (t Trial) survey(units []spec.Unit) (s survey) {
	s.canaries.shortest = math.MaxInt64
	for _, u := range units {
		s.protected = s.protected || len(t.others(u)) > 0
		o := t.Records.Orders[u.Name].Order
		if o == nil || len(o.Completed) > 0 {
			continue
		}
		failed := slices.IndexFunc(o.Failures, func(f record.Failure) bool { return !f.Lost && t.isOwn(f) })
		s.failsElsewhere = s.failsElsewhere || slices.ContainsFunc(o.Failures, func(f record.Failure) bool { return !f.Lost && !t.isOwn(f) })
		holder := cmp.Or(o.Active, o.Previous)
		s.hasUnit = s.hasUnit || (o.Active != nil && t.shares(o.Active.Member.Name))
		mine := t.canTake(u, holder)
		s.concerned = s.concerned || (mine && (holder != nil || failed >= 0))
		for _, name := range u.Run {
			if !t.up[t.Self].Program.Runs(name, t.Spec.Applications[name].Guarded()) {
				s.missing = name
			}
		}
		if o.Active != nil && o.Active.Member.Name == t.Self {
			ranFor := t.ranFor(u, o.Active)
			s.own = u
			s.canaries.longest, s.canaries.shortest = max(s.canaries.longest, ranFor), min(s.canaries.shortest, ranFor)
		} else if o.Target.Name == t.Self {
			s.canaries.shortest = 0
		}
		switch {
		case o.Active != nil && t.shares(o.Active.Member.Name) && t.proves(u, o.Active):
			s.proven = true
		case failed >= 0:
			s.failure = o.Failures[failed].String()
		case holder != nil && (t.shares(holder.Member.Name) || t.shares(o.Target.Name)):
			s.tried = fmt.Sprintf("%v has yet to work for long enough on this revision", u.Name)
		case mine && o.Active != nil && !s.canaries.couldGrow:
			s.next, s.canaries.couldGrow = u.Name, !t.Immovable[u.Name]
		}
	}
	return s
}

// isTried reports whether the revision has to prove itself for a group.
func (t Trial) isTried(group string, s survey) bool {
	// A rollback, or the repair of a group that fails, must not wait for a trial that only the apply of its file would make possible.
	isUndone := t.File.IsFormer && t.File.Lacks[group] && s.missing != ""
	awaitsApply := t.File.Untried[group] && (t.File.IsFormer || s.failsElsewhere)
	isExempt := isUndone || awaitsApply
	return s.concerned && s.protected && !isExempt
}

// doubt judges one group.
func (t Trial) doubt(group string, s survey, w peerSigns, h History) (d Doubt, has bool) {
	d.Group = group
	calls, isCounted := t.Calls[group]
	calls = h.excuse(calls)
	// A stalled move raises store-failing on all members, and its repair may need a release.
	isHarmless := w.showOutage() && calls.Failed == 0
	switch {
	case h.Blame == Refuted:
		d.Failed, d.Reason = true, group+": "+h.refutedBy.refutation()
		if s.own.Rules != nil {
			d.Return, d.Havens = s.own.Name, t.others(s.own)
		}
	case h.Blame == Excused:
		d.Reason = fmt.Sprintf("the calls to %s have failed on another revision too; the trial goes on a minute after that has ended", group)
	case w.failingTwin != "" && !w.otherFails:
		d.Reason = fmt.Sprintf("the calls to %s fail on %s, which has this revision", group, w.failingTwin)
	case calls.StoreWhy != "" && !isHarmless:
		d.Reason = group + ": " + calls.StoreWhy
	case s.proven && isCounted && t.Now.Sub(t.Began) < hearWithin:
		d.Reason = "it has yet to hear whether the calls to " + group + " fail on other members"
	case (s.proven && calls.Why == "") || t.canariesProve(s, h):
		return Doubt{}, false
	case s.failure != "":
		d.Failed, d.Reason = true, s.failure
	case s.missing != "":
		d.Failed, d.Reason = true, fmt.Sprintf("it lacks the application %s; if that is intended, remove the group %s first", s.missing, group)
	case calls.Why != "":
		d.Reason = group + ": " + calls.Why
	case isCounted && calls.needMore(s.canaries):
		d.Move, d.Widens = s.next, true
		d.Reason = "no call to " + group + " has succeeded on this revision yet"
	case s.tried != "":
		d.Reason = s.tried
	case t.Deaths >= MaxDeaths:
		d.Failed, d.Reason = true, fmt.Sprintf("%d of its processes were lost before they were proven", t.Deaths)
	default:
		d.Move, d.Reason = s.next, "no unit of "+group+" has run on this revision yet"
	}
	return d, true
}

// peerSigns returns what other members show about a group. Outside of a rollout it names no failing twin, because a further process may be
// the cure for an overload.
func (t Trial) peerSigns(group string, units []spec.Unit) (w peerSigns) {
	isRollout := t.isRollout()
	w.otherServes = slices.ContainsFunc(units, func(u spec.Unit) bool {
		o := t.Records.Orders[u.Name].Order
		return o != nil && o.Active != nil && !t.shares(o.Active.Member.Name)
	})
	for _, c := range t.Failing {
		switch member, isUp := t.up[c.Member]; {
		case c.Group != group || !isUp:
		case !t.shares(c.Member):
			w.otherFails = true
		default:
			w.provenTwinFails = w.provenTwinFails || hasPassed(member)
			if isRollout && !c.Blameless {
				w.failingTwin = c.Member
			}
		}
	}
	if _, isCounted := t.Calls[group]; !isCounted {
		return w
	}
	for _, s := range t.Signs {
		isFormer := !t.shares(s.Member) || s.Blameless
		if s.Group == group && !s.IsLeader && hasPassed(t.up[s.Member]) {
			w.former.crashes = w.former.crashes || s.Crashes > 0
			if isFormer {
				w.former.failing = w.former.failing.Plus(s.Failing)
			}
		}
	}
	return w
}

// isRollout reports whether a member of this type and of another revision is in contact. Kubernetes gives each type revisions of its own.
func (t Trial) isRollout() bool {
	for name := range t.up {
		m := t.Spec.Members[name]
		if m.Type == t.Spec.Members[t.Self].Type && m.Labels[RevisionLabel] != "" && !t.shares(name) {
			return true
		}
	}
	return false
}

func hasPassed(m store.MemberRecord) bool { return m.Program != nil && !m.Program.Unproven }

// others returns the candidates of a unit that are in contact and have another revision.
func (t Trial) others(u spec.Unit) []string {
	return slices.DeleteFunc(slices.Concat(u.Tiers...), func(name string) bool {
		_, isUp := t.up[name]
		return !isUp || t.shares(name)
	})
}

// canTake reports whether a unit can be told to move to this member: it follows no other unit, and would not go back to a better tier.
func (t Trial) canTake(u spec.Unit, holder *record.Activation) bool {
	tierOf := func(name string) int {
		return slices.IndexFunc(u.Tiers, func(tier spec.Tier) bool { return slices.Contains(tier, name) })
	}
	own := tierOf(t.Self)
	goesBack := u.Returns && holder != nil && tierOf(holder.Member.Name) < own
	return own >= 0 && !goesBack && u.AtStandby+u.AtSpares == ""
}

// shares reports whether a member has the revision of this one. A pending file is part of a revision, also if the label has not changed.
func (t Trial) shares(name string) bool {
	if theirs := t.up[name].File; t.File.IsPending && theirs != "" && theirs != t.File.Digest {
		return false
	}
	return t.Spec.Members[name].Labels[RevisionLabel] == t.Spec.Members[t.Self].Labels[RevisionLabel]
}

// isOwn reports whether a failure is one of this revision. An earlier process of a name may have had any revision.
func (t Trial) isOwn(f record.Failure) bool {
	latest, isUp := t.up[f.Member.Name]
	return t.shares(f.Member.Name) && (!isUp || latest.Member == f.Member)
}

// canariesProve judges this member's own units of a group of Go code.
func (t Trial) canariesProve(s survey, h History) bool {
	calls, isCounted := t.Calls[s.own.Name.Group]
	calls = h.excuse(calls)
	hasWorked := s.canaries.longest >= doubtFor && calls.Total > calls.Failed
	if (h.Blame == Retried || h.haveCallsFailed) && !hasWorked {
		return false
	}
	return isCounted && s.canaries.longest >= healthyAfter(s.own) && calls.prove(s.canaries)
}

func healthyAfter(u spec.Unit) time.Duration { return max(leastHealthy, u.MinHealthy.Std()) }

// proves reports whether an activation on this revision has worked for long enough.
func (t Trial) proves(u spec.Unit, a *record.Activation) bool {
	_, isCounted := t.Calls[u.Group]
	holder, isUp := t.up[a.Member.Name]
	switch ranFor := t.ranFor(u, a); {
	case !isUp || holder.Member != a.Member || ranFor < healthyAfter(u): // the reports of a dead process stay for a while
		return false
	case !isCounted:
		return true
	case a.Member.Name == t.Self:
		return false // see canariesProve
	default:
		// A process keeps its failing canary during an outage. One that has passed may have had no canary.
		complains := slices.ContainsFunc(t.Failing, func(c Complaint) bool { return c.Member == a.Member.Name && c.Group == u.Group })
		return (hasPassed(holder) && ranFor >= quietFor) || (ranFor >= judgedWithin && !complains)
	}
}

// ranFor returns for how long all applications of an activation have run.
func (t Trial) ranFor(u spec.Unit, a *record.Activation) time.Duration {
	var times []time.Duration
	for _, r := range t.reports[u.Name] {
		if r.Member == a.Member && r.Role == app.Active && r.Phase == record.Running && !r.Since.IsZero() {
			times = append(times, t.Now.Sub(r.Since))
		}
	}
	if len(times) < max(1, len(a.Apps)) {
		return 0
	}
	return t.Histories[u.Group].despiteCrashes(t.Now, slices.Min(times))
}
