package program

import (
	"fmt"
	"slices"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
)

// A Group is a pair or a pool for Program.Groups. Its one application has the name of the group.
type Group struct {
	name   string
	newApp func() app.App
	layout layout
}

// Runnable is what a Group runs: any actor or actor tree, as by app.Props, or the constructor of an application.
type Runnable interface {
	*actor.Props | func() app.App
}

// Pair declares one active and one standby, on different members. An actor runs only on the active member. Pair panics if run is nil.
func Pair[R Runnable](name string, run R) Group {
	return Group{name: name, newApp: constructorOf(name, run), layout: layout{form: pairForm}}
}

// Pool declares the units NAME/1 to NAME/active, each on a member of its own, and a number of spare members that replace a lost one. With
// one active, the unit is NAME. Pool panics if run is nil, if active is below one, or if spare is negative.
func Pool[R Runnable](name string, active, spare int, run R) Group {
	if active < 1 || spare < 0 {
		panic(fmt.Sprintf("program: Pool(%q, %d, %d, ...): want at least 1 active, and 0 or more spares", name, active, spare))
	}
	return Group{name: name, newApp: constructorOf(name, run), layout: layout{form: poolForm, active: active, spare: spare}}
}

// On returns the group, restricted to members that were started with one of these values of --type. Any type but "server" is a type of
// thin workers. In development, the servers stand in for missing members of these types.
func (g Group) On(types ...string) Group {
	g.layout.types = slices.Compact(slices.Sorted(slices.Values(types)))
	return g
}

// PlacedBy returns the group with a placement function, which Program.Setup puts into node.Config.Placement under this name.
func (g Group) PlacedBy(function string) Group {
	g.layout.placement = function
	return g
}

func constructorOf[R Runnable](name string, run R) func() app.App {
	if run == nil {
		panic(fmt.Sprintf("program: the group %q runs nil: give it an *actor.Props or a func() app.App", name))
	}
	if props, isActor := any(run).(*actor.Props); isActor {
		return app.Props(name, props)
	}
	return any(run).(func() app.App)
}
