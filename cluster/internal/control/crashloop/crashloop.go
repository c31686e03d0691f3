// Package crashloop finds the members whose processes keep crashing. Between two crashes such a member looks healthy.
//
// The leader compares each membership that it publishes with the one before, and stores the counts in the same record. So a crash is counted
// once, and the count survives the leader's own crash.
package crashloop

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

const (
	loopCrashes  = 3               // so many crashes in a series are a loop
	seriesGap    = 5 * time.Minute // a series ends after this long without a crash
	membersNamed = 10              // the alarm names so many members
)

// An End is how a process has ended, as its successor reads in the data directory.
type End string

// The ends of a process.
const (
	Unknown End = ""        // the member has no data directory, or its release records no end
	Stopped End = "stopped" // the process was told to stop
	Crashed End = "crashed" // the process was killed, or has failed
)

// A Series counts the crashes of one member. A crash is counted when the next process has joined. Until then, a series without crashes
// remembers the former process.
type Series struct {
	Incarnation uint64    `json:"incarnation,string"` // Incarnation is the latest process that has joined
	HasLeft     bool      `json:"left,omitempty"`     // the leader has seen that process stop gracefully
	Crashes     int       `json:"crashes,omitempty"`
	At          time.Time `json:"at"` // At is the time of the latest count, by the leader's clock
}

// Counts are the series by member name.
type Counts map[string]Series

// A Change is the step from one published membership to the next.
type Change struct {
	Before, After []record.MemberStatus
	Leaving       map[model.Member]bool // the processes that have announced a graceful stop
	Joined        map[model.Member]End  // the processes that have described themselves, with the ends of their predecessors
	Leader        model.Member
	Now           time.Time
}

// With returns the counts after a change. A graceful restart ends the member's series.
func (c Counts) With(change Change) Counts {
	now := change.Now.UTC().Truncate(time.Second)
	next, latest, left := c.unexpired(now), latestIncarnations(change.After), change.leavers()
	for name, incarnation := range latestIncarnations(change.Before) {
		if _, isKnown := next[name]; !isKnown && incarnation != latest[name] {
			next[name] = Series{Incarnation: incarnation, At: now}
		}
	}
	for name, s := range next {
		s.HasLeft = s.HasLeft || left[model.Member{Name: name, Incarnation: s.Incarnation}]
		end, hasJoined := change.Joined[model.Member{Name: name, Incarnation: latest[name]}]
		isReplaced := hasJoined && latest[name] > s.Incarnation
		switch {
		case isReplaced && change.isCrash(s, end):
			next[name] = Series{Incarnation: latest[name], Crashes: s.Crashes + 1, At: now}
		case isReplaced, s.Crashes == 0 && latest[name] == s.Incarnation:
			delete(next, name)
		default:
			next[name] = s
		}
	}
	return next
}

// isCrash judges the end of a series' latest process. An unknown end is a crash unless the leader has seen a graceful stop, or may have
// missed one because the servers were shut down too.
func (c Change) isCrash(s Series, end End) bool {
	if end != Unknown {
		return end == Crashed
	}
	wasLeaderStopped := c.Joined[c.Leader] == Stopped && c.Leader.Incarnation > s.Incarnation // incarnations rise with the time of the start
	return !s.HasLeft && !wasLeaderStopped
}

func (c Counts) unexpired(now time.Time) Counts {
	kept := Counts{}
	for name, s := range c {
		if s.At.After(now) { // the former leader's clock was ahead
			s.At = now
		}
		if now.Sub(s.At) < seriesGap {
			kept[name] = s
		}
	}
	return kept
}

func latestIncarnations(members []record.MemberStatus) map[string]uint64 {
	latest := make(map[string]uint64, len(members))
	for _, m := range members {
		if m.Member.Incarnation > latest[m.Member.Name] {
			latest[m.Member.Name] = m.Member.Incarnation
		}
	}
	return latest
}

func (c Change) leavers() map[model.Member]bool {
	left := map[model.Member]bool{}
	for _, m := range slices.Concat(c.Before, c.After) {
		if m.State == model.Left || c.Leaving[m.Member] {
			left[m.Member] = true
		}
	}
	return left
}

// Looping returns the names of the members that are in a crash loop, sorted.
func (c Counts) Looping() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(c)), func(name string) bool { return c[name].Crashes < loopCrashes })
}

// NextEnd returns when the first loop ends unless its member crashes again; zero if there is no loop.
func (c Counts) NextEnd() (first time.Time) {
	for _, s := range c {
		if end := s.At.Add(seriesGap); s.Crashes >= loopCrashes && (first.IsZero() || end.Before(first)) {
			first = end
		}
	}
	return first
}

// Alarms returns at most one alarm, so that many crashing members do not displace the alarms of units.
func (c Counts) Alarms() []model.Alarm {
	looping := c.Looping()
	if len(looping) == 0 {
		return nil
	}
	var texts []string
	for _, name := range looping[:min(len(looping), membersNamed)] {
		texts = append(texts, fmt.Sprintf("%s (%d times)", name, c[name].Crashes))
	}
	if more := len(looping) - len(texts); more > 0 {
		texts = append(texts, fmt.Sprintf("and %d more", more))
	}
	return []model.Alarm{{Name: model.AlarmCrashLoop, Why: "members have crashed and restarted: " + strings.Join(texts, ", ")}}
}
