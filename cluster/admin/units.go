package admin

import (
	"context"
	"iter"
	"time"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
)

// A Page is some of the units that were asked for.
type Page struct {
	Units []Unit
	Next  string // the page after this one is after that unit; empty: there is none
}

// A Unit is one unit with all that is known of it.
type Unit struct {
	Group
	Instances []Instance `json:"instances"`
	Moved     *UnitMove  `json:"moved,omitempty"` // the latest event that moved or restarted it, as far as the history names it
}

// A UnitMove is an event that moved or restarted a unit.
type UnitMove struct {
	At     time.Time `json:"at"`
	Kind   string    `json:"kind"` // failover, takeover or normal
	Cause  string    `json:"cause"`
	Outage int64     `json:"outage_ms"` // for how long it stood still, or less if the event moved others, too
}

// Units yields the units that are selected, in the order of the specification. It asks for a page at a time, so that the units of different pages
// are as they were at different moments. An error is the last that it yields: ErrUnknownGroup, ErrUnknownMember or ErrBadRequest if the selection
// names what there is not, and otherwise as that of Status.
func (c Client) Units(ctx context.Context, what Selection) iter.Seq2[Unit, error] {
	return c.UnitsAfter(ctx, what, "")
}

// UnitsAfter is Units, and begins after the unit of that name; empty: with the first.
func (c Client) UnitsAfter(ctx context.Context, what Selection, after string) iter.Seq2[Unit, error] {
	return func(yield func(Unit, error) bool) {
		request := &adminv1.UnitsRequest{Group: what.Group, Member: what.Member, Phase: what.Phase, Role: what.Role, Prefix: what.Prefix, After: after}
		for {
			page, err := question(ctx, c, adminv1.NewMemberClient(c.rpc()).Units, request)
			if err != nil {
				yield(Unit{}, err)
				return
			}
			for _, u := range page.GetUnits() {
				if !yield(unitStatusIn(u), nil) {
					return
				}
			}
			if request.After = page.GetNext(); request.After == "" {
				return
			}
		}
	}
}

func unitStatusIn(u *adminv1.UnitStatus) Unit {
	in := Unit{Group: groupIn(u.GetPlace()), Instances: instancesIn(u.GetInstances())}
	if m := u.GetMoved(); m != nil {
		in.Moved = &UnitMove{At: adminwire.TimeOf(m.GetAt()), Kind: m.GetKind(), Cause: m.GetCause(), Outage: m.GetOutage().AsDuration().Milliseconds()}
	}
	return in
}
