package events

import (
	"fmt"
	"testing"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// BenchmarkAFailoverOf3333Units is what a lost member costs each other one here: one order and one report for each unit.
func BenchmarkAFailoverOf3333Units(b *testing.B) {
	t, l := newTeller(), newLog()
	t.take(&store.Changes{}, start)
	b.ReportAllocs()
	for epoch := uint64(1); b.Loop(); epoch++ {
		b.StopTimer()
		var c store.Changes
		for i := range 3333 {
			unit, holder := model.Unit{Group: "billing", Copy: fmt.Sprint(i)}, model.Member{Name: "a1", Incarnation: epoch}
			active := &record.Activation{Member: holder, Epoch: epoch, Kind: app.Failover, From: "b1", Why: "b1 is dead", Apps: []string{"bill"}}
			c.Orders = append(c.Orders, store.Order{Order: &record.Order{Unit: unit, Epoch: epoch, Active: active}})
			c.Reports = append(c.Reports, &record.Report{Member: holder, Instance: model.Instance{Unit: unit, App: "bill"}, Phase: record.Running, Role: app.Active, Epoch: epoch})
		}
		b.StartTimer()
		l.add(t.take(&c, start), epoch, epoch, start)
	}
}
