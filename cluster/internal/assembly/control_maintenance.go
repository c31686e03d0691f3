package assembly

import (
	"context"
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// leaveMaintenanceWithin limits the wait for a member that is down or slow. It is shorter than the timeouts of the command line.
const leaveMaintenanceWithin = 3 * time.Second

// awaitMaintenanceEnd waits until the units of a withdrawn Maintain have left their maintenance. Until then they cannot move, so the
// caller's next request would be refused. The wish stays withdrawn however the wait ends, so there is no error.
func (c Control) awaitMaintenanceEnd(ctx context.Context, withdrawn model.Wish) {
	ctx, cancel := context.WithTimeout(ctx, leaveMaintenanceWithin)
	defer cancel()
	if c.node.thin.observe(ctx) != nil || !c.node.UpToDate(ctx, leaveMaintenanceWithin) {
		return
	}
	units := leavingMaintenance(withdrawn, c.Wishes(), c.node.records.View().Orders)
	for len(units) > 0 {
		select {
		case <-time.After(lookAgain):
		case <-ctx.Done():
			return
		}
		units = leavingMaintenance(withdrawn, c.Wishes(), c.node.records.View(units...).Orders)
	}
}

// leavingMaintenance returns the units of a withdrawn Maintain whose orders still keep them for a member, although no wish asks for that.
func leavingMaintenance(withdrawn model.Wish, wishes []model.Wish, orders map[model.Unit]store.Order) (units []model.Unit) {
	for unit, o := range orders {
		if o.Order == nil || o.Maintenance == nil {
			continue
		}
		isLeaving := func(member string) bool {
			isWanted := slices.ContainsFunc(wishes, func(w model.Wish) bool { return w.Holds() && maintains(w, unit, member) })
			return member != "" && maintains(withdrawn, unit, member) && !isWanted
		}
		if isLeaving(o.Maintenance.Unguarded) || slices.ContainsFunc(o.Maintenance.Members, isLeaving) {
			units = append(units, unit)
		}
	}
	return units
}

// maintains reports whether a wish is about the maintenance of a unit on a member.
func maintains(w model.Wish, unit model.Unit, member string) bool {
	isThere := w.Member == "" || w.Member == member
	return w.What == model.Maintain && w.Covers(unit) && isThere
}
