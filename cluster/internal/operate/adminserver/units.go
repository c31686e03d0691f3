package adminserver

import (
	"context"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
)

// PageSize is how many units a page has at most.
const PageSize = 1000

// PageOf leaves of the units that status has those that are selected, without their instances. On the first page, the error is that of Overlook.
func PageOf(status admin.Status, what admin.Selection, after, next string) (admin.Page, error) {
	if err := checkSelection(what, status); err != nil && after == "" {
		return admin.Page{}, err
	}
	p := admin.Page{Units: []admin.Unit{}, Next: next}
	for _, g := range status.Groups {
		if selects(what, g) {
			p.Units = append(p.Units, admin.Unit{Group: g})
		}
	}
	return p, nil
}

// Units implements the procedure of that name.
func (a *memberAPI) Units(_ context.Context, r *adminv1.UnitsRequest) (*adminv1.UnitsResponse, error) {
	what := admin.Selection{Group: r.GetGroup(), Member: r.GetMember(), Phase: r.GetPhase(), Role: r.GetRole(), Prefix: r.GetPrefix()}
	page, err := a.backend.Units(what, r.GetAfter())
	if err != nil {
		return nil, err
	}
	out := &adminv1.UnitsResponse{Next: page.Next}
	for _, u := range page.Units {
		unit := &adminv1.UnitStatus{Place: groupOut(u.Group), Instances: instancesOut(u.Instances)}
		if m := u.Moved; m != nil {
			unit.Moved = &adminv1.UnitMove{At: adminwire.Moment(m.At), Kind: m.Kind, Cause: m.Cause, Outage: millisOut(m.Outage)}
		}
		out.Units = append(out.Units, unit)
	}
	return out, nil
}
