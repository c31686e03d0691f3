package memberguard

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strconv"
)

const (
	endedText = "ended\n"
	// keptNotes is how many notes of former processes stay. If several in a row have found no majority, a unit still waits for the oldest.
	keptNotes = 8
)

// A Note is the file in which the end of one process is proven to the member's later processes. It is named after the incarnation.
//
//  1. A note is empty until nothing of its process can act any more. Only the guard or the process itself fills it.
//  2. What a filled note says stays true for ever. So it also holds in a copy of the directory, on another machine, and after a reboot.
//  3. A note that is missing, empty or torn proves nothing. So no write needs to be durable.
//
// The zero Note is that of a member without a directory: it keeps nothing.
type Note string

// NewNote makes the empty note of a process that holds the lock of its data directory. It removes old notes, and those of the same or a
// higher incarnation: this process may yet have to take such a number.
func NewNote(dir string, incarnation uint64) (Note, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", err
	}
	all, err := notesIn(dir)
	if err != nil {
		return "", err
	}
	formers, _ := slices.BinarySearch(all, incarnation)
	for _, stale := range slices.Concat(all[:max(0, formers-keptNotes)], all[formers:]) {
		if err := os.Remove(string(noteOf(dir, stale))); err != nil {
			return "", err
		}
	}
	own := noteOf(dir, incarnation)
	if err := os.WriteFile(string(own), nil, 0o600); err != nil {
		return "", err
	}
	return own, nil
}

func noteOf(dir string, incarnation uint64) Note {
	return Note(filepath.Join(dir, strconv.FormatUint(incarnation, 10)))
}

// notesIn returns the incarnations that have a note, sorted.
func notesIn(dir string) (incarnations []uint64, err error) {
	entries, err := os.ReadDir(dir)
	for _, entry := range entries {
		if incarnation, err := strconv.ParseUint(entry.Name(), 10, 64); err == nil {
			incarnations = append(incarnations, incarnation)
		}
	}
	slices.Sort(incarnations)
	return incarnations, err
}

// MarkEnded fills the note. It creates no file, because somebody may be removing the directory of a member that has just ended.
func (n Note) MarkEnded() error {
	if n == "" {
		return nil
	}
	f, err := os.OpenFile(string(n), os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = f.WriteString(endedText)
	return errors.Join(err, f.Close())
}

// Formers returns, by incarnation, whether each other process with a note in the same directory is proven to have ended.
func (n Note) Formers() map[uint64]bool {
	if n == "" {
		return nil
	}
	dir, hasEnded := filepath.Dir(string(n)), map[uint64]bool{}
	all, _ := notesIn(dir) // a directory that cannot be read proves nothing
	for _, incarnation := range all {
		if other := noteOf(dir, incarnation); other != n {
			text, _ := os.ReadFile(string(other))
			hasEnded[incarnation] = string(text) == endedText
		}
	}
	return hasEnded
}
