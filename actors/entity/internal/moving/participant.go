package moving

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/internal/ownership"
	"github.com/gendac/gendac/actors/entity/internal/storeconn"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/gdict"
)

// A Participant is what a move needs of one active unit.
type Participant struct {
	Role    *app.Context
	Dict    *gdict.Dict
	Owner   storage.Owner
	Claims  *ownership.Claims
	Copies  active.Copies
	Store   storage.Store // the group's configured store, whichever place the unit uses; nil if it has none
	Movable bool
	Within  time.Duration // the time for one request to a store

	isMoving atomic.Bool // a mover runs for this unit
}

// isMover reports whether a unit has to carry out a move. Each group's first unit is a candidate, and the active candidate whose group
// sorts first does the work. Two units may briefly both believe that; then each step of one fences the other.
func (u *Participant) isMover(r Record) bool {
	if !r.Moves(u.Owner.Group) || u.Claims.Number() > 1 {
		return false
	}
	for _, group := range r.Groups[:slices.Index(r.Groups, u.Owner.Group)] {
		theirs := u.Claims.Other(group)
		if theirs.HasFirstUnit(u.Dict.View()) {
			return false
		}
	}
	return true
}

// awaitedBy returns a group that keeps the last pass of a move from beginning; none if it may.
func (u *Participant) awaitedBy(view gdict.View, r Record) (group string) {
	for group, theirs := range u.claimsIn(view, r.Source()) {
		serving, paused := theirs.Count(view)
		if !r.IsStill(group, Claims{Serving: serving, Paused: paused}) {
			return group
		}
	}
	return ""
}

// claimsIn yields the claims of each group that uses a place.
func (u *Participant) claimsIn(view gdict.View, place string) iter.Seq2[string, ownership.Group] {
	return func(yield func(string, ownership.Group) bool) {
		for group := range dictstore.GroupsIn(view) {
			theirs := u.Claims.Other(group)
			declared, _ := view.Find(dictstore.PrefixOf(group).Store())
			if string(declared.Value) == place && !yield(group, theirs) {
				return
			}
		}
	}
}

var errImmovable = errors.New("the group cannot move")

// bulkStore returns the store of a unit that may move.
func (u *Participant) bulkStore() (storage.BulkStore, error) {
	store, is := u.Store.(storage.BulkStore)
	switch {
	case u.Store == nil || !u.Movable:
		return nil, fmt.Errorf("%w: on %s, %s needs Config.Store and Config.Movable", errImmovable, u.Role.Member(), u.Owner.Group)
	case !is:
		return nil, fmt.Errorf("%w: the Config.Store of %s is a %T, which does not implement entity.BulkStore", errImmovable, u.Owner.Group, u.Store)
	}
	return store, nil
}

// openForMove opens Config.Store, whichever place the unit uses. It must be the expected place, unless that is empty.
func (u *Participant) openForMove(ctx context.Context, owner storage.Owner, expected string) (place string, err error) {
	if err := storeconn.CheckResumed(u.Copies); err != nil {
		return "", err
	}
	ctx, cancel := context.WithTimeout(ctx, u.Within)
	defer cancel()
	tenant, err := storeconn.TenantOf(ctx, u.Dict, u.Owner.Group)
	if err != nil {
		return "", err
	}
	tenant.Expects = strings.TrimPrefix(expected, storeconn.StorePlace)
	name, err := u.Store.Open(storage.WithTenant(ctx, tenant), owner)
	switch place = storeconn.StorePlace + name; {
	case err != nil:
		return "", err
	case expected != "" && place != expected:
		return "", fmt.Errorf("%w: on %s, %s has %s, and the move has %s", errImmovable, u.Role.Member(), u.Owner.Group, place, expected)
	}
	return place, nil
}

// tryMoveChange ignores a failure, after which the Watcher looks again.
func (u *Participant) tryMoveChange(at Stored, next Record) {
	ctx, cancel := context.WithTimeout(u.Role, u.Within)
	defer cancel()
	_, _ = at.replace(ctx, u.Dict, next)
}
