// Package planner is not for users: it decides which member is active for each unit, as a pure function of what is known.
//
//	(spec, members, reports, orders, wishes) --Planner--> orders that change and why, when to look again, alarms
//
// A Planner is told facts as they come and plans the units that they touch; Make plans everything at once and comes to the
// same. A unit is in one of five phases: vacant, held, handing-over, lost or ending. A turn takes it from one to another by the
// transitions of phase.go, and each step of the turn returns what it waits for. docs/internals/planner.md has both as tables.
//
// Where a place goes is compared by package placement. The planner is level-triggered: it remembers only what is in the
// Orders, and called again on its own result with the same facts it changes nothing. The order of members, reports and orders
// in a View does not matter. A change that concerns k units costs time in k, and in the candidates of those that need one.
//
// Promised, provided that the facts are true: an Active is given only when the one before can no longer act (it reported so
// under its epoch, its member said goodbye, its process is known to be gone and the unit is fast, or SafeAt has passed); every
// activation has a higher epoch than all before; nothing moves unless it must, the specification prefers it or somebody asked.
// Truth here means: a process acts under an epoch only from receiving that order until it reports Idle, Failed or Quiesced
// with that epoch, and at most until its SafeAt; and it does not act on an order that it receives after its SafeAt.
//
// Not promised: that a fast unit has one active when "its process is gone" was wrong, nor anything about how soon a member
// does what it is told. Each instance's controller has deadlines for that and reports Failed when they pass.
package planner
