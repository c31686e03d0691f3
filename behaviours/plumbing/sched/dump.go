package sched

import (
	"runtime"
	"strings"
	"sync"
	"time"
)

// A dump of all stacks stops the world, for a time that grows with the number of goroutines.
const (
	// perGoroutine is that time for an idle goroutine on a quiet machine.
	perGoroutine = 20 * time.Microsecond
	// briefDump is a time that no failover notices.
	briefDump = 20 * time.Millisecond
	// dumpDivisor gives the part of the lease that a longer dump may take.
	dumpDivisor = 32
	// dumpServes is for how long a dump is used again.
	dumpServes = 30 * time.Second

	leastDumpBytes = 1 << 20
	mostDumpBytes  = 64 << 20
)

func dumpTime(goroutines int) time.Duration { return time.Duration(goroutines) * perGoroutine }

// isBearable reports whether a lease leaves room for a dump that takes some time.
func isBearable(takes, lease time.Duration) bool { return takes <= max(briefDump, lease/dumpDivisor) }

// mayDump reports whether a member can afford a dump that is not brief. That needs a calm process, and a pause since the former.
func mayDump(takes, delay, lease time.Duration, isDue bool) bool {
	return isBearable(takes, lease) && delay <= lease/holdDivisor && isDue
}

// dumps has the latest dump of a gate.
type dumps struct {
	mu      sync.Mutex
	text    string // empty once it serves no more
	takenAt time.Time
	nextAt  time.Time
	expiry  *time.Timer
}

// IsDumpBrief reports whether StackWith would return at once. A gate that protects no lease takes any dump for brief.
func (g *Gate) IsDumpBrief() bool {
	return g.leaseTime() == 0 || dumpTime(runtime.NumGoroutine()) <= briefDump
}

// StackWith returns the stack of a goroutine that has had one of some frames since a time. One dump serves all who ask about earlier times.
// The stack is empty if there is no such goroutine, or if a new dump could endanger the lease.
func (g *Gate) StackWith(since time.Time, frames ...string) string {
	d := &g.dumps
	d.mu.Lock()
	defer d.mu.Unlock()
	if stack := findStack(d.text, frames); stack != "" && d.takenAt.After(since) {
		return stack
	}
	isBrief, goroutines, began := g.IsDumpBrief(), runtime.NumGoroutine(), time.Now()
	if !isBrief && !mayDump(dumpTime(goroutines), g.Delay(), g.leaseTime(), !began.Before(d.nextAt)) {
		return ""
	}
	d.text, d.takenAt = dump(goroutines, isBrief), began
	d.nextAt = began.Add(restPerLook * max(time.Since(began), dumpTime(goroutines)))
	if d.expiry == nil {
		d.expiry = time.AfterFunc(dumpServes, d.forget)
	}
	d.expiry.Reset(dumpServes)
	return findStack(d.text, frames)
}

func (d *dumps) forget() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.text = ""
}

// dump returns all stacks. Each try stops the world, so only a brief dump is repeated if it does not fit.
func dump(goroutines int, isBrief bool) string {
	for size := min(leastDumpBytes+goroutines*bytesPerStack/2, mostDumpBytes); ; size *= 4 {
		text := make([]byte, size)
		if n := runtime.Stack(text, true); n < size || size >= mostDumpBytes || !isBrief {
			return string(text[:n])
		}
	}
}

func findStack(text string, frames []string) string {
	for stack := range strings.SplitSeq(text, "\n\n") {
		for _, frame := range frames {
			if strings.Contains(stack, frame) {
				return strings.Clone(stack)
			}
		}
	}
	return ""
}
