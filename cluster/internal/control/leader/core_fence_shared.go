package leader

import (
	"fmt"
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/planner"
)

// Groups with the same fence command share its run against a member: a power switch that gets twenty requests may fail, or cut the
// machine off again while it boots. Each group keeps its own fencing, with the number of the shared run.
// A command that reads its group is not shared. That shows when its first run ends, and the other groups then get their own.

// beginFence runs a group's fence, unless a run for another group does the same.
func (l *leader) beginFence(f planner.Fence, run *fencing, pause time.Duration) {
	l.fences[f] = run
	if other := l.sharable(f, run); other != nil {
		run.run, run.until, run.over = other.run, other.until, other.over
		if other.over {
			run.why, l.fenceShared = "", true
		}
		return
	}
	l.runs++
	run.run = l.runs
	l.do(fence{Fence: f, run: run.run, term: l.term, command: run.command, pause: pause, until: run.until})
}

// sharable returns a run against the same member that has succeeded, or that is under way and gets at least as much time; nil if there is none.
func (l *leader) sharable(f planner.Fence, wanted *fencing) (found *fencing) {
	if l.groupFences[commandKey(wanted.command)] {
		return nil
	}
	for of, run := range l.fences {
		same := of != f && of.Member == f.Member && slices.Equal(run.command, wanted.command) && (run.live || !wanted.live || !l.isUp(f.Member.Name))
		succeeded := run.over && run.why == ""
		underWay := !run.over && (run.needed || !wanted.needed)
		if same && (succeeded || underWay) && (found == nil || run.run < found.run) {
			found = run
		}
	}
	return found
}

// fenced takes the end of a run. One from before the member was up, or of an earlier term, says nothing.
func (l *leader) fenced(end fenced) {
	for of, run := range l.fences {
		if run.run != end.run {
			continue
		}
		l.house = true
		if end.forGroup {
			l.groupFences[commandKey(run.command)] = true
		}
		if end.forGroup && of != end.fence {
			delete(l.fences, of)
			continue
		}
		run.over, run.why = true, end.why
	}
}

// shared says whether a group waits for the run with this number.
func (l *leader) shared(number uint64) bool {
	for _, run := range l.fences {
		if run.run == number {
			return true
		}
	}
	return false
}

func commandKey(command []string) string { return fmt.Sprintf("%q", command) }
