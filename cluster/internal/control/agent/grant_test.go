package agent

import (
	"strings"
	"testing"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

func TestNothingStartsThatItsActivationDoesNotName(t *testing.T) {
	self, unit := model.Member{Name: "a1", Incarnation: 1}, model.Unit{Group: "g"}
	version := func(name, address, more string) (applied, activated learned) {
		s, err := spec.Parse([]byte("cluster: c\nmembers: {a1: {}, b1: {}}\napplications: {" + name + ": {vip: {address: " + address + "}" + more + "}}\n" +
			"groups: [{name: g, standby: 1, run: [" + name + "]}]"))
		if err != nil {
			t.Fatal(err)
		}
		a := &record.Activation{Member: self, Epoch: 2, Apps: []string{name}, Addresses: []string{address}, Definition: s.Units().All[0].Definition}
		return learned{specification: &store.Specification{Spec: s, Units: s.Units()}}, learned{orders: []store.Order{{Order: &record.Order{Unit: unit, Epoch: 2, Active: a}}}}
	}
	first, byFirst := version("x", "10.0.0.1", "")
	moved, byMoved := version("x", "10.0.0.2", "")
	tuned, byTuned := version("x", "10.0.0.1", ", restarts: 1")
	renamed, _ := version("y", "10.0.0.1", "")
	standBy := learned{orders: []store.Order{{Order: &record.Order{Unit: unit, Epoch: 1, Standby: []model.Member{self}}}}}
	x := model.Instance{Unit: unit, App: "x"}
	for name, c := range map[string]struct {
		events []event
		want   string // how the effects of the last one begin
	}{
		"another address since":             {[]event{moved, byFirst}, "write a1/1/g/x = idle e2"},
		"another name since":                {[]event{renamed, byFirst}, "write a1/1/g/x = idle e2"},
		"the same address since":            {[]event{tuned, byFirst}, "spawn g/x\ntell g/x: goal active e2"},
		"a standby with the former address": {[]event{first, standBy, moved, byMoved}, shutDown{x}.String()},
		"that standby has ended":            {[]event{first, standBy, moved, byMoved, ended{instance: x}}, "spawn g/x\ntell g/x: goal active e2"},
		"a standby with the same address":   {[]event{first, standBy, tuned, byTuned}, "tell g/x: goal active e2"},
	} {
		w, got := &world{core: newAgent(self), told: map[model.Instance]app.Config{}}, ""
		for _, ev := range c.events {
			got = w.step(t, ev)
			for n := len(w.pending); n > 0; n = len(w.pending) {
				w.pending = nil
				w.step(t, written{make([]store.Outcome, n)})
			}
		}
		if !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: got\n%swant\n%s", name, got, c.want)
		}
	}
}
