package agent

import (
	"fmt"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// BenchmarkReport is what one report of one instance costs its agent, its write and the outcome included, while the member has
// so many others.
func BenchmarkReport(b *testing.B) {
	for _, n := range []int{100, 10_000} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			a := started(b, fmt.Sprintf("- {name: pair, copies: %d, members: [a1, b1], pair: {active: [switch]}}", n))
			var orders []store.Order
			for _, u := range a.spec.Units.All {
				orders = append(orders, store.Order{Order: &record.Order{Unit: u.Name, Epoch: 1, Active: &record.Activation{Member: a.self, Epoch: 1}}, Term: 1})
			}
			step(a, learned{orders: orders})
			now, phases := time.Now(), []record.Phase{record.Starting, record.Running}
			for i := 0; b.Loop(); i++ {
				r := record.Report{Instance: a.instances[i%n].name, Phase: phases[i/n%2], Role: app.Active, Epoch: 1}
				_, effects := step(a, reported{report: r, at: now})
				for _, e := range effects {
					if w, ok := e.(write); ok {
						step(a, written{make([]store.Outcome, len(w.records))})
					}
				}
			}
		})
	}
}

// BenchmarkOrder is what one order costs an agent of 10,000 units, by itself or for others.
func BenchmarkOrder(b *testing.B) {
	self, other := model.Member{Name: "a1", Incarnation: 1}, model.Member{Name: "b1", Incarnation: 1}
	for name, active := range map[string]model.Member{"own": self, "of another": other} {
		b.Run(name, func(b *testing.B) {
			a := started(b, "- {name: pair, copies: 10000, members: [a1, b1], pair: {active: [switch]}}")
			for i := 0; b.Loop(); i++ {
				o := record.Order{Unit: a.spec.Units.All[i%len(a.spec.Units.All)].Name, Epoch: uint64(i + 1), Active: &record.Activation{Member: active, Epoch: uint64(i + 1)}}
				step(a, learned{orders: []store.Order{{Order: &o, Term: 1}}})
			}
		})
	}
}
