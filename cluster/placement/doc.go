// Package placement lets a program rank the members that could run a unit.
//
// Write a [Func], register it in node.Config.Placement on every member, and give its name as a group's placement.
//
// The candidates come in the default order. For the active place that is: better tier, fewest copies of the group at the same value of the spread label, fewest
// active units, fewest standby places, name. For a standby place: better tier, another value of the spread label, fewest places that
// stand by for the same active member, fewest standby places, fewest active units, and then the next member after the active one in
// the order of names, round about. So the units of a lost member go to all others in equal parts.
package placement
