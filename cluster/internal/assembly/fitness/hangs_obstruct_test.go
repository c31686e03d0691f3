package fitness

import (
	"testing"

	"github.com/gendac/gendac/actors/plumbing/hangs"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

func TestOnlyAFailureThatARestartMayCureObstructs(t *testing.T) {
	self, instance := model.Member{Name: "a1"}, model.Instance{Unit: model.Unit{Group: "till"}, App: "web"}
	for _, c := range []struct {
		err          string
		epoch        uint64
		hasRun, want bool
	}{
		{"start: address already in use", 3, true, true},
		{"start: address already in use", 3, false, true},
		{"crashed: address already in use", 3, true, true},
		{"start did not return within 10s: abandoned", 3, true, true},
		{"start did not return within 10s: abandoned", 3, false, false},
		{"crashed: not well in 3 checks in a row", 3, true, false},
		{"crashed: panic", 2, true, false},
	} {
		order := &record.Order{Failures: []record.Failure{{Member: self, Instance: instance, Epoch: c.epoch, Err: c.err}}}
		if got := Obstructs(hangs.Hang{Instance: instance.String(), Epoch: 2, HasRun: c.hasRun}, self, order, nil); got != c.want {
			t.Errorf("%+v: %t", c, got)
		}
	}
}
