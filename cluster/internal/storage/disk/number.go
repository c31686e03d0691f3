package disk

import (
	"errors"
	"os"
	"path/filepath"
)

const numberName = "incarnation"

// A Number is the incarnation of the latest process that had a directory. TakenUp says that its group had a leader then: the
// others know the number. One that was not taken up may have been refused, because its clock was wrong.
type Number struct {
	Incarnation uint64 `json:"incarnation"`
	TakenUp     bool   `json:"takenUp"`
	// End tells the next process how this one has ended. The store does not interpret it.
	End string `json:"end,omitempty"`
}

// Number returns what KeepNumber kept last; zero: nothing. Errors: *CorruptError, or the system's.
func (s *Store) Number() (n Number, err error) {
	err = ReadFile(filepath.Join(s.dir, numberName), &n, "remove this file, and the member asks the others for its number")
	if errors.Is(err, os.ErrNotExist) {
		return n, nil
	}
	return n, err
}

// KeepNumber keeps n in place of what was kept before. It returns when n survives a loss of power. After Close it changes
// nothing, and returns os.ErrClosed.
func (s *Store) KeepNumber(n Number) error {
	return s.Hold(func() error { return KeepFile(filepath.Join(s.dir, numberName), n) })
}

// Hold calls f and returns its error. Until f returns no other process gets the directory: Close waits. After Close it calls nothing,
// and returns os.ErrClosed.
func (s *Store) Hold(f func() error) error {
	s.holding.Lock()
	defer s.holding.Unlock()
	if s.closed {
		return os.ErrClosed
	}
	return f()
}

// endHolds lets nobody hold the directory from now on.
func (s *Store) endHolds() {
	s.holding.Lock()
	defer s.holding.Unlock()
	s.closed = true
}
