package procguard

import (
	"encoding/json"
	"net/netip"

	"github.com/gendac/gendac/actors/app"
)

// A VIP has the fields of osproc.VIP.
type VIP struct {
	Address   netip.Prefix `json:"address"`
	Interface string       `json:"interface,omitempty"`
}

// Around is what the guard does beside running the command. It travels as an argument of the guard.
type Around struct {
	Start  []string `json:"start,omitempty"`  // runs to its end before anything else
	VIP    *VIP     `json:"vip,omitempty"`    // held while the command runs; nil: none
	Stop   []string `json:"stop,omitempty"`   // runs once the command has ended
	Lost   []string `json:"lost,omitempty"`   // in place of Stop, unless the command ended when it was asked to
	Within int64    `json:"within"`           // nanoseconds that each of the two may take
	Lease  int64    `json:"lease,omitempty"`  // nanoseconds that were left of it at the start
	Obeyed bool     `json:"obeyed,omitempty"` // for undo: the command ended when it was asked to
	Roles  bool     `json:"roles,omitempty"`  // the command starts as a standby; the deadline and VIP come with its promotion
	Order  *Order   `json:"order,omitempty"`  // nil: the unit is not ordered
}

// Order is an app.Order, and the unit that it is about.
type Order struct {
	app.Order
	Unit string // with the member's name: members can share a process
}

// None says whether nothing is left to do when the command has ended.
func (a Around) None() bool {
	return len(a.Start) == 0 && len(a.Stop) == 0 && len(a.Lost) == 0 && a.VIP == nil && !a.Roles && a.Order == nil
}

// last is what runs in the end, and its name in the specification.
func (a Around) last(obeyed bool) (name string, command []string) {
	if obeyed || len(a.Lost) == 0 {
		return "on_stop", a.Stop
	}
	return "on_lost", a.Lost
}

func (a Around) String() string {
	text, err := json.Marshal(a)
	if err != nil {
		panic(err) // texts and numbers only
	}
	return string(text)
}

// CannotStartStatus is osproc.CannotStartStatus.
const CannotStartStatus = 78
