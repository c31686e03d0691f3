package gdict

import (
	"errors"
	"fmt"
)

// A Guard names a key, and the revision of its last change at which a write is still allowed; zero: while the key does not exist. If
// its error is not nil, the write is not done, and fails with that error. It is asked right before each attempt, from the goroutine that
// writes, and again if the key has changed meanwhile: so it decides by what the key has come to, and returns the new revision or an error.
type Guard func() (key string, rev uint64, err error)

// Guarded returns the same dictionary, whose writes are done only while the guard allows them. The group decides that with the write
// itself: no change of the guard's key comes between the two. So a member that was overtaken, and does not know it yet, changes nothing.
//
// A guard does not change reads and watches. It holds for all methods that write.
func (d *Dict) Guarded(by Guard) *Dict {
	return &Dict{dictionary: d.dictionary, guard: by, protected: d.protected}
}

func (g Guard) now() (*guard, error) {
	key, rev, err := g()
	return &guard{key: []byte(key), rev: rev}, err
}

// A guard is what a Guard said, as data.
type guard struct {
	key []byte
	rev uint64
}

func (g *guard) check(s state) error {
	if g == nil {
		return nil
	}
	if err := s.limits.checkPair(g.key, nil); err != nil {
		return err
	}
	if now, _ := s.tree.find(g.key); now.Rev != g.rev {
		return &GuardError{Key: clipped(string(g.key)), Want: g.rev, Have: now.Rev}
	}
	return nil
}

// ErrGuarded is what every *GuardError wraps.
var ErrGuarded = errors.New("gdict: the key that guards the write has changed")

// A GuardError says that the key of a guard had changed when the write was to be done. Nothing was changed. A Dict asks its guard again
// then, so its callers see a GuardError only from UncertainError.Retry. It wraps ErrGuarded.
type GuardError struct {
	Key        string // at most its first 64 bytes
	Want, Have uint64 // zero: no entry
}

func (e *GuardError) Error() string {
	return fmt.Sprintf("gdict: the write is guarded by key %s, which is at revision %d, not %d", quoted(e.Key), e.Have, e.Want)
}

// Unwrap returns ErrGuarded.
func (e *GuardError) Unwrap() error { return ErrGuarded }
