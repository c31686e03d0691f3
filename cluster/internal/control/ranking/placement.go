package ranking

import "cmp"

// A Candidate is a member that could hold a place, and what it holds already. Only differences between candidates count.
type Candidate struct {
	Tier     int // of the unit's tiers; the lowest is the best
	Near     int // other places of this unit that are on members with the same value of the spread label
	Spare    int // 1: it has no place of the group, and is to be left so
	Copies   int // rises with the other actives of the group on members with the same value of the spread label
	Actives  int // other units that are active there, or about to be
	Standbys int // standby places of other units there
	Together int // those of them that stand by for the member which is active for this unit
	Ring     int // how far its name comes after that member's, round about
	Name     int // its number in the order of names
}

// CompareActive is less than zero if a is the better one for the active place of a unit. Equal are only equal names.
func CompareActive(a, b *Candidate) int {
	if a.Tier != b.Tier {
		return a.Tier - b.Tier
	}
	if a.Near != b.Near {
		return a.Near - b.Near
	}
	if a.Spare != b.Spare {
		return a.Spare - b.Spare
	}
	if a.Copies != b.Copies {
		return a.Copies - b.Copies
	}
	if a.Actives != b.Actives {
		return a.Actives - b.Actives
	}
	return cmp.Or(a.Standbys-b.Standbys, a.Name-b.Name)
}

// CompareStandby is less than zero if a is the better one for a standby place of a unit.
func CompareStandby(a, b *Candidate) int {
	if a.Tier != b.Tier {
		return a.Tier - b.Tier
	}
	return cmp.Or(a.Near-b.Near, a.Spare-b.Spare, a.Together-b.Together, a.Standbys-b.Standbys, a.Actives-b.Actives, a.Ring-b.Ring)
}
