package leader

import (
	"cmp"
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/model"
)

const (
	defaultFenceTimeout = time.Minute
	fencePause          = 5 * time.Second // between two runs of a needed fence
)

// fenceNeeded runs the fences for which the end of a lease is no substitute: after a failed stop, and where the group requires it. Each is
// retried for as long as a unit waits for it.
func (l *leader) fenceNeeded(plan *planner.Plan, now time.Time) {
	for f, run := range l.fences {
		switch {
		case !run.needed || l.needs(plan, f):
		case run.over && run.why == "" && !l.isUp(f.Member.Name):
			run.needed, run.live = false, false // it remains a fact until the member is back
		default:
			l.dropFence(f, "no unit waits for it")
		}
	}
	for _, f := range plan.Fences {
		was := l.fences[f]
		if !l.needs(plan, f) || was != nil && (!was.over || was.why == "") {
			continue
		}
		group, _ := l.spec.Spec.Group(f.Group)
		run, pause := &fencing{command: group.Fence, needed: true, live: slices.Contains(plan.Unstopped, f)}, time.Duration(0)
		if was != nil {
			run.why, pause = was.why, fencePause // the alarm stays
		}
		run.until = now.Add(pause + cmp.Or(group.FenceTimeout.Std(), defaultFenceTimeout))
		l.beginFence(f, run, pause)
	}
}

// needs says whether a unit cannot go on without a fence. Of members that are up, only the process whose stop has failed may be hit.
func (l *leader) needs(plan *planner.Plan, f planner.Fence) bool {
	group, _ := l.spec.Spec.Group(f.Group)
	unstopped := slices.Contains(plan.Unstopped, f)
	return len(group.Fence) > 0 && (unstopped || group.FenceRequired && slices.Contains(plan.Fences, f)) &&
		!slices.ContainsFunc(l.facts.Members, func(m planner.MemberFacts) bool {
			return m.State == model.Up && m.Member.Name == f.Member.Name && (!unstopped || m.Member != f.Member)
		})
}
