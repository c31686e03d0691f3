// Package selection answers one question of the planner: which member should have a place of a unit? A Roster has the members and what
// they hold, a Pool has a group's candidates, and a Unit puts the question. A Unit only reads: it writes no order and keeps no time.
//
// A place is a role of a unit that needs a member: that of its active, or of one of its standbys.
//
// Invariants:
//
//  1. One function, Unit.Judge, says whether a member may have a place. Failover, drain, stop, return, rebalance and every explanation
//     ask it.
//  2. Only a member's latest process in contact gets a place.
//  3. A chosen target comes first, then the standbys, then the ranking. Members where the unit failed again and again come last.
//  4. A placement function orders and narrows the members that Judge allows. It never adds one.
//  5. The loads of the Roster do not include the unit that asks.
//  6. Equal inputs give equal answers: every tie ends at the members' names.
package selection
