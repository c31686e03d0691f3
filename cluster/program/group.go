package program

import (
	"fmt"
	"slices"
	"time"
)

// A Group says where applications run, for Program.Groups. Its first application has the name of the group. An active of it moves only for
// a fault, a command or a rollout, unless the group has Prefer or Balanced.
type Group struct {
	name   string
	layout layout
}

func groupOf(first Application, l layout) Group {
	l.apps = []Application{first}
	return Group{name: first.name, layout: l}
}

// Pair declares one active and one standby, on different members. An actor runs only on the active member, unless it is Warm. Without a
// second member, the active runs alone. Call it through node.Node.Active and active.Call, with protobuf messages or types of
// process.RegisterTypes. Pair panics if
// run is nil.
func Pair[R Runnable](name string, run R) Group {
	return groupOf(App(name, run), layout{form: pairForm})
}

// Singleton declares one active in the cluster, without a standby. It panics if run is nil.
func Singleton[R Runnable](name string, run R) Group {
	return groupOf(App(name, run), layout{form: singletonForm})
}

// EachMember declares a unit NAME/MEMBER on every member, which stays there. It panics if run is nil.
func EachMember[R Runnable](name string, run R) Group {
	return groupOf(App(name, run), layout{form: eachMemberForm})
}

// Pool declares the units NAME/1 to NAME/active, each on a member of its own, and a number of spare members that replace a lost one. With
// one active, the unit is NAME. Pool panics if run is nil, if active is below one, or if spare is negative.
func Pool[R Runnable](name string, active, spare int, run R) Group {
	if active < 1 || spare < 0 {
		panic(fmt.Sprintf("program: Pool(%q, %d, %d, ...): want at least 1 active, and 0 or more spares", name, active, spare))
	}
	return groupOf(App(name, run), layout{form: poolForm, active: active, spare: spare})
}

// On returns the group, restricted to members that were started with one of these values of --type. Any type but "server" is a type of
// thin workers, and a server takes one in addition with --type server,bill. In development, the servers stand in for missing members of these
// types.
func (g Group) On(types ...string) Group {
	g.layout.types = slices.Compact(slices.Sorted(slices.Values(types)))
	return g.withPreferredAmongOn()
}

// Prefer returns the group with the types of members that it prefers, the best first, as OTP's list of nodes does. The active moves to a
// better member when that returns. After these types come the others of On, or without On the servers and the workers. Give the preferred
// machine a type of its own:
//
//	program.Pair("billing", billing).On("bill-a", "bill-b").Prefer("bill-a")
//
// Prefer panics without a type, for a type that On leaves out, and for EachMember, whose units do not move.
func (g Group) Prefer(types ...string) Group {
	if len(types) == 0 || g.layout.form == eachMemberForm {
		panic(fmt.Sprintf("program: %s: Prefer(%q): want at least one type, and a group that is not EachMember", g.name, types))
	}
	g.layout.preferred = slices.Clone(types)
	return g.withPreferredAmongOn()
}

// withPreferredAmongOn finds a misspelt type, which would look like a machine that is down.
func (g Group) withPreferredAmongOn() Group {
	for _, name := range g.layout.preferred {
		if len(g.layout.types) > 0 && !slices.Contains(g.layout.types, name) {
			panic(fmt.Sprintf("program: %s: Prefer(%q): want one of the types of On, which are %q", g.name, name, g.layout.types))
		}
	}
	return g
}

// PlacedBy returns the group with a placement function, which Program.Setup puts into node.Config.Placement under this name.
func (g Group) PlacedBy(function string) Group {
	g.layout.placement = function
	return g
}

// With returns the group with further applications. All of a unit start at the same time, run on one member, and move together. Calls to
// UNIT reach the first application, and calls to UNIT/NAME the others.
func (g Group) With(others ...Application) Group {
	g.layout.apps = slices.Concat(g.layout.apps, others)
	return g
}

// Warm applies Application.Warm to the group's first application.
func (g Group) Warm() Group { return g.withFirst(g.layout.apps[0].Warm()) }

// FinishBacklog applies Application.FinishBacklog to the group's first application.
func (g Group) FinishBacklog() Group { return g.withFirst(g.layout.apps[0].FinishBacklog()) }

// DrainTimeout applies Application.DrainTimeout to the group's first application.
func (g Group) DrainTimeout(d time.Duration) Group {
	return g.withFirst(g.layout.apps[0].DrainTimeout(d))
}

// CallGrace applies Application.CallGrace to the group's first application.
func (g Group) CallGrace(d time.Duration) Group { return g.withFirst(g.layout.apps[0].CallGrace(d)) }

// StartTimeout applies Application.StartTimeout to the group's first application.
func (g Group) StartTimeout(d time.Duration) Group {
	return g.withFirst(g.layout.apps[0].StartTimeout(d))
}

// HangAfter applies Application.HangAfter to the group's first application.
func (g Group) HangAfter(d time.Duration) Group { return g.withFirst(g.layout.apps[0].HangAfter(d)) }

// Hold returns the group with on_stop_failure: hold for its first application. If that does not stop, no successor starts until it does,
// its process is proven dead, or an operator confirms the stop. Use it for a resource that no epoch can fence.
func (g Group) Hold() Group {
	first := g.layout.apps[0]
	first.limits.holds = true
	return g.withFirst(first)
}

// Balanced returns the group with actives that move to members which have fewer, such as one that has returned.
func (g Group) Balanced() Group {
	g.layout.isBalanced = true
	return g
}

func (g Group) withFirst(first Application) Group {
	g.layout.apps = slices.Concat([]Application{first}, g.layout.apps[1:])
	return g
}
