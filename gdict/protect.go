package gdict

import (
	"fmt"
	"slices"
)

// Protected returns a handle of the same dictionary that cannot change keys that begin with prefix. A write that could change one, in
// either branch of a transaction, fails with a *RefusedError and sends nothing. Reads and watches are not restricted.
//
// Handles made from the result keep the protection. Their Attach and Behaviour panic, since both would bypass it.
func (d *Dict) Protected(prefix string) *Dict {
	return &Dict{dictionary: d.dictionary, guard: d.guard, protected: append(slices.Clip(d.protected), prefix)}
}

func (d *Dict) checkProtected(o op) error {
	for _, prefix := range d.protected {
		if d.now.Load().mayChange(o, prefix) {
			return &RefusedError{Problem: fmt.Sprintf("%v: the keys under %s are reserved", o, quoted(prefix))}
		}
	}
	return nil
}

func (d *Dict) mustBeUnprotected(method string) {
	if len(d.protected) > 0 {
		panic("gdict: " + method + " on a protected handle, whose dictionary has its group already: make one of your own with New")
	}
}

// mayChange says whether an operation could change a key that begins with prefix.
func (s *state) mayChange(o op, prefix string) bool {
	switch o := o.(type) {
	case ownActor:
		return false
	case disown:
		return s.ownsUnder(o.owner, prefix)
	case endLease:
		return s.ownsUnder(leaseOwner(o.id), prefix)
	default:
		return changes(o, prefix)
	}
}

// ownsUnder says whether the end of an owner erases a key that begins with prefix.
func (s *state) ownsUnder(owner Owner, prefix string) bool {
	for _, owner.leased = range []bool{false, true} {
		for range s.owned.keys.scan(owner.id() + prefix) {
			return true
		}
	}
	return false
}
