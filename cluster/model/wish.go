package model

import (
	"fmt"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/internal/enum"
)

// A Wish is what an operator or a program has asked of the cluster, as a record that outlives every leader. Some stand until
// they are taken back: Block, Drain, Bar, Pause, Halt, Lock, Mode, Maintain. The others have an end: Move, Restart, Rebalance, Clear, ConfirmStopped.
type Wish struct {
	ID     uint64    `json:"id"` // a later wish has a higher one, by a counter of the dictionary
	What   Asked     `json:"what"`
	Unit   Unit      `json:"unit,omitzero"`    // or, without a copy, all units of the group; zero: all units
	Member string    `json:"member,omitempty"` // Block, Drain, Bar and Maintain: whom; Move: where to, empty: to the first standby, which the leader names then; Clear: where, empty: everywhere
	By     string    `json:"by,omitempty"`     // who asked
	Caller Caller    `json:"caller,omitzero"`  // who asked, if it was by the admin API
	Why    string    `json:"why,omitempty"`
	Mode   string    `json:"mode,omitempty"`  // Mode: which, by the specification
	Force  bool      `json:"force,omitempty"` // Move: whatever the probes say, and although writes may be lost
	At     time.Time `json:"at"`
	Until  time.Time `json:"until,omitzero"` // a deadline, also for a Drain, or the end of one that stands; zero: none

	// Expect is the Basis of this wish's forecast, or empty. With it, Ask stores the wish only if that forecast still holds, and only once.
	Expect string `json:"-"`

	State  WishState `json:"state"`
	Begun  bool      `json:"begun,omitempty"`  // Move, Restart and Rebalance: an active has been told to leave its role
	Recall string    `json:"recall,omitempty"` // Move, Restart and Rebalance: it was taken back, by whom and when. What has begun is finished
	Moved  int       `json:"moved,omitempty"`  // Rebalance: how many units it has moved
	Reason string    `json:"reason,omitempty"` // what it waits for, or why it ended as it did
	Code   Refusal   `json:"code,omitempty"`   // why it was refused, in one word; or HandoverLost
}

// Succeeded reports whether the wish is done, and has lost no handover.
func (w *Wish) Succeeded() bool { return w.State == Done && w.Code != HandoverLost }

// Subject is what is asked, and of whom, in the words of the command line.
func (w *Wish) Subject() string {
	command := w.What.Command()
	if w.What == Move && w.Member == "" {
		command = "switchover"
	}
	text := strings.Join(strings.Fields(fmt.Sprintf("%s %v %s %s", command, w.Unit, w.Member, w.Mode)), " ")
	if w.Force {
		text += " --force"
	}
	return text
}

// Status is the State for people. A wish that is done and still stands is "in force".
func (w *Wish) Status() string {
	if w.State == Done && w.What.Stands() {
		return "in force"
	}
	return w.State.String()
}

// OwnPause is the number of the pause with which the cluster answers the loss of many members. No other wish has it.
const OwnPause = 0

// A Refusal is why a wish was refused, for programs.
type Refusal string

// Why a wish can be refused.
const (
	UnknownUnit   Refusal = "unknown_group"  // the specification has no such unit
	UnknownMember Refusal = "unknown_member" // the specification has no such member
	NoStandby     Refusal = "no_standby"     // a unit without a standby is to move to it
	Preferred     Refusal = "preferred"      // the unit would go back at once (packed: false)
	Unfit         Refusal = "unfit"          // the member cannot have the unit
	Halted        Refusal = "halted"         // the unit is halted
	Ended         Refusal = "completed"      // the unit has completed
	InTransition  Refusal = "in_transition"  // another wish is moving the unit already
	Returned      Refusal = "returned"       // the unit could not become active there
	Locked        Refusal = "locked"         // somebody wants the unit to stay where it is
	UnknownMode   Refusal = "unknown_mode"   // the specification has no such mode
)

