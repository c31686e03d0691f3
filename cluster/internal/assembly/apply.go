package assembly

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/feature"
	"github.com/gendac/gendac/cluster/internal/control/leader"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/internal/deep"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/gdict"
)

// Apply implements node.Control.Apply.
func (c Control) Apply(ctx context.Context, s *spec.Spec, o admin.ApplyOptions) (admin.Applied, error) {
	if c.node.stopping.Load() {
		return admin.Applied{}, admin.ErrStopping
	}
	s = deep.Copy(s) // Validate fills in defaults, and the caller may share its specification
	if err := s.Validate(); err != nil {
		return admin.Applied{}, err
	}
	if o.By == "" {
		o.By, o.Why = c.by, c.why
	}
	if n := len(o.By) + len(o.Why); n > maxWish {
		return admin.Applied{}, fmt.Errorf("%w: By and Why have %d bytes together, and the limit is %d", admin.ErrBadRequest, n, maxWish)
	}
	next, err := store.NewSpecification(s)
	if err != nil {
		return admin.Applied{}, fmt.Errorf("%w: %w", admin.ErrBadRequest, err)
	}
	if err := c.node.thin.observe(ctx); err != nil {
		return admin.Applied{}, err
	}
	was := awaitStored(ctx, c.node.Specification)
	next = next.With(was.Admissions)
	applied := admin.Applied{Version: was.Version}
	switch {
	case was.Number == 0:
		return applied, fmt.Errorf("%w: the cluster has no specification yet", admin.ErrNoLeader)
	case o.Expect != 0 && o.Expect != was.Number:
		return applied, fmt.Errorf("%w: %v, and the change was made from version %d. Nothing was applied: make your change again in the output of gendac spec show",
			admin.ErrOtherVersion, was, o.Expect)
	}
	if applied.Changes = changes(was.Spec, s); len(applied.Changes) == 0 {
		return applied, nil
	}
	if err := c.checkVersion(ctx, was, next); err != nil {
		return applied, err
	}
	c.node.forecaster().foretell(&applied, next)
	if o.DryRun {
		f := c.node.forecaster()
		applied.GivesUp = admin.GivenUp(f.survival(ctx, nil), f.survival(ctx, next))
	}
	if err := checkChange(was, next, c.node.records.View(), o); err != nil || o.DryRun {
		return applied, err
	}
	next.Caller = o.Caller
	version, err := next.Store(ctx, c.node.dict, was, o.By, o.Why, c.node.cfg.Now())
	if errors.Is(err, gdict.ErrConflict) {
		return applied, fmt.Errorf("%w: somebody has changed it meanwhile: %w", admin.ErrOtherVersion, err)
	}
	if err != nil {
		return applied, OrderError(err)
	}
	applied.Version = version
	return applied, nil
}

// checkVersion says why the members, as they are now, could not run by the next version.
func (c Control) checkVersion(ctx context.Context, was, next *store.Specification) error {
	declared := next.Spec.Declared()
	if err := declared.CheckNew(was.Spec); err != nil {
		return fmt.Errorf("%w: %w", admin.ErrBadRequest, err)
	}
	if err := feature.Require(ctx, c.node.records, feature.OfChange(was.Spec, declared)...); err != nil {
		return err
	}
	if err := checkAdmitted(was.Spec, next.Spec); err != nil {
		return err
	}
	if err := checkRemoval(ctx, c.node.Status, c.node.Groups, was.Spec, next.Spec); err != nil {
		return err
	}
	return checkElection(ctx, c.node.group, was.Spec.Timing.Election, declared.Timing.Election)
}

// changes are the differences that spec.Compare finds, or else another order of the groups: they are planned in that order.
func changes(was, is *spec.Spec) []spec.Change {
	order := func(s *spec.Spec) string {
		names := make([]string, len(s.Groups))
		for i, g := range s.Groups {
			names[i] = `"` + g.Name + `"`
		}
		return "[" + strings.Join(names, ",") + "]"
	}
	found := spec.Compare(was, is)
	if from, to := order(was), order(is); len(found) == 0 && from != to {
		return []spec.Change{{Kind: "cluster", Field: "groups", From: from, To: to}}
	}
	return found
}

