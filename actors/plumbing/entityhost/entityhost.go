// Package entityhost is not for users: it has what a member needs of package entity to watch, check, purge and restore its entities.
package entityhost

import (
	"context"
	"errors"
	"iter"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/gdict"
)

// These functions need the private state of package entity, which sets them when it is initialized. Nothing else may assign them, and a
// program that calls them has to link that package.
var (
	// Stats returns the groups that have an active unit or a stuck actor in an actor system, and those whose messages it has found stranded,
	// sorted by name.
	Stats func(system *actor.ActorSystem) []GroupStats

	// Observe sets the observer of the entities in an actor system, until stop. A system has one at a time.
	Observe func(system *actor.ActorSystem, o Observer) (stop func())

	// PreflightOf returns the Preflight of a result of entity.Kind.App. For any other constructor it returns nil, and does not call it.
	PreflightOf func(newApp func() app.App) Preflight

	// Purge erases the state, the replies and the messages of a group that the specification does not have. It returns after a few seconds:
	// call it until it is done. Messages that the group has sent belong to their receivers, and stay. Find is that of entity.In. MayAct
	// reports whether an activation of a unit can still write, as active.Copies does.
	Purge func(ctx context.Context, dict *gdict.Dict, find func(unit string) (*active.Target, error), mayAct func(unit string, epoch uint64) bool, group string) (isDone bool, err error)

	// Restored is for "gendac restore", which gives every entry of a dictionary the revision rev. It yields the entries in a form in which
	// failing and parked messages keep their attempts, and each group asks its Store whether it has moved since.
	// Entries must ascend by key, and are read twice.
	Restored func(entries iter.Seq2[gdict.Entry, error], rev uint64) iter.Seq2[gdict.Entry, error]
)

// ErrPurgeRefused says that a group cannot be purged now. The text says why.
var ErrPurgeRefused = errors.New("entity: the purge is refused")

// A Preflight returns why an application could not serve a group of a cluster: its types do not fit the stored ones, or its Store does
// not open. A member is not ready before each of its preflights has passed once. Without mayOpen, it only compares the types.
type Preflight func(ctx context.Context, dict *gdict.Dict, group string, mayOpen bool) error
