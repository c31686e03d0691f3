package placement

// A Func is a program's own way to place the units of a group. It returns the names of the candidates that may have the place, best
// first; who is left out does not get it. It must be pure: equal requests have equal answers, and it waits for nothing, since all
// planning waits for it: a member gives it up after a second. Its answer decides only where a unit goes, and never when.
type Func func(Request) []string

// A Request asks who should get one place of a unit.
type Request struct {
	Group, Unit string
	Standby     bool        // a standby place; else the active one
	Active      string      // with Standby: the member that is active for the unit
	Candidates  []Available // members that may have the place now, best first by the default order
}

// An Available is a member that could hold a place, and what is known of it.
type Available struct {
	Name, Type string
	Tier       int // of the group's tiers; 0 is the best
	Near       int // other places of this unit that are on members with the same value of the spread label
	Actives    int // other units of all groups that are active there
	Standbys   int // standby places of other units there

	Label    func(name string) string   // the value of that label; empty: it has none
	Capacity func(dimension string) int // what it has of that
	Used     func(dimension string) int // and how much of it is in use
}
