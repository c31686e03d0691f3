package admin

import (
	"context"
	"iter"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
)

// Units implements the procedure of that name.
func (a *memberAPI) Units(_ context.Context, r *adminv1.UnitsRequest) (*adminv1.UnitsResponse, error) {
	what := Selection{Group: r.GetGroup(), Member: r.GetMember(), Phase: r.GetPhase(), Role: r.GetRole(), Prefix: r.GetPrefix()}
	page, err := a.backend.Units(what, r.GetAfter())
	if err != nil {
		return nil, err
	}
	out := &adminv1.UnitsResponse{Next: page.Next}
	for _, u := range page.Units {
		unit := &adminv1.UnitStatus{Place: groupOut(u.Group), Instances: instancesOut(u.Instances)}
		if m := u.Moved; m != nil {
			unit.Moved = &adminv1.UnitMove{At: moment(m.At), Kind: m.Kind, Cause: m.Cause, Outage: millisOut(m.Outage)}
		}
		out.Units = append(out.Units, unit)
	}
	return out, nil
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
		in.Moved = &UnitMove{At: timeOf(m.GetAt()), Kind: m.GetKind(), Cause: m.GetCause(), Outage: m.GetOutage().AsDuration().Milliseconds()}
	}
	return in
}
