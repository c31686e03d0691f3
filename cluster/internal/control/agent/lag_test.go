package agent

import (
	"slices"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// TestALagIsToldWhenItMatters: a standby is asked again and again, and few of its answers are written.
func TestALagIsToldWhenItMatters(t *testing.T) {
	a := started(t, "- {name: pair, members: [b1, a1], pair: {active: [switch]}, max_lag: 5s}")
	other := model.Member{Name: "b1", Incarnation: 1}
	pair := model.Unit{Group: "pair"}
	step(a, learned{orders: []store.Order{{Order: &record.Order{Unit: pair, Epoch: 1, Active: &record.Activation{Member: other, Epoch: 1}, Standby: []model.Member{a.self}}, Term: 1}}})
	instance := model.Instance{Unit: pair, App: "switch"}
	step(a, lagged{instance, 3 * time.Second}) // before it is reported as running
	var told []time.Duration
	take := func(ev event) {
		_, effects := step(a, ev)
		for _, e := range effects {
			if s, ok := e.(show); ok {
				told = append(told, s.report.Lag)
			}
		}
	}
	take(reported{report: record.Report{Instance: instance, Phase: record.Running, Role: app.Standby, Epoch: 1}})
	for _, ms := range []time.Duration{3100, 4900, 5100, 7000, 5000, 2600, 2500, 90, 0, 50, 99, 100} {
		take(lagged{instance, ms * time.Millisecond})
	}
	want := []time.Duration{3000, 5100, 5000, 2500, 90}
	for i := range want {
		want[i] *= time.Millisecond
	}
	if !slices.Equal(told, want) {
		t.Errorf("told %v, want %v", told, want)
	}
}
