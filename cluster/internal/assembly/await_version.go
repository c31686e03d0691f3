package assembly

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly/usergroups"
	"github.com/gendac/gendac/cluster/internal/control/leader"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/gdict"
)

// AwaitVersion implements node.Control.AwaitVersion.
func (c Control) AwaitVersion(ctx context.Context, version uint64) error {
	if err := c.node.thin.observe(ctx); err != nil {
		return err
	}
	for {
		began := time.Now()
		missing, failed := c.differs(version)
		if missing == "" && c.node.thin != nil {
			missing = surveyedDismissal(ctx, c.node.Specification().Spec, c.node.records.View(model.Unit{}), c.node.Groups)
		}
		if failed {
			return &admin.Unsettled{Version: version, Missing: missing, Failed: true}
		}
		if missing == "" {
			return nil
		}
		if latest := c.node.Specification(); latest.Number > version {
			return fmt.Errorf("%w: %v has come", admin.ErrOtherVersion, latest)
		}
		select {
		case <-time.After(max(lookAgain, 4*time.Since(began))): // a large cluster has other work to do
		case <-ctx.Done():
			return &admin.Unsettled{Version: version, Missing: missing}
		case <-c.node.ended:
			return fmt.Errorf("%w: the member has ended", admin.ErrUncertain)
		}
	}
}

// lookAgain is how long AwaitVersion waits at least between two looks at everything.
const lookAgain = 50 * time.Millisecond

// differs is the first thing that is not as a version says; empty if everything is.
func (c Control) differs(version uint64) (missing string, failed bool) {
	n := c.node
	s := n.Specification()
	if s.Number != version {
		return fmt.Sprintf("%s uses %v", n.cfg.Name, s), false
	}
	records, cluster := n.records.View(), n.group.View()
	if missing = membersDiffer(s, records, cluster.Voters); missing != "" {
		return missing, false
	}
	if missing = pendingDismissal(s.Spec, records, cluster, n.Groups.FollowingViews()); missing != "" {
		return missing, false
	}
	plan := n.foresee(leader.Supposition{})
	reports := reloadable(n.records.View())
	if len(plan.Failed)+len(reports) == 0 || n.Specification().Number != version {
		return unitsDiffer(plan), false
	}
	was, is := definitionsBefore(n.dict, version), definitions(s.Units)
	waits, refusal := reloadsOf(reports, was, is)
	if why := cmp.Or(failedRollout(plan.Failed, was, is), refusal); why != "" {
		return why, true
	}
	return cmp.Or(unitsDiffer(plan), waits), false
}

// failedRollout returns the first failure of a definition that has changed; empty if there is none.
func failedRollout(failures []model.Alarm, was, is map[string]model.Definition) string {
	for _, f := range failures {
		if was[f.Unit.Group] != is[f.Unit.Group] {
			return f.String()
		}
	}
	return ""
}

// definitionsBefore returns those of the version before, by group; none if that is not kept.
func definitionsBefore(dict *gdict.Dict, version uint64) map[string]model.Definition {
	if previous, known, err := store.OpenVersion(dict, version-1); known && err == nil {
		return definitions(previous.Units)
	}
	return nil
}

func definitions(units *spec.Units) map[string]model.Definition {
	byGroup := map[string]model.Definition{}
	for _, u := range units.All {
		byGroup[u.Group] = u.Definition
	}
	return byGroup
}

func membersDiffer(s *store.Specification, records store.View, voters []genleader.Member) string {
	for _, m := range records.Membership.Members {
		if r := records.Members[m.Member]; m.State == model.Up && r.Version < s.Number {
			return fmt.Sprintf("%v still uses version %d", m.Member, r.Version)
		}
	}
	if name := unlistedVoter(s.Spec, voters); name != "" {
		return name + " still votes: it is needed until a majority of the other voters is up"
	}
	return ""
}