// HandoverLost is the Code of a wish that is done, but has moved a unit without its handover.
const HandoverLost Refusal = "handover_lost"

// Asked is what a wish is about.
type Asked uint8

// What can be asked.
const (
	NothingAsked Asked = iota
	Block              // the member gets no place, and what it holds moves away
	Bar                // the same for one group or unit
	Pause              // units are placed nowhere new: only a standby, or who was active last, may become active
	Halt               // units are stopped
	Move               // the unit's active moves
	Restart            // the unit's active ends, and starts again where it was; a unit that has completed starts again
	Clear              // failures are forgotten, so members that are avoided may be tried again
	Drain              // as Block, with a deadline by which the member has to be empty
	Lock               // units stay where they are as long as that is well: only a loss or a failure moves them
	Mode               // only the groups run that the specification names for a mode
	Rebalance          // actives and standbys move until all members have about as many

	ConfirmStopped // the member holds nothing of the unit, although its stop has failed or the required fence has not succeeded
	Maintain       // units stay with their member, whose process may end without ending their services; with a Member, only there
)

var asked = []string{
	NothingAsked: "nothing", Block: "block", Bar: "bar", Pause: "pause", Halt: "halt", Move: "move", Restart: "restart", Clear: "clear",
	Drain: "drain", Lock: "lock", Mode: "mode", Rebalance: "rebalance", ConfirmStopped: "confirm-stopped", Maintain: "maintain",
}

// String returns the word for it.
func (a Asked) String() string { return enum.Name(asked, a) }

// Command returns its name on the command line.
func (a Asked) Command() string {
	if a == Bar {
		return "unpermit"
	}
	return a.String()
}

// MarshalText encodes it as its word.
func (a Asked) MarshalText() ([]byte, error) { return enum.Encode(asked, a) }

// UnmarshalText accepts exactly the words that MarshalText writes.
func (a *Asked) UnmarshalText(text []byte) error { return enum.Decode(asked, text, a) }

// Stands says whether such a wish holds until it is taken back.
func (a Asked) Stands() bool {
	return !a.Moves() && a != Clear && a != ConfirmStopped && a != NothingAsked
}

// Moves says whether such a wish moves actives and then ends.
func (a Asked) Moves() bool { return a == Move || a == Restart || a == Rebalance }

// Empties says whether such a wish keeps all units from a member.
func (a Asked) Empties() bool { return a == Block || a == Drain }

// WishState is how far a wish has come.
type WishState uint8

// How far a wish can have come.
const (
	Open       WishState = iota // it is being carried out
	Done                        // it has been; one that stands goes on to hold
	Refused                     // it cannot be done, for the reason given; units that it has moved already stay there
	TimedOut                    // it was not done by its deadline, and is not tried any more; a Drain does not hold any more
	Superseded                  // a later wish says otherwise
	Withdrawn                   // it was taken back, or its time is over; Begun says whether it has moved anything
)

var wishStates = []string{Open: "open", Done: "done", Refused: "refused", TimedOut: "timed-out", Superseded: "superseded", Withdrawn: "withdrawn"}

// String returns the state in small letters.
func (s WishState) String() string { return enum.Name(wishStates, s) }

// MarshalText encodes the state as its name.
func (s WishState) MarshalText() ([]byte, error) { return enum.Encode(wishStates, s) }

// UnmarshalText accepts exactly the names that MarshalText writes.
func (s *WishState) UnmarshalText(text []byte) error { return enum.Decode(wishStates, text, s) }

// Holds says whether the wish still has a say.
func (w Wish) Holds() bool { return w.State == Open || w.State == Done && w.What.Stands() }

// Covers says whether the wish is about a unit, or about all units of a group. One about a member is about all.
func (w Wish) Covers(unit Unit) bool {
	return w.Unit == (Unit{}) || w.Unit == unit || w.Unit.Copy == "" && w.Unit.Group == unit.Group
}
