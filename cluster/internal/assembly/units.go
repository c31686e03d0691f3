package assembly

import (
	"fmt"
	"slices"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// selected are the first units that may be selected by their names, and whether there are more.
func selected(units []spec.Unit, what admin.Selection, most int) (first []spec.Unit, more bool) {
	for _, u := range units {
		if !what.Names(u.Name.String()) {
			continue
		}
		if len(first) == most {
			return first, true
		}
		first = append(first, u)
	}
	return first, false
}

// Units implements adminserver.Backend. It costs time in the number of units of one page, and some for each name before them.
func (n *Member) Units(what admin.Selection, after string) (admin.Page, error) {
	if err := n.thin.glance(); err != nil {
		return admin.Page{}, err
	}
	all := n.Specification().Units.All
	if after != "" {
		i := slices.IndexFunc(all, func(u spec.Unit) bool { return u.Name.String() == after })
		if i < 0 {
			return admin.Page{}, fmt.Errorf("%w: after %q: the specification has changed: begin again", admin.ErrUnknownGroup, after)
		}
		all = all[i+1:]
	}
	units, more := selected(all, what, adminserver.PageSize)
	if len(units) == 0 && after != "" {
		return admin.Page{}, nil
	}
	next := ""
	if more {
		next = units[len(units)-1].Name.String()
	}
	return n.knowledge(units...).look().page(what, after, next, n.Control().History())
}

// page is what is selected of the units, with their instances.
func (s sight) page(what admin.Selection, after, next string, history []model.Event) (admin.Page, error) {
	p, err := adminserver.PageOf(s.status, what, after, next)
	moves := movesOf(history)
	for i := range p.Units {
		u := &p.Units[i]
		var name model.Unit
		if err := name.UnmarshalText([]byte(u.Name)); err != nil {
			return p, err
		}
		u.Instances, u.Moved = s.listUnit(nil, s.reports[name]), moves[name]
	}
	return p, err
}

// movesOf has the latest event of each unit that a history names.
func movesOf(history []model.Event) map[model.Unit]*admin.UnitMove {
	latest := map[model.Unit]*admin.UnitMove{}
	for _, e := range history {
		move := &admin.UnitMove{At: e.At, Kind: e.Kind.String(), Cause: e.Cause, Outage: e.Longest.Milliseconds()}
		for _, u := range e.Units {
			latest[u] = move
		}
	}
	return latest
}
