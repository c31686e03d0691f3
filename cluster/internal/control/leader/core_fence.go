package leader

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// FenceFailed is the alarm that the fence of a group has not succeeded, so that the lease counts.
const FenceFailed = model.AlarmFenceFailed

// A fencing is one run of a fence. It is the leader's own memory: another leader runs the fence again, if that is still of use.
type fencing struct {
	run     uint64
	command []string
	until   time.Time
	over    bool
	why     string // it has failed; empty: nothing of the member can act for the group
	needed  bool   // see fenceNeeded
	live    bool   // it also counts against a member that is up
}

// fence begins the fences that would help and have not begun. None is tried twice, before the member is back: then the lease counts.
func (l *leader) fence(wanted []planner.Fence, now time.Time) {
	l.reviewFences(wanted, now)
	for _, f := range wanted {
		group, known := l.spec.Spec.Group(f.Group)
		i := slices.IndexFunc(l.facts.Members, func(m planner.MemberFacts) bool { return m.Member == f.Member })
		if l.fences[f] != nil || !known || len(group.Fence) == 0 || i < 0 || l.isUp(f.Member.Name) {
			continue
		}
		l.beginFence(f, &fencing{command: group.Fence, until: l.facts.Members[i].SafeAt.Add(l.plan.Release(f))}, 0)
	}
}

// reviewFences cancels the commands whose reason is gone. A command that reaches its deadline ends by itself, as a failure.
func (l *leader) reviewFences(wanted []planner.Fence, now time.Time) {
	for f, run := range l.fences {
		switch {
		case run.over, run.needed:
		case l.isUp(f.Member.Name):
			l.dropFence(f, f.Member.Name+" is back")
		case now.Before(run.until) && !slices.Contains(wanted, f):
			l.dropFence(f, "no unit waits for it")
		}
	}
}

// dropChangedFences forgets the commands that the specification no longer has. A success remains a fact.
func (l *leader) dropChangedFences() {
	for f, run := range l.fences {
		succeeded := run.over && run.why == ""
		if group, _ := l.spec.Spec.Group(f.Group); !succeeded && !slices.Equal(group.Fence, run.command) {
			l.dropFence(f, "the specification no longer has this command")
		}
	}
}

// dropFence forgets a run, and kills its command if that still runs.
func (l *leader) dropFence(f planner.Fence, why string) {
	run := l.fences[f]
	delete(l.fences, f)
	if !run.over && !l.shared(run.run) {
		l.do(cancelFence{run: run.run, why: why})
	}
	l.house = true
}

// isUp says whether any incarnation of a member is in contact.
func (l *leader) isUp(name string) bool {
	return slices.ContainsFunc(l.facts.Members, func(m planner.MemberFacts) bool { return m.Member.Name == name && m.State == model.Up })
}

// fencedFor returns the groups for which a member was fenced since it was up last.
func (l *leader) fencedFor(m planner.MemberFacts) (groups []string) {
	for f, run := range l.fences {
		switch {
		case f.Member != m.Member:
		case m.State == model.Up && !run.live:
			l.dropFence(f, m.Member.Name+" is back")
		case run.over && run.why == "":
			groups = append(groups, f.Group)
		}
	}
	slices.Sort(groups)
	return groups
}

// fenceAlarms are for fences that have failed, until the member is back or forgotten.
func (l *leader) fenceAlarms() (alarms []model.Alarm) {
	for _, f := range slices.SortedFunc(maps.Keys(l.fences), func(a, b planner.Fence) int {
		return slices.Compare([]string{a.Group, a.Member.String()}, []string{b.Group, b.Member.String()})
	}) {
		listed := slices.ContainsFunc(l.facts.Members, func(m planner.MemberFacts) bool { return m.Member == f.Member })
		if run := l.fences[f]; run.why != "" && listed {
			then := "so the lease counts"
			if run.needed {
				then = "and is retried"
			}
			alarms = append(alarms, model.Alarm{Name: FenceFailed, Why: fmt.Sprintf("the fence command of %s has not succeeded against %s, %s: %s", f.Group, f.Member.Name, then, record.OneLine(run.why))})
		}
	}
	return alarms
}
