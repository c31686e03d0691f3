package assembly

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/roles"
)

// Role implements node.Node.Role.
func (n *Member) Role(name string, role app.Role) (admin.Held, error) {
	held := admin.Held{Unit: name, Role: role.String(), Member: n.cfg.Name}
	var unit model.Unit
	if err := unit.UnmarshalText([]byte(name)); err != nil {
		return held, fmt.Errorf("%w: %q", admin.ErrUnknownGroup, name)
	}
	known, has := n.Specification().Units.Find(unit)
	if !has {
		return held, fmt.Errorf("%w: %q", admin.ErrUnknownGroup, name)
	}
	apps := known.Run
	if role == app.Standby {
		apps = known.Standby
	}
	measured, missing := false, false
	for _, name := range apps {
		instance := model.Instance{Unit: unit, App: name}
		r, term := n.here.Report(instance)
		switch {
		case r == nil || r.Role != role || r.Phase != record.Running:
			return held, fmt.Errorf("%w: %v does not run as %v on %s", admin.ErrNotHeld, instance, role, n.cfg.Name)
		case role == app.Active && !n.group.Lease().Holds(term):
			return held, fmt.Errorf("%w: the lease of %s is over", admin.ErrNotHeld, n.cfg.Name)
		}
		held.Epoch, held.Lag = r.Epoch, max(held.Lag, r.Lag.Milliseconds())
		if n.here.KnowsLag(r) {
			measured = true
		} else if known.Services != nil && slices.Contains(known.Services.Probed, name) {
			missing = missing || r.Probe == nil || r.Probe.Role != app.FoundStopped // what does not run on standbys has no lag
		}
		if r.Since.After(held.Since) {
			held.Since = r.Since
		}
	}
	if len(apps) == 0 {
		return held, fmt.Errorf("%w: %s has no standby", admin.ErrNotHeld, name)
	}
	held.LagUnknown = role == app.Standby && (missing || !measured)
	return held, nil
}

// WatchRoles implements node.Node.WatchRoles.
func (n *Member) WatchRoles() *roles.Watch { return n.roles.Watch() }

func (n *Member) roleFor(unit model.Unit) roles.State {
	for _, role := range []app.Role{app.Active, app.Standby} {
		if held, err := n.Role(unit.String(), role); err == nil {
			return roles.State{Unit: unit, Held: true, Role: role, Epoch: held.Epoch}
		}
	}
	return roles.State{Unit: unit}
}

func (n *Member) heldTerm() lease.Term {
	if term, _ := n.Lease().Current(); n.Lease().Holds(term) {
		return term
	}
	return 0
}

func (n *Member) unitsHere() []model.Unit {
	var units []model.Unit
	for _, r := range n.here.Reports() {
		units = append(units, r.Instance.Unit)
	}
	return units
}

// Alive implements node.Node.Alive.
func (n *Member) Alive(ctx context.Context) error {
	lease := n.Specification().Spec.Timing.Lease
	ctx, cancel := context.WithTimeout(ctx, time.Duration(lease))
	defer cancel()
	if _, err := n.group.Inspect(ctx); err != nil {
		return fmt.Errorf("%w: %s has not had its turn within %v", admin.ErrNotAlive, n.cfg.Name, lease)
	}
	return needsRestart(ctx, n)
}
