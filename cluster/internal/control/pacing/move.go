package pacing

import "slices"

// A Reason is why a unit that runs is to move.
type Reason uint8

// The reasons.
const (
	Command    Reason = iota // an operator's Move or Restart
	Shutdown                 // its member is about to leave
	Drain                    // its member has to give it back, and stays
	Return                   // a better member is there
	Rebalance                // members are unevenly loaded
	Rollout                  // its definition has changed
	Unwritable               // its active cannot take writes
)

// A Code says what holds a move up.
type Code uint8

// The codes.
const (
	Go     Code = iota // nothing
	Halted             // the unit is to stop
	Locked             // a lock, or maintenance
	Paused
	Needs  // a unit that this one needs is not active
	Claim  // another group has yet to give up what the next activation gains
	Floor  // the unit would have too few places without this member
	Budget // as many units move as may at once
)

// gates has what holds up a move of each reason, in the order in which it is told. A command that meets a halt or a lock is refused
// rather than held, and a rollout draws on the budget for a whole group: see Renewal.
var gates = [...][]Code{
	Command:    {Needs, Claim},
	Shutdown:   {Needs},
	Drain:      {Needs, Claim, Floor, Budget},
	Return:     {Halted, Locked, Paused, Needs, Claim, Floor, Budget},
	Rebalance:  {Halted, Locked, Paused, Needs, Claim, Floor, Budget},
	Rollout:    {Halted, Locked, Paused, Needs, Claim},
	Unwritable: {Halted, Locked, Needs, Claim},
}

// Heeds reports whether something can hold up a move of this reason. A fact that is not heeded need not be gathered.
func (r Reason) Heeds(c Code) bool { return slices.Contains(gates[r], c) }

// Forbids returns the wish's code that keeps a unit from beginning a move of some reason; Go if there is none.
func (a *Asked) Forbids(r Reason) Code {
	switch {
	case a.Halted != nil && r.Heeds(Halted):
		return Halted
	case a.Locked != nil && r.Heeds(Locked):
		return Locked
	case a.Paused != nil && r.Heeds(Paused):
		return Paused
	default:
		return Go
	}
}

// A Move is a move that no wish forbids, and the other units that it may have to wait for.
type Move struct {
	Reason     Reason
	Need       Need
	BlocksNeed bool // the needed group waits for a claim of this unit, so this one has to stop first
	Claimed    bool
	BelowFloor bool
	NoBudget   bool
}

// Judge reports whether a move may begin now.
func Judge(m Move) Code {
	evicted := m.Reason == Drain || m.Reason == Shutdown
	switch {
	case evicted && m.Need.Down: // the need is not about to be met, and the member has to be emptied all the same
		return Go
	case m.Need.Unmet() && (evicted || !m.BlocksNeed):
		return Needs
	case m.Claimed && m.Reason.Heeds(Claim):
		return Claim
	case m.BelowFloor && m.Reason.Heeds(Floor):
		return Floor
	case m.NoBudget && m.Reason.Heeds(Budget):
		return Budget
	default:
		return Go
	}
}
