// Package placement ranks the members that could run a unit.
//
// To rank them yourself, write a [Func], register it in node.Config.Placement on every member, and give its name as a group's placement.
//
// The default ranking is a pure comparison of candidates. The planner makes
// the candidates: they are fit for the place, and what runs is kept before anybody is compared.
//
// Order of preference for the active place: better tier, fewest copies of the group at the same value of the spread label, fewest
// active units, fewest standby places, name. For a standby place: better tier, another value of the spread label, fewest places that
// stand by for the same active member, fewest standby places, fewest active units, and then the next member after the active one in
// the order of names, round about. So the units of a lost member go to all others in equal parts.
package placement
