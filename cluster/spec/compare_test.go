package spec_test

import (
	"reflect"
	"slices"
	"testing"

	"github.com/gendac/gendac/cluster/spec"
)

// TestCompareSaysWhatDiffers, in words, and nothing where only the order or the spelling does.
func TestCompareSaysWhatDiffers(t *testing.T) {
	const from = `
cluster: c
members: {a: {}, b: {}, old: {}}
applications: {x: {command: [/x, "1"]}, y: {}, z: {restarts: 3}}
roles: {both: [x, y]}
groups:
- {name: pair, members: [a, b], pair: {active: [both]}}
- {name: till, copies: 3, on: [a], run: [z]}
- {name: gone, on: [b], run: [y]}
- {name: solo, on: [b], run: [z]}
`
	for _, c := range []struct {
		to   string
		want []string
	}{
		{`
cluster: c
members: {old: {}, b: {}, a: {}}
applications: {x: {command: [/x, "1"]}, y: {start_timeout: 10s}, z: {}}
roles: {both: [x, y]}
groups:
- {name: gone, on: [b], run: [y]}
- {name: pair, members: [a, b], pair: {active: [both]}}
- {name: till, copies: 3, on: [a], run: [z]}
- {name: solo, singleton: [z], on: [b]}
`, nil},
		{`
cluster: c
timing: {settle: 5s}
members: {a: {labels: {zone: x}}, b: {}, new: {}}
applications: {x: {command: [/x, "2"]}, y: {}, z: {}}
roles: {both: [y]}
groups:
- {name: pair, members: [b, a], pair: {active: [both]}}
- {name: till, copies: 2, on: [a], run: [z]}
- {name: came, on: [b], run: [y]}
`, []string{
			`timing: settle: "2s" -> "5s"`,
			`member a: labels: {"zone":"x"}`,
			"member new: added",
			"member old: removed",
			`application x: command: ["/x","1"] -> ["/x","2"]`,
			`role both: applications: ["x","y"] -> ["y"]`,
			"group came: added, and looks like gone with another name",
			"group gone: removed",
			`group pair: on: ["a","b"] -> ["b","a"]`,
			"group solo: removed",
			"group till: copies: 3 -> 2",
		}},
	} {
		a, err := spec.Parse([]byte(from))
		if err != nil {
			t.Fatal(err)
		}
		b, err := spec.Parse([]byte(c.to))
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, change := range spec.Compare(a, b) {
			got = append(got, change.String())
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("differs:\n%q\nwant:\n%q", got, c.want)
		}
	}
}

// TestCompareSeesEveryField sets one field at a time, found by reflection.
func TestCompareSeesEveryField(t *testing.T) {
	type parts struct {
		Spec        spec.Spec
		Member      spec.Member
		Application spec.Application
		Group       spec.Group
	}
	assemble := func(p parts) *spec.Spec {
		s := p.Spec
		if s.Members == nil {
			s.Members = map[string]spec.Member{"m": p.Member}
		}
		if s.Applications == nil {
			s.Applications = map[string]spec.Application{"a": p.Application}
		}
		s.Groups = append(s.Groups, p.Group)
		return &s
	}
	var p parts
	var visit func(path string, v reflect.Value)
	visit = func(path string, v reflect.Value) {
		defer v.SetZero()
		switch v.Kind() {
		case reflect.Struct:
			for i := range v.NumField() {
				visit(path+"."+v.Type().Field(i).Name, v.Field(i))
			}
			return
		case reflect.Pointer:
			v.Set(reflect.New(v.Type().Elem()))
		case reflect.Map:
			v.Set(reflect.MakeMap(v.Type()))
			v.SetMapIndex(reflect.ValueOf("x"), reflect.Zero(v.Type().Elem()))
		case reflect.Slice:
			v.Set(reflect.MakeSlice(v.Type(), 1, 1))
			if g, is := v.Index(0).Addr().Interface().(*spec.Group); is {
				g.Name = "x"
			}
		case reflect.String:
			v.SetString("1")
		case reflect.Bool:
			v.SetBool(true)
		default:
			v.Set(reflect.ValueOf(1).Convert(v.Type()))
		}
		if len(spec.Compare(assemble(parts{}), assemble(p))) == 0 {
			t.Errorf("a change of %s is no difference", path)
		}
	}
	visit("", reflect.ValueOf(&p).Elem())

	large := func(n int64) *spec.Spec {
		return assemble(parts{Application: spec.Application{Config: spec.Config{"id": n}}})
	}
	if len(spec.Compare(large(1<<60), large(1<<60+1))) != 1 {
		t.Error("numbers that differ beyond 53 bits are no difference")
	}
}
