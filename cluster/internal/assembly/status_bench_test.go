package assembly

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/leader"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// manyPairs is what m0 knows of 10,000 pairs that are spread over so many members.
func manyPairs(b *testing.B, members int) knowledge {
	b.Helper()
	text := "cluster: large\nmembers:\n"
	for i := range members {
		text += fmt.Sprintf("  m%d: {addr: \"127.0.0.1:%d\"}\n", i, 7100+i)
	}
	text += "applications:\n  bill: {command: [bill]}\ngroups:\n  - {name: billing, copies: 10000, standby: 1, run: [bill]}\n"
	s, err := spec.Parse([]byte(text))
	if err != nil {
		b.Fatal(err)
	}
	k := knowledge{
		specification: &store.Specification{Spec: s, Units: s.Units()}, listed: s.Members, leased: true, now: time.Unix(1e9, 0),
		self: model.Member{Name: "m0", Incarnation: 1}, view: genleader.View{Leader: genleader.Member{Name: "m1", Incarnation: 1}},
		records: store.View{Orders: map[model.Unit]store.Order{}},
	}
	at := make([]model.Member, members)
	for i := range at {
		at[i] = model.Member{Name: fmt.Sprint("m", i), Incarnation: 1}
		k.records.Membership.Members = append(k.records.Membership.Members, record.MemberStatus{Member: at[i], State: model.Up})
	}
	for i, u := range k.specification.Units.All {
		active, standby := at[i%members], at[(i+1)%members]
		k.records.Orders[u.Name] = store.Order{Rev: 1, Order: &record.Order{
			Unit: u.Name, Epoch: 1, Active: &record.Activation{Member: active, Epoch: 1, Apps: u.Run}, Standby: []model.Member{standby},
		}}
		for member, role := range map[model.Member]app.Role{active: app.Active, standby: app.Standby} {
			r := &record.Report{Member: member, Instance: model.Instance{Unit: u.Name, App: "bill"}, Phase: record.Running, Role: role, Epoch: 1}
			if role == app.Standby {
				r.Definition = u.Definition
			}
			if member == k.self {
				k.here = append(k.here, r)
			} else {
				k.records.Reports = append(k.records.Reports, r)
			}
		}
	}
	return k
}

// changes are the same as news.
func (k knowledge) changes() store.Changes {
	c := store.Changes{Membership: &store.Published{Membership: k.records.Membership}, Specification: k.specification, Reports: slices.Concat(k.records.Reports, k.here)}
	for _, o := range k.records.Orders {
		c.Orders = append(c.Orders, o)
	}
	return c
}

// BenchmarkOverview is what an overview of 10,000 pairs costs the member that is asked, without what waits for others.
func BenchmarkOverview(b *testing.B) {
	k := manyPairs(b, 100)
	for b.Loop() {
		if o, err := k.look().overview(admin.Selection{List: 100}); err != nil || o.Units != 10000 || o.Listed || o.Phases[0].Phase != "running" {
			b.Fatalf("%+v, %v", o.Phases, err)
		}
	}
}

// BenchmarkWhy is an explanation of one of them.
func BenchmarkWhy(b *testing.B) {
	k := manyPairs(b, 100)
	changes, unit := k.changes(), model.Unit{Group: "billing", Copy: "1"}
	for b.Loop() {
		if e, known := leader.Explain(k.specification, k.view, changes, unit, k.now); !known || e.Active != "m0" || len(e.Others) != 99 {
			b.Fatalf("%s: %s", e.Active, e.Why)
		}
	}
}

// BenchmarkForesee is what would happen if one of 4 or of 100 members were lost.
func BenchmarkForesee(b *testing.B) {
	for _, members := range []int{4, 100} {
		b.Run(fmt.Sprint(members), func(b *testing.B) {
			k := manyPairs(b, members)
			changes := k.changes()
			for b.Loop() {
				seen := leader.Foresee(k.specification, k.view, changes, nil, k.now, leader.Supposition{Lost: []string{"m1"}, Within: admin.Ahead})
				if len(seen.Moved) != 10_000/members || !seen.Rest {
					b.Fatalf("%d moved, rest %t", len(seen.Moved), seen.Rest)
				}
			}
		})
	}
}

// BenchmarkPage is a page of 1,000 units.
func BenchmarkPage(b *testing.B) {
	k := manyPairs(b, 100)
	k.units = k.specification.Units.All[:adminserver.PageSize]
	for b.Loop() {
		if p, err := k.look().page(admin.Selection{}, "", "", nil); err != nil || len(p.Units) != adminserver.PageSize || len(p.Units[0].Instances) != 2 {
			b.Fatalf("%d units, %v", len(p.Units), err)
		}
	}
}
