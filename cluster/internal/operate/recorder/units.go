package recorder

import (
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/roles"
)

const (
	// maxGroups is how many groups have series of their own: the first ones of the specification.
	maxGroups = 100
	// otherGroups is the label that the rest share. No group can have this name.
	otherGroups = "(other)"
)

// units counts the units of each group. The change of a unit costs the work of one; only a new specification costs that of all.
type units struct {
	from   Sources
	roles  *roles.Watch
	orders *store.Feed
	spec   *store.Specification    // that groups is made from
	held   map[model.Unit]app.Role // by this member
	groups map[string]*tally       // by label
}

type tally struct {
	units, restarts int
	held            map[app.Role]int
	epoch           uint64
}

func newUnits(from Sources) *units {
	return &units{from: from, roles: from.Roles.Watch(), orders: from.Records.Feed(store.OnlyOrders, func() {}), held: map[model.Unit]app.Role{}}
}

func (u *units) close() {
	u.roles.Close()
	u.orders.Close()
}

// label is that of a group, and empty for none.
func (u *units) label(group string) string {
	if group == "" || u.groups[group] != nil {
		return group
	}
	return otherGroups
}

func (u *units) of(group string) *tally {
	if t := u.groups[group]; t != nil {
		return t
	}
	return u.groups[otherGroups]
}

// update takes what has changed. Restarts are the new ones, by group.
func (u *units) update(restarts map[string]int) {
	orders := u.orders.Take().Orders // before the specification, which is then at least as new
	if s := u.from.Specification(); s != u.spec {
		u.follow(s)
	}
	for _, o := range orders {
		t := u.of(o.Unit.Group)
		t.epoch = max(t.epoch, o.Epoch)
	}
	for group, count := range restarts {
		u.of(group).restarts += count
	}
	for _, s := range u.roles.Take() {
		t := u.of(s.Unit.Group)
		if was, had := u.held[s.Unit]; had {
			t.held[was]--
			delete(u.held, s.Unit)
		}
		if s.Held {
			t.held[s.Role]++
			u.held[s.Unit] = s.Role
		}
	}
}

// follow counts anew by a specification.
func (u *units) follow(s *store.Specification) {
	former := u.groups
	u.spec, u.groups = s, map[string]*tally{}
	begin := func(label string) {
		t := &tally{held: map[app.Role]int{}}
		if was := former[label]; was != nil {
			t.restarts = was.restarts
		}
		u.groups[label] = t
	}
	begin(otherGroups)
	for _, g := range s.Spec.Groups[:min(len(s.Spec.Groups), maxGroups)] {
		begin(g.Name)
	}
	for _, unit := range s.Units.All {
		t := u.of(unit.Name.Group)
		t.units++
		if o, has := u.from.Records.Order(unit.Name); has {
			t.epoch = max(t.epoch, o.Epoch)
		}
	}
	for unit, role := range u.held {
		u.of(unit.Group).held[role]++
	}
}

func (u *units) collect(report reporter, perUnit bool) {
	for label, t := range u.groups {
		if t.units == 0 {
			continue
		}
		report("group_units", float64(t.units), "group", label)
		report("group_active", float64(t.held[app.Active]), "group", label)
		report("group_standby", float64(t.held[app.Standby]), "group", label)
		report("restarts_total", float64(t.restarts), "group", label)
		if t.epoch != 0 {
			report("group_epoch", float64(t.epoch), "group", label)
		}
	}
	if !perUnit {
		return
	}
	for _, s := range u.roles.Held() {
		report("unit_active", oneIf(s.Role == app.Active), "group", s.Unit.Group, "unit", s.Unit.String())
		report("unit_epoch", float64(s.Epoch), "group", s.Unit.Group, "unit", s.Unit.String())
	}
}
