package assembly

import (
	"fmt"
	"slices"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// checkMaintenance refuses a change that takes something from a unit whose services may outlive their members. A member finds a detached
// service by the names of its unit and application, so nobody would ever stop it.
func checkMaintenance(was, next *store.Specification, orders map[model.Unit]store.Order) error {
	kept := make(map[model.Unit][]string, len(next.Units.All))
	for _, u := range next.Units.All {
		kept[u.Name] = u.Run
	}
	for _, u := range was.Units.All {
		o := orders[u.Name].Order
		if o == nil || o.Maintenance == nil {
			continue
		}
		held := u.Run
		if o.Active != nil && len(o.Active.Apps) > 0 { // a change that has not been rolled out can be taken back
			held = slices.DeleteFunc(slices.Clone(held), func(name string) bool { return !slices.Contains(o.Active.Apps, name) })
		}
		if !slices.ContainsFunc(held, func(name string) bool { return mayOutlive(was.Spec.Applications[name]) }) {
			continue
		}
		for _, name := range held {
			if !slices.Contains(kept[u.Name], name) || !canAdopt(was.Spec.Applications[name], next.Spec.Applications[name]) {
				return fmt.Errorf("%w: %v is in maintenance, so %s could go on running unnoticed, or keep its address. "+
					"Start its members, and run gendac unmaintain first", admin.ErrFixed, u.Name, name)
			}
		}
	}
	return nil
}

func mayOutlive(a spec.Application) bool { return a.Guarded() || a.Probe != nil }

// canAdopt says whether the next definition of an application takes over all that the former one has left.
func canAdopt(was, next spec.Application) bool {
	keepsAddress := was.VIP == nil || (next.VIP != nil && next.VIP.Address == was.VIP.Address)
	return keepsAddress && was.Guarded() == next.Guarded()
}
