package leader

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// TestASpecificationIsNeverHalfApplied cuts off the leader, the member that the unit is on, or the one that it goes to, or the first two
// together, at many moments of each change of the specification, and for longer than a lease. When all are back, what the new version has
// runs once, as it says, and nothing is left of what it has no more. The application is never active twice, under whatever names.
func TestASpecificationIsNeverHalfApplied(t *testing.T) {
	long.Test(t)
	for _, change := range []struct{ name, groups string }{
		{"another name", strings.Replace(pairGroup, "name: pair", "name: couple", 1)},
		{"a removed group", "- {name: other, on: [c1], run: [meter]}"},
		{"other candidates", "- {name: pair, on: [b1, c1], run: [switch]}"},
		{"another configuration", strings.Replace(pairGroup, "}}", "}, config: {switch: {limit: 5}}}", 1)},
		{"another application", strings.Replace(pairGroup, "[switch]", "[switch, meter]", 1)},
	} {
		for _, lost := range []string{"leader", "source", "destination", "leader and source"} {
			for _, after := range []time.Duration{0, time.Millisecond, 3 * time.Millisecond, 12 * time.Millisecond, 60 * time.Millisecond} {
				t.Run(fmt.Sprintf("%s, %s lost after %v", change.name, lost, after), func(t *testing.T) {
					inCluster(t, pairGroup, func(c *cluster) { c.sweepSpecification(change.groups, lost, after) })
				})
			}
		}
	}
}

func (c *cluster) sweepSpecification(groups, lost string, after time.Duration) {
	leader, asked := c.leader(), c.members["c1"]
	next, err := store.NewSpecification(parseSpec(c.t, groups))
	if err != nil {
		c.t.Fatal(err)
	}
	stored := next.Next(asked.records.Specification(), "ann", "", time.Now())
	c.loseAfter(func() {
		store.Write(c.t.Context(), asked.dict, stored) // it may have been stored although this fails, and then it is judged as well
	}, after, map[string][]string{
		"leader": {leader.self.Name}, "source": {"a1"}, "destination": {"b1"}, "leader and source": {leader.self.Name, "a1"},
	}[lost])
	if v := asked.records.Specification().Number; v != 2 && !strings.Contains(lost, "leader") {
		c.t.Errorf("the cluster runs by version %d", v)
	}
	units, records, acting := asked.records.Specification().Units, asked.records.View(), c.acting()
	for _, u := range units.All {
		o, active := asked.order(u.Name.String()), acting[u.Name.String()+"/"+u.Run[0]]
		if len(active) != 1 || o.Active == nil || o.Active.Member.Name != active[0] {
			c.t.Errorf("%v are active under %+v", active, o)
			continue
		}
		for _, name := range u.Run {
			instance := u.Name.String() + "/" + name
			if told, want := c.toldTo(instance), u.ConfigOf(name, active[0]); len(acting[instance]) != 1 || told != want {
				c.t.Errorf("%s is active on %v by the configuration %q, and not %q", instance, acting[instance], told, want)
			}
			delete(acting, instance)
		}
	}
	if len(acting) > 0 {
		c.t.Errorf("%v are still active", acting)
	}
	has := func(unit model.Unit) bool {
		_, has := units.Find(unit)
		return has
	}
	for unit, o := range records.Orders {
		if !has(unit) && !o.Erased {
			c.t.Errorf("there is still an order for %v: %+v", unit, o)
		}
	}
	if i := slices.IndexFunc(records.Reports, func(r *record.Report) bool { return r.Phase != record.Unreported && !has(r.Instance.Unit) }); i >= 0 {
		c.t.Errorf("there is still a report: %+v", records.Reports[i])
	}
}
