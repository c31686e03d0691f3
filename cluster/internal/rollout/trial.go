package rollout

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/cluster/store"
)

// A platform goes on with a rollout when a new process passes its probe. That a process has joined says nothing about its applications, and
// the units may stay on the old processes until the last of them is stopped. So a new revision is put on trial: for each group that members of
// another revision could run, one unit moves to it. If that fails, the unit goes back as after any failed start, and the probe does not pass.

// RevisionLabel is the label whose value differs between the old and the new processes of a rollout.
const RevisionLabel = model.RevisionLabel

// leastHealthy is how long a unit has to run to prove a revision, unless its min_healthy is longer.
const leastHealthy = 3 * time.Second

// A Trial is what a member knows when it judges its revision.
type Trial struct {
	Self    string
	Now     time.Time
	Spec    *spec.Spec
	Units   *spec.Units
	Records store.View
}

// A Doubt is a group that a revision has yet to prove itself for.
type Doubt struct {
	Group  string
	Move   model.Unit // should move to this member; zero: a unit is being tried, or has failed
	Failed bool       // a unit has failed on this revision
	Reason string     // for operators; never compared
}

// Doubts returns those of this member's revision. Without any, it has passed.
func (t Trial) Doubts() (doubts []Doubt) {
	up, reports := map[string]bool{}, map[model.Unit][]*model.Report{}
	for _, m := range t.Records.Membership.Members {
		up[m.Member.Name] = up[m.Member.Name] || m.State == model.Up
	}
	for _, r := range t.Records.Reports {
		reports[r.Instance.Unit] = append(reports[r.Instance.Unit], r)
	}
	byGroup := map[string][]spec.Unit{}
	for _, u := range t.Units.All {
		byGroup[u.Group] = append(byGroup[u.Group], u)
	}
	for _, g := range t.Spec.Groups {
		if doubt, has := t.doubt(byGroup[g.Name], up, reports); has {
			doubts = append(doubts, doubt)
		}
	}
	return doubts
}

// doubt judges the units of one group.
func (t Trial) doubt(units []spec.Unit, up map[string]bool, reports map[model.Unit][]*model.Report) (d Doubt, has bool) {
	var failure, tried string
	concerned, protected := false, false
	for _, u := range units {
		candidates, o := slices.Concat(u.Tiers...), t.Records.Orders[u.Name].Order
		protected = protected || slices.ContainsFunc(candidates, func(name string) bool { return up[name] && !t.shares(name) })
		if o == nil || len(o.Completed) > 0 {
			continue
		}
		failed := slices.IndexFunc(o.Failures, func(f model.Failure) bool { return !f.Lost && t.shares(f.Member.Name) })
		holder := cmp.Or(o.Active, o.Previous)
		mine := t.canTake(u, holder)
		concerned = concerned || (mine && (holder != nil || failed >= 0))
		switch {
		case o.Active != nil && t.shares(o.Active.Member.Name) && t.runsWell(u, o.Active, reports[u.Name]):
			return Doubt{}, false
		case failed >= 0:
			failure = o.Failures[failed].String()
		case holder != nil && (t.shares(holder.Member.Name) || t.shares(o.Target.Name)):
			tried = fmt.Sprintf("%v has yet to run for %v on this revision", u.Name, healthyFor(u))
		case mine && o.Active != nil && d.Move == (model.Unit{}):
			d.Move = u.Name
		}
	}
	if !concerned || !protected {
		return Doubt{}, false
	}
	d.Group, d.Failed, d.Reason = units[0].Group, failure != "", cmp.Or(failure, tried)
	if d.Reason != "" {
		d.Move = model.Unit{}
	}
	d.Reason = cmp.Or(d.Reason, "no unit of "+d.Group+" has run on this revision yet")
	return d, true
}

// canTake reports whether a unit can be told to move to this member: it follows no other unit, and would not go back to a better tier.
func (t Trial) canTake(u spec.Unit, holder *model.Activation) bool {
	tierOf := func(name string) int {
		return slices.IndexFunc(u.Tiers, func(tier spec.Tier) bool { return slices.Contains(tier, name) })
	}
	own := tierOf(t.Self)
	goesBack := u.Returns && holder != nil && tierOf(holder.Member.Name) < own
	return own >= 0 && !goesBack && u.AtStandby+u.AtSpares == ""
}

// shares reports whether a member has the revision of this one.
func (t Trial) shares(name string) bool {
	return t.Spec.Members[name].Labels[RevisionLabel] == t.Spec.Members[t.Self].Labels[RevisionLabel]
}

func healthyFor(u spec.Unit) time.Duration { return max(leastHealthy, u.MinHealthy.Std()) }

// runsWell reports whether all applications of an activation have run for long enough.
func (t Trial) runsWell(u spec.Unit, a *model.Activation, reports []*model.Report) bool {
	well := 0
	for _, r := range reports {
		runs := r.Member == a.Member && r.Role == app.Active && r.Phase == model.Running
		if runs && !r.Since.IsZero() && t.Now.Sub(r.Since) >= healthyFor(u) {
			well++
		}
	}
	return well >= len(a.Apps)
}
