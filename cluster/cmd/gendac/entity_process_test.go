//go:build process

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/genstatem"
	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

func TestEntityShowsWhereAKeyLivesAndItsState(t *testing.T) {
	type door = genstatem.Context[string, int]
	props := genstatem.Props(genstatem.Spec[string, int]{
		Init: func(d *door) genstatem.Result[string] {
			if err := entity.From(d).Keep(&d.Data); err != nil {
				return d.Exit(err)
			}
			return d.Next("shut")
		},
		Any: genstatem.State[string, int]{On: func(d *door, e genstatem.Event) genstatem.Result[string] {
			d.Data += 7
			self := entity.From(d)
			self.Send(self.Address(), "oil me", entity.After(2*time.Hour), entity.Named("care"))
			return d.Next("open", genstatem.StateTimeout(time.Hour, nil), genstatem.Reply(e.From, nil))
		}},
	})
	what, err := spec.Parse(fmt.Appendf(nil, `
cluster: house
members: {m1: {addr: %q}}
applications: {door: {}, other: {}}
groups: [{name: doors, copies: 3, run: [door]}, {name: other, run: [other]}]`, rig.Addr(t)))
	rig.Check(t, err)
	addr := rig.Addr(t)
	apps := app.Registry{"door": entity.OfProps("", props, entity.Config{}).App(), "other": func() app.App { return idle{} }}
	n, err := node.Start(node.Config{Name: "m1", Admin: addr, Spec: what, InMemory: true, Apps: apps})
	rig.Check(t, err)
	defer func() { _ = n.Stop(context.Background(), node.Force()) }() // the test has what it needs
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	rig.Check(t, n.Control().AwaitActive(ctx, model.Unit{}))
	if _, err := entity.Call[any](ctx, entity.In("doors", n.Active), "front", nil); err != nil {
		t.Fatal(err)
	}
	shows := func(fails bool, want string, args ...string) string {
		t.Helper()
		status, out, problem := gendac(t, append([]string{"entity", "--admin", addr}, args...)...)
		if (status != 0) != fails || !regexp.MustCompile(want).MatchString(out+problem) {
			t.Errorf("%v: status %d, wanted %q in:\n%s%s", args, status, want, out, problem)
		}
		return out
	}
	unit := entity.Unit("doors", "front", 3)
	shows(false, `(?s)`+unit+` on m1, epoch \d+\nlive: +yes\nstate: +7 \(version 1\)\nmachine: "open".* doors front +timeout.* go:string +care\n$`, "doors", "front")
	for range 2 { // looking does not start it
		shows(false, `live: +no\nstate: +none\n$`, "doors", "back")
	}
	var data struct{ State int }
	if out := shows(false, unit, "doors", "front", "--json"); json.Unmarshal([]byte(out), &data) != nil || data.State != 7 {
		t.Errorf("as JSON: %s", out)
	}
	shows(true, "unknown group", "windows", "front")
	shows(true, "no unit of other has run entities", "other", "front")
	shows(true, "513 bytes", "doors", strings.Repeat("k", 513))
	if _, err := n.Control().Do(ctx, model.Wish{What: model.Halt, Unit: model.Unit{Group: "doors"}}); err != nil {
		t.Fatal(err)
	}
	shows(true, `(?s)`+unit+`, no active member.*its state is not known`, "doors", "front")
}
