package planner

import (
	"time"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/placement"
)

// MemberFacts are what is known about a member incarnation.
type MemberFacts struct {
	Member model.Member
	State  model.MemberState
	// SafeAt is from when on nothing of this incarnation can act any more. It is not read for Up and Left; zero means unknown,
	// and then it is never safe.
	SafeAt time.Time
	Ended  bool     // its guard has shown that nothing of it runs any more
	Fenced []string // groups for which nothing of it can act, because their fence has succeeded since it was up last
	// Since is from when on the leader has been in contact with a member that is Up, without a break. Another leader counts anew. Zero means
	// for as long as anybody may ask.
	Since time.Time
	// Expected is until when a new leader waits for the first answer of a member that is Suspect; zero if it has had one.
	Expected time.Time
	// Program is what it can run of the specification; nil: it has not said so yet, and counts as able.
	Program *record.Program
}

// A Fence is a member that is lost, and a group that could go on elsewhere at once if the group's fence kept it from acting.
type Fence struct {
	Group  string
	Member model.Member
}

// Facts are what is known of all members at one instant.
type Facts struct {
	Members       []MemberFacts // each incarnation once
	UnknownSafeAt time.Time     // SafeAt of every incarnation that is not in Members
	// EpochsErased is the highest epoch of all orders that were erased: a unit without an order begins above it.
	EpochsErased uint64
	EpochsAbove  uint64 // every new epoch is higher: nothing before the bootstrap of the cluster had one that is
	// Version is the number of the specification. After the first, applications and addresses may have been in other units.
	Version uint64
	// ClockOffset is how far the cluster's time, by which orders and wishes are dated, is ahead of this member's wall clock.
	ClockOffset time.Duration
}

// Urgency says what waits for an order. The lowest is the most urgent.
type Urgency uint8

// What can wait for an order.
const (
	Outage Urgency = iota // a unit that has been active, and is not
	Start                 // a unit that starts for the first time, or after a full stop
	Upkeep                // nobody: the unit is active, or nothing can be done
)

// A Change is an order that differs from what the dictionary has.
type Change struct {
	Order   record.Order
	Was     *record.Order // the order that it replaces; nobody may change it
	Urgency Urgency
}

// The names of alarms. Alarms are levels: one that is not in the latest plan is over.
const (
	RedundancyLost = model.AlarmRedundancyLost // a unit has an active and too few standbys
	NoCandidate    = model.AlarmNoCandidate    // a unit has no active that is in contact, and nobody who could be
	NotActive      = model.AlarmNotActive      // a unit should be active and is not: what it waits for, and until when
	AwaitsCommand  = model.AlarmAwaitsCommand  // a unit has lost its active, and goes to another member only by command: which one
	Overdue        = model.AlarmOverdue        // a member has not answered an order in time
	NotPreferred   = model.AlarmNotPreferred   // a unit is not where the specification wants it, because it failed there
	Misplaced      = model.AlarmMisplaced      // the placement function of a unit's group was of no use, and the planner's own rules have placed it
	FewSpares      = model.AlarmFewSpares      // a group has fewer members left over than its specification wants
	MassFailure    = model.AlarmMassFailure    // so many members are lost that nothing is placed anew
	Outdated       = model.AlarmOutdated       // units of a group run by a former definition, because the present one fails
	Held           = model.AlarmHeld           // a unit, or some units of the cluster, would move and wait: for what, and why
)

// A Plan is what has to be done since the last one.
type Plan struct {
	Changes []Change      // orders to store, by priority of their units
	changed []*unit       // while it is made
	Steps   []model.Step  // what differs in them, in the order it happened
	Wake    time.Duration // plan again after so long even if nothing happens; zero: no need
	// Withdraw are members that are to get no more leases while they are listed: they do not say that they have stopped, and
	// somebody else could act. They turn silent for the leader, and are succeeded when their lease is over for certain.
	Withdraw      []model.Member
	Fences        []Fence // that would help now
	Unstopped     []Fence // those of Fences that follow a failed stop: their member may be up
	AlarmsChanged bool
	Wishes        []model.Wish  // that have come further, to store
	Moved         []model.Moved // units that run again
	// EpochsErased is what Facts.EpochsErased has to be before more orders of removed units can be erased; zero: there are none.
	EpochsErased uint64
	// Overlooked are units that only a recheck has changed, or at which the plan was cut short. Either is a mistake of the planner.
	Overlooked []model.Unit
	// Dropped are the handovers with which no instance has run, or will.
	Dropped []model.Step
}

// A View is everything that a whole plan is made from.
type View struct {
	Facts
	Reports []record.Report        // the latest of each instance at each member
	Orders  []record.Order         // as the dictionary has them; none for a unit that was never planned
	Wishes  []model.Wish           // as the dictionary has them
	Leaving []model.Member         // have said that they are about to leave: what they hold moves, and they get nothing new
	Stages  map[model.Unit][]Stage // of the last plan of this very leader; none at its first

	Functions map[string]placement.Func // that the leader's program has registered
}

// A Whole is a plan for everything.
type Whole struct {
	Orders []record.Order // one for each unit, in the specification's order, and then those of removed units by name
	// EpochsErased is as in Plan.
	EpochsErased uint64
	Steps        []model.Step           // what differs from the view's orders, in the order it happened; empty when nothing does
	Wake         time.Time              // plan again then even if nothing happens; zero: no need. Later than the now it was planned at.
	Alarms       []model.Alarm          // in the order of the orders
	Stages       map[model.Unit][]Stage // for the next View
	Withdraw     []model.Member
	Fences       []Fence
	Wishes       []model.Wish // that have come further
}
