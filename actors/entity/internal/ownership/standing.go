package ownership

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/gendac/gendac/actors/entity/internal/dictstore"
)

// ErrMoving says that a key is, or is about to be, another unit's.
var ErrMoving = errors.New("entity: the key belongs to another unit")

var (
	errNoClaim = errors.New("entity: the unit is still starting")
	errPaused  = errors.New("entity: calls wait while groups move to another store")
)

// A standing says how far a unit is with its claim.
type standing struct {
	claimed  int   // the number of copies in the stored claim; 0: the unit has no keys
	wanted   int   // the number of copies in the claim that is about to be stored
	waiting  error // why the wanted claim is not stored yet
	isPaused bool  // the unit has given up its keys for a move, and has not taken them again
}

func (c *Claims) now() standing {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.standing
}

// Want makes Admit refuse the keys that are not the unit's among so many copies. It returns false if that claim is taken already.
func (c *Claims) Want(copies int, isPause bool) (isNew bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	s := &c.standing
	if copies == s.claimed && s.waiting == nil {
		return false
	}
	s.wanted = copies
	s.waiting = errNoClaim
	s.isPaused = s.isPaused || isPause
	return true
}

// Delay records why the wanted claim could not be stored. Admit tells callers that reason.
func (c *Claims) Delay(why error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.standing.waiting = why
}

// Take makes Admit accept the keys of the wanted claim, which is stored.
func (c *Claims) Take() {
	c.mu.Lock()
	defer c.mu.Unlock()
	s := &c.standing
	s.claimed = s.wanted
	s.waiting = nil
	s.isPaused = s.isPaused && s.claimed == 0
}

// HasKeys reports whether the unit has taken a claim, other than that of a pause.
func (c *Claims) HasKeys() bool { return c.now().claimed != 0 }

// IsPaused reports whether the unit has given up its keys for a move, and has not taken them again.
func (c *Claims) IsPaused() bool { return c.now().isPaused }

// Covers reports whether the claim that the unit has taken covers a key.
func (c *Claims) Covers(key string) bool { return CopyOf(key, c.now().claimed) == c.number }

// Admit returns why the unit may not start an actor for a key now; nil if it may. StoreFailure is why its store is not open, or nil.
// The refusal is final if a caller gains nothing by waiting for the key to settle.
func (c *Claims) Admit(key string, storeFailure error) (isFinal bool, refusal error) {
	s, h := c.now(), dictstore.Hash(key)
	switch {
	case s.isPaused:
		return false, cmp.Or(storeFailure, errPaused)
	case s.claimed == 0 && storeFailure != nil:
		return true, storeFailure
	case CopyOfHash(h, s.wanted) != c.number && s.wanted != 0:
		return false, ErrMoving
	case s.wanted != s.claimed && CopyOfHash(h, s.claimed) != c.number, s.wanted == 0:
		return false, cmp.Or(s.waiting, ErrMoving)
	}
	if rival, is := c.rival(h, s.claimed); is {
		return false, fmt.Errorf("entity: %s has not released the key yet", rival)
	}
	if holder, is := c.holder(key); is { // after the claims, because a hold is stored before the claim that it outlasts
		return false, fmt.Errorf("entity: the key's actor in %s is still in a callback", holder)
	}
	return false, nil
}