// checkChange says why the cluster should not, or cannot, go from one specification to the next. Who only wants to know what would change hears
// only of what is impossible.
func checkChange(was, next *store.Specification, records store.View, o admin.ApplyOptions) error {
	if was.Spec.Cluster != next.Spec.Cluster {
		return fmt.Errorf("%w: the cluster is called %s, and the specification is of %s", admin.ErrFixed, was.Spec.Cluster, next.Spec.Cluster)
	}
	if err := checkRecords(was, next, records.Orders); err != nil {
		return err
	}
	if err := checkMaintenance(was, next, records.Orders); err != nil {
		return err
	}
	if lack := unheard(was.Spec, next.Spec, &records); len(lack) > 0 && !o.Ahead && !o.DryRun {
		return fmt.Errorf("%w: %s. Start members with a program that has them, or allow it: Ahead, or --ahead", admin.ErrNoProgram, strings.Join(lack, ", "))
	}
	if stops := stopped(next.Units, records.Orders); len(stops) > 0 && !o.StopRemoved && !o.DryRun {
		return fmt.Errorf("%w: %s. If that is meant, say so: StopRemoved, or --stop-removed", admin.ErrStopsActive, strings.Join(stops, ", "))
	}
	return nil
}

// unheard are the applications that are new in a specification and that no member in contact can run, by name.
func unheard(was, is *spec.Spec, records *store.View) (names []string) {
	for name, a := range is.Applications {
		if _, had := was.Applications[name]; had {
			continue
		}
		if !slices.ContainsFunc(records.Membership.Members, func(m record.MemberStatus) bool {
			return m.State == model.Up && records.Members[m.Member].Program.Runs(name, a.Guarded())
		}) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// stopped are the groups that are active and of which a specification has nothing any more, by name.
func stopped(units *spec.Units, orders map[model.Unit]store.Order) (groups []string) {
	kept := map[string]bool{}
	for _, u := range units.All {
		kept[u.Name.Group] = true
	}
	for unit, o := range orders {
		if o.Order != nil && o.Active != nil && !kept[unit.Group] {
			groups = append(groups, unit.Group)
		}
	}
	slices.Sort(groups)
	return slices.Compact(groups)
}

// foretell adds what the leader would do, and which alarms would be left that there are not now.
func (f *forecaster) foretell(applied *admin.Applied, next *store.Specification) {
	now, then := f.foresee(leader.Supposition{}), f.foresee(leader.Supposition{Specification: next})
	applied.Steps = then.Steps
	had := map[model.Alarm]bool{}
	for _, a := range now.Alarms {
		had[model.Alarm{Unit: a.Unit, Name: a.Name}] = true
	}
	for _, a := range then.Alarms {
		if !had[model.Alarm{Unit: a.Unit, Name: a.Name}] {
			applied.Alarms = append(applied.Alarms, a)
		}
	}
}

// Versions implements node.Control.Versions.
func (c Control) Versions(context.Context) ([]spec.Version, error) {
	return store.Versions(c.node.dict), nil
}

// Version implements node.Control.Version.
func (c Control) Version(_ context.Context, number uint64) (spec.Version, *spec.Spec, error) {
	if s := c.node.Specification(); s.Number > 0 && (number == 0 || s.Number == number) {
		return s.Version, s.Spec.Declared(), nil
	}
	s, known, err := store.OpenVersion(c.node.dict, number)
	if err != nil {
		return spec.Version{}, nil, err
	}
	if !known {
		return spec.Version{}, nil, fmt.Errorf("%w: %d", admin.ErrUnknownVersion, number)
	}
	return s.Version, s.Spec, nil
}
