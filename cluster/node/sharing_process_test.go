//go:build process

package node

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// startAlone starts a cluster of one member, and returns when its group runs.
func startAlone(t *testing.T) (*Node, *spec.Spec) {
	t.Helper()
	given, err := spec.Parse([]byte("{cluster: c, members: {a: {addr: '" + rig.Addr(t) + "'}}, applications: {d: {config: {k: [v]}}}, groups: [{name: g, copies: 2, run: [d]}]}"))
	rig.Check(t, err)
	n, err := Start(Config{Name: "a", Spec: given, InMemory: true, Apps: app.Registry{"d": func() app.App { return &diary{log: &journal{}} }}})
	rig.Check(t, err)
	t.Cleanup(func() { _ = n.Shutdown(amply(t), true) })
	rig.Check(t, n.Control().AwaitVersion(amply(t), 1))
	return n, given
}

func TestASpecificationThatWasReadCanBeEditedAndApplied(t *testing.T) {
	t.Parallel()
	n, given := startAlone(t)
	_, fromVersion, err := n.Control().Version(amply(t), 0)
	if err != nil {
		t.Fatal(err)
	}
	for i, read := range []func() *spec.Spec{
		func() *spec.Spec { return fromVersion },
		func() *spec.Spec { return n.Specification().Spec },
		func() *spec.Spec { return given },
	} {
		s := read()
		s.Groups[0].Copies = 3 + i
		applied, err := n.Control().Apply(amply(t), s, admin.ApplyOptions{})
		if err == nil {
			err = n.Control().AwaitVersion(amply(t), applied.Version.Number)
		}
		if units := len(n.Status().Groups); err != nil || applied.Version.Number != uint64(2+i) || units != 3+i {
			t.Fatalf("way %d: version %d, %d units, %v", i, applied.Version.Number, units, err)
		}
	}
}

// scribble overwrites every text that can be reached from v.
func scribble(v reflect.Value) {
	switch v.Kind() {
	case reflect.String:
		if v.CanSet() {
			v.SetString("scribbled")
		}
	case reflect.Pointer, reflect.Interface:
		scribble(v.Elem())
	case reflect.Struct:
		for field, value := range v.Fields() {
			if field.IsExported() {
				scribble(value)
			}
		}
	case reflect.Slice:
		for i := range v.Len() {
			scribble(v.Index(i))
		}
	case reflect.Map:
		for _, value := range v.Seq2() {
			scribble(value)
		}
	default:
	}
}

func TestNoResultSharesTheMembersState(t *testing.T) {
	t.Parallel()
	n, given := startAlone(t)
	ctx, control, unit := amply(t), n.Control(), model.Unit{Group: "g", Copy: "1"}
	if _, err := control.Restart(ctx, unit); err != nil {
		t.Fatal(err)
	}
	results := func() []any {
		_, s, _ := control.Version(ctx, 0)
		why, _ := control.Why(ctx, unit)
		outlook, _ := control.Foresee(ctx, admin.Supposition{Lost: []string{"a"}})
		return []any{s, &why, &outlook, n.Specification(), new(n.Status()), control.History(), control.Wishes(), slices.Collect(control.Events(ctx, model.Since{}))}
	}
	scribble(reflect.ValueOf(append(results(), given)))
	if text, err := json.Marshal(results()); err != nil || strings.Contains(string(text), "scribbled") {
		t.Errorf("%v: %s", err, text)
	}
}
