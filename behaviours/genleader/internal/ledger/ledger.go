// Package ledger has what a group's log says beside the broadcasts: the version of the behaviour, the processes whose end is to be
// reported, the types in effect, and digests of the state.
//
// The leader writes each as a ledger entry, of type wire.Note. Releases that know no such entries skip them, so one replaces the behaviour's state only
// where no such release runs.
package ledger

import (
	"slices"

	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// A Process is a genleader.Member.
type Process struct {
	Name        string
	Incarnation uint64
}

// Identities returns processes as a ledger entry has them.
func Identities(processes ...Process) (all []*wire.Identity) {
	for _, p := range processes {
		all = append(all, &wire.Identity{Name: p.Name, Incarnation: p.Incarnation})
	}
	return all
}

// A Ledger is the sum of the ledger entries up to one entry of the log. Its copies do not change with it.
type Ledger struct {
	Latest    uint64    // index of the latest broadcast; zero: not known
	Processes []Process // the processes that the behaviour may know, and whose end it has not been told
	Ending    []Process // the processes whose end a leader has begun to report
	Types     []byte    // see Typed
	sessions  []uint64  // the session of each of Processes
	version   uint32
	highest   uint32
}

// Version is that of the behaviour. It begins at one.
func (l Ledger) Version() int { return int(max(1, l.version)) }

// Highest is the highest version that has been in effect. Only a higher one takes over by itself.
func (l Ledger) Highest() int { return max(l.Version(), int(l.highest)) }

// Session returns a number that changes when a process is reported gone and listed again; zero if it is not listed.
func (l Ledger) Session(p Process) uint64 {
	if i := slices.Index(l.Processes, p); i >= 0 {
		return l.sessions[i]
	}
	return 0
}

// With returns the ledger after one more entry.
func (l Ledger) With(note *wire.Note) Ledger {
	l.version = max(l.version, note.GetVersion())
	if note.GetHighest() > 0 {
		l.version, l.highest = note.GetVersion(), note.GetHighest()
	}
	if types := note.GetTypes(); len(types) > 0 {
		l.Types = types
	}
	for i, who := range note.GetMet() {
		if p := (Process{who.GetName(), who.GetIncarnation()}); !slices.Contains(l.Processes, p) {
			session := uint64(1) // a stored entry may have no sessions
			if i < len(note.GetSessions()) {
				session = note.GetSessions()[i]
			}
			l.Processes, l.sessions = append(slices.Clip(l.Processes), p), append(slices.Clip(l.sessions), session)
		}
	}
	for _, who := range note.GetEnding() {
		if p := (Process{who.GetName(), who.GetIncarnation()}); !slices.Contains(l.Ending, p) {
			l.Ending = append(slices.Clip(l.Ending), p)
		}
	}
	for _, who := range note.GetGone() {
		gone := Process{who.GetName(), who.GetIncarnation()}
		l.Ending = slices.DeleteFunc(slices.Clone(l.Ending), func(p Process) bool { return p == gone })
		if i := slices.Index(l.Processes, gone); i >= 0 {
			l.Processes, l.sessions = slices.Delete(slices.Clone(l.Processes), i, i+1), slices.Delete(slices.Clone(l.sessions), i, i+1)
		}
	}
	return l
}

// Sum returns the whole ledger as one entry, for a snapshot.
func (l Ledger) Sum() *wire.Note {
	return &wire.Note{
		Version: l.version, Latest: l.Latest, Highest: l.highest, Types: l.Types,
		Met: Identities(l.Processes...), Sessions: l.sessions, Ending: Identities(l.Ending...),
	}
}

// AtSnapshot returns the ledger of a snapshot with this sum. If the snapshot has none, version and processes stay.
func (l Ledger) AtSnapshot(sum *wire.Note) Ledger {
	if sum != nil {
		l = Ledger{}.With(sum)
	}
	l.Latest = sum.GetLatest()
	return l
}

// Lasts reports whether a ledger entry says something that a backup needs.
func Lasts(note *wire.Note) bool {
	hasVersion := note.GetVersion() > 1 || note.GetHighest() > 0
	hasProcesses := len(note.GetMet()) > 0 || len(note.GetGone()) > 0
	return hasVersion || hasProcesses || ChangesDigests(note)
}

// ChangesDigests reports whether digests from before a ledger entry cannot be compared with later ones.
func ChangesDigests(note *wire.Note) bool { return len(note.GetTypes()) > 0 || note.GetState() != nil }