// pendingDismissal describes a removed member that has to keep running, because a change of voters or a user's Raft group may need its
// vote. A lost member is not awaited: its removal may be the first step in the repair of that group.
func pendingDismissal(s *spec.Spec, records store.View, cluster genleader.View, groups map[string]genleader.View) string {
	for _, m := range records.Membership.Members {
		name := m.Member.Name
		if _, listed := s.Members[name]; listed || m.State != model.Up {
			continue
		}
		if cluster.Changing {
			return name + " is needed until the voters have changed"
		}
		for _, group := range slices.Sorted(maps.Keys(groups)) {
			if view := groups[group]; view.Changing || named(view.Voters, name) {
				return fmt.Sprintf("%s is needed until the Raft group %q votes without it", name, group)
			}
		}
	}
	return ""
}

// surveyedDismissal is pendingDismissal for a thin member, which has no replica of the groups and has to ask their voters.
func surveyedDismissal(ctx context.Context, s *spec.Spec, records store.View, groups *usergroups.Set) string {
	lingers := func(m record.MemberStatus) bool {
		_, listed := s.Members[m.Member.Name]
		return !listed && m.State == model.Up
	}
	if !slices.ContainsFunc(records.Membership.Members, lingers) {
		return ""
	}
	views := map[string]genleader.View{}
	for _, q := range groups.Survey(ctx) {
		view := genleader.View{Changing: q.Changing}
		for _, name := range q.Voters {
			view.Voters = append(view.Voters, genleader.Member{Name: name})
		}
		if !q.IsChosen {
			views[q.Group] = view
		}
	}
	return pendingDismissal(s, records, genleader.View{}, views)
}

func unitsDiffer(plan planner.Outlook) string {
	if len(plan.Steps) > 0 {
		return plan.Steps[0].String()
	}
	if i := slices.IndexFunc(plan.Alarms, func(a model.Alarm) bool { return a.Name == planner.Outdated }); i >= 0 {
		return plan.Alarms[i].String()
	}
	if len(plan.Pending) > 0 {
		return plan.Pending[0].String() + " has yet to start, or to stop"
	}
	for _, a := range plan.Alarms {
		if a.UnitDown() || a.Name == planner.Held {
			return a.String()
		}
	}
	if len(plan.OnTrial) > 0 {
		return plan.OnTrial[0].String() + " has yet to be healthy for min_healthy"
	}
	return ""
}

// reloadable returns the reports of the running services, on members in contact, that take settings over without a restart.
func reloadable(records store.View) []*record.Report {
	return slices.DeleteFunc(records.Reports, func(r *record.Report) bool {
		inContact := func(m record.MemberStatus) bool { return m.Member == r.Member && m.State == model.Up }
		reloads := r.Probe != nil && r.Probe.Told != "" && r.Phase == record.Running
		return !reloads || !slices.ContainsFunc(records.Membership.Members, inContact)
	})
}

// reloadsOf returns a server that has yet to take over its settings, and one that has refused them; each empty if there is none.
// It looks only at the groups whose definition has changed: an earlier version has failed by what the others refuse.
func reloadsOf(reports []*record.Report, was, is map[string]model.Definition) (waits, refusal string) {
	for _, r := range reports {
		group, where := r.Instance.Unit.Group, r.Instance.String()+" at "+r.Member.Name
		switch {
		case was[group] == is[group]:
		case r.Probe.Told != is[group] || r.Probe.Reload == app.ReloadPending:
			waits = max(waits, where+" has yet to reload its settings")
		case r.Probe.Reload == app.ReloadRefused:
			refusal = max(refusal, where+": "+r.Probe.Reason)
		}
	}
	return waits, refusal
}

// unlistedVoter names a member that still votes although s has removed it; empty if there is none.
func unlistedVoter(s *spec.Spec, voters []genleader.Member) string {
	for _, m := range voters {
		if _, listed := s.Members[m.Name]; !listed {
			return m.Name
		}
	}
	return ""
}

// awaitStored returns the present specification. A new cluster is ready a moment before its leader has stored the first one, so
// awaitStored waits for that, at most for readyTimeout.
func awaitStored(ctx context.Context, present func() *store.Specification) *store.Specification {
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	for present().Number == 0 && ctx.Err() == nil {
		time.Sleep(lookAgain)
	}
	return present()
}
