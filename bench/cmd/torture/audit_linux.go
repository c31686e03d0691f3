package main

import (
	"fmt"
	"slices"
	"time"
)

const (
	// mayLose is how many writes an asynchronous failover may lose: those of max_lag, of the time between two reports, and of a lease during
	// which no report arrives. Each is a second.
	mayLose = int(3 * time.Second / writeEvery)
	// forceLasts is how long after the order a forced promotion may still begin.
	forceLasts = requestWithin + wishLasts
)

type eventKind string

// Servers tell of the first two kinds, and the run notes the others.
const (
	wrote    eventKind = "wrote"
	rewound  eventKind = "rewound"
	restored eventKind = "restored" // the log was emptied, or replaced by an older copy
	forced   eventKind = "forced"
)

// An event is something that has happened to a database at a member.
type event struct {
	Kind             eventKind
	At               time.Duration
	Database, Member string
	Epoch            uint64 `json:",omitempty"`
	History          string `json:",omitempty"`
	Position         int    `json:",omitempty"` // of the write, or the last one that a rewind keeps
	Acknowledged     int    `json:",omitempty"` // all writes up to this position
	// Log is the last position of each history that the copy has before a rewind, or before the first write of an activation.
	Log map[string]int `json:",omitempty"`
}

// holds says whether the Log of an event has a write.
func (e event) holds(write event) bool { return e.Log[write.History] >= write.Position }

// An audit follows the acknowledged writes of one database. It knows what servers and the run have done, and nothing of probes or the
// cluster's records.
type audit struct {
	synchronous bool

	last          event // the latest write of the current writer
	written       int   // by the current writer
	pending, kept []event
	// hidden are acknowledged writes that a restored synchronous active has lost before a report could show them. Standbys must keep them.
	hidden      []event
	restoredAt  map[string]time.Duration
	forcedUntil time.Duration

	writers, acknowledged, lost, lostByForce int
	problems                                 []string
}

// auditOf judges events, which are in the order of time.
func auditOf(events []event, synchronous bool) *audit {
	a := &audit{synchronous: synchronous, restoredAt: map[string]time.Duration{}}
	for _, e := range events {
		switch e.Kind {
		case wrote:
			a.write(e)
		case rewound:
			a.rewind(e)
		case restored:
			a.restoredAt[e.Member] = e.At
		case forced:
			a.forcedUntil = e.At + forceLasts
		}
	}
	if a.acknowledged == 0 {
		a.problems = append(a.problems, "no write was acknowledged")
	}
	return a
}

func (a *audit) find(e event, format string, args ...any) {
	a.problems = append(a.problems, fmt.Sprintf("at %v, %s ", e.At.Round(time.Millisecond), e.Member)+fmt.Sprintf(format, args...))
}

func (a *audit) write(e event) {
	if e.History != a.last.History {
		if e.Log == nil || e.Epoch < a.last.Epoch {
			a.find(e, "writes in epoch %d after %s in epoch %d: two writers", e.Epoch, a.last.Member, a.last.Epoch)
			return
		}
		a.succeed(e)
	}
	a.last = e
	a.written++
	a.pending = append(a.pending, e)
	for len(a.pending) > 0 && a.pending[0].Position <= e.Acknowledged {
		a.kept, a.pending = append(a.kept, a.pending[0]), a.pending[1:]
		a.acknowledged++
	}
}

// underForce says whether a forced promotion may have happened since the latest write.
func (a *audit) underForce() bool { return a.last.At < a.forcedUntil }

// succeed judges the copy of a new writer.
func (a *audit) succeed(e event) {
	missing := slices.DeleteFunc(slices.Clone(a.kept), e.holds)
	switch {
	case a.underForce():
		a.lostByForce += len(missing)
		a.hidden = nil
	case len(missing) == 0:
	case len(missing) > a.allowance(e.Member, missing):
		a.find(e, "is promoted in epoch %d without %d acknowledged writes, from position %d on", e.Epoch, len(missing), missing[0].Position)
	default:
		a.lost += len(missing)
		historyIsKnown := a.written-len(missing)-len(a.pending) > mayLose
		if a.synchronous && e.Member == a.last.Member && historyIsKnown {
			a.hidden = append(a.hidden, missing...)
		}
	}
	a.kept = slices.DeleteFunc(a.kept, func(write event) bool { return !e.holds(write) })
	a.pending, a.written = nil, 0
	a.writers++
}

// allowance is how many writes a member may lack. A synchronous active's own copy passes for the original if it is as new as the last
// report. A restored standby may lack only what that copy has lost too.
func (a *audit) allowance(member string, missing []event) int {
	restoredSince := func(member string) bool { return a.restoredAt[member] > missing[0].At }
	if a.synchronous && (!restoredSince(member) || !restoredSince(a.last.Member)) {
		return 0
	}
	return mayLose
}

func (a *audit) rewind(e event) {
	destroys := slices.ContainsFunc(a.hidden, func(write event) bool { return e.holds(write) && write.Position > e.Position })
	if destroys && !a.underForce() {
		a.find(e, "is rewound to position %d, and had acknowledged writes that the active has lost", e.Position)
	}
}
