// Package ledger has what a group's log says beside the broadcasts: the version of the behaviour, the processes whose end is to be
// reported, and digests of the state.
//
// The leader writes each as a wire.Note. Releases that know no notes skip them, so a note never changes the behaviour's state.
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

// Identities returns processes as a note has them.
func Identities(processes ...Process) (all []*wire.Identity) {
	for _, p := range processes {
		all = append(all, &wire.Identity{Name: p.Name, Incarnation: p.Incarnation})
	}
	return all
}

// A Ledger is the sum of the notes up to one entry of the log. Its copies do not change with it.
type Ledger struct {
	Latest    uint64    // index of the latest broadcast; zero: not known
	Processes []Process // the processes that the behaviour may know, and whose end it has not been told
	version   uint32
}

// Version is that of the behaviour. It begins at one.
func (l Ledger) Version() int { return int(max(1, l.version)) }

// With returns the ledger after a note.
func (l Ledger) With(note *wire.Note) Ledger {
	l.version = max(l.version, note.GetVersion())
	for _, who := range note.GetMet() {
		if p := (Process{who.GetName(), who.GetIncarnation()}); !slices.Contains(l.Processes, p) {
			l.Processes = append(slices.Clip(l.Processes), p)
		}
	}
	for _, who := range note.GetGone() {
		gone := Process{who.GetName(), who.GetIncarnation()}
		l.Processes = slices.DeleteFunc(slices.Clone(l.Processes), func(p Process) bool { return p == gone })
	}
	return l
}

// Sum returns the whole ledger as one note, for a snapshot.
func (l Ledger) Sum() *wire.Note {
	return &wire.Note{Version: l.version, Met: Identities(l.Processes...), Latest: l.Latest}
}

// AtSnapshot returns the ledger of a snapshot with this sum. If the snapshot has none, version and processes stay.
func (l Ledger) AtSnapshot(sum *wire.Note) Ledger {
	if sum != nil {
		l = Ledger{}.With(sum)
	}
	l.Latest = sum.GetLatest()
	return l
}

// Lasts reports whether a note says something that a backup needs.
func Lasts(note *wire.Note) bool {
	return note.GetVersion() > 1 || len(note.GetMet()) > 0 || len(note.GetGone()) > 0
}

// An Indifferent behaviour says whether it has no use for the ends of processes. The ledger then lists none.
type Indifferent interface{ IgnoresEndsOfProcesses() bool }
