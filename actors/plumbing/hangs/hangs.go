// Package hangs is not for users: it tells a member which code of its applications hangs, is slow or is down, for its alarms.
package hangs

import (
	"time"

	"github.com/asynkron/protoactor-go/actor"
)

// A Hang is code that was abandoned and has not ended since, or that is slow or down.
type Hang struct {
	Instance string
	Since    time.Time // when it was abandoned
	Why      string    // which actor blocks, and where
	Epoch    uint64    // the epoch of the role that was abandoned
	HasRun   bool      // the start of that role had succeeded
}

// These functions need the private state of package app, which sets them when it is initialized. Nothing else may assign them, and a
// program that calls them has to link that package.
var (
	// Trees returns the abandoned trees of app.Props in an actor system, the oldest first. A member raises the alarm actor-hung for them.
	Trees func(system *actor.ActorSystem) []Hang

	// SlowActors returns the routers that have been ending for 10 s. One that is in no tree of app.Props has no Instance. A member raises
	// the alarm actor-slow for them.
	SlowActors func(system *actor.ActorSystem) []Hang

	// DownActors returns the persistent actors whose predecessors have had a write in flight for 25 s. One that is in no tree and no entity
	// has no Instance. A member raises the alarm actor-down for them.
	DownActors func(system *actor.ActorSystem) []Hang
)
