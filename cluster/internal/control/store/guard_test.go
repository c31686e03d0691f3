package store

import (
	"errors"
	"testing"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/record"
)

func TestOnlyTheActiveOneWrites(t *testing.T) {
	first, second := &record.Activation{Member: a1, Epoch: 1}, &record.Activation{Member: b1, Epoch: 2}
	for _, c := range []struct {
		name  string
		role  app.Role
		order *record.Order
		may   bool
	}{
		{"it is active", app.Active, &record.Order{Epoch: 1, Active: first}, true},
		{"it hands over", app.Active, &record.Order{Epoch: 1, Active: first, Quiesce: true, Target: b1}, true},
		{"it has to end before another is made active", app.Active, &record.Order{Epoch: 1, Previous: first}, true},
		{"another is active", app.Active, &record.Order{Epoch: 2, Active: second, Previous: first}, false},
		{"another had to end since", app.Active, &record.Order{Epoch: 2, Previous: second}, false},
		{"the unit is gone", app.Active, nil, false},
		{"it stands by", app.Standby, &record.Order{Epoch: 1, Active: first}, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			dict, _ := open(t)
			guarded := dict.Guarded(WhileActive(dict, app.Entry{Instance: "pair/3/daemon", Role: c.role, Epoch: 1}))
			if c.order != nil {
				c.order.Unit = unit("pair/3")
				written(t, dict, OrderRecord(c.order, Order{}))
			}
			if _, err := guarded.Store(t.Context(), "state", nil); c.may != (err == nil) || !c.may && !errors.Is(err, app.ErrNotActive) {
				t.Errorf("it may write: %v; it got %v", c.may, err)
			}
		})
	}
}
