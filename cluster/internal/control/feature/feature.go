// Package feature keeps a cluster of mixed versions from using what one of its members does not know.
//
// A feature is a field of the specification, a kind or field of a wish, or a name of named.go, that release 0969cec does not have.
// Fields and kinds are derived from the types, so adding one needs no change here. Each member announces Known; a member that
// announces nothing knows none.
package feature

import (
	"cmp"
	_ "embed"
	"maps"
	"math"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// baseline lists the fields and wish kinds of release 0969cec. It never changes.
//
//go:embed baseline.txt
var baseline string

const (
	wishField = "wish."
	wishKind  = "wish:"
)

// Known returns the features of this program, sorted. The result must not be modified.
func Known() []string { return known() }

var known = sync.OnceValue(func() []string { return declared().features() })

func declared() set {
	s := set{}
	s.addType("", reflect.TypeFor[spec.Spec]())
	s.addType(wishField, reflect.TypeFor[model.Wish]())
	for kind := range model.Asked(math.MaxUint8) {
		if name, err := kind.MarshalText(); err == nil {
			s[wishKind+string(name)] = true
		}
	}
	for _, name := range named {
		s[name] = true
	}
	return s
}

// OfSpec returns the features that a specification uses.
func OfSpec(of *spec.Spec) []string {
	s := set{}
	s.addValue("", reflect.ValueOf(of))
	return s.features()
}

// OfChange returns the features that are needed to go from one specification to the next. Those in use already are left out, so
// that an outdated member does not block unrelated changes.
func OfChange(was, next *spec.Spec) []string {
	return without(OfSpec(next), OfSpec(was))
}

// OfWish returns the features that a wish uses.
func OfWish(w model.Wish) []string {
	s := set{wishKind + w.What.String(): true}
	s.addValue(wishField, reflect.ValueOf(w))
	return s.features()
}

func without(all, some []string) []string {
	return slices.DeleteFunc(slices.Clone(all), func(name string) bool { return slices.Contains(some, name) })
}

// A set has fields by their JSON path, without map keys and indexes: applications.check.grace.
type set map[string]bool

func (s set) features() []string {
	return without(slices.Sorted(maps.Keys(s)), strings.Fields(baseline))
}

// addType adds every field that a value of type t can have.
func (s set) addType(prefix string, t reflect.Type) {
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		s.addType(prefix, t.Elem())
	case reflect.Struct:
		for i := range t.NumField() {
			if name := jsonName(t.Field(i)); name != "" {
				s[prefix+name] = true
				s.addType(prefix+name+".", t.Field(i).Type)
			}
		}
	default:
	}
}

// addValue adds every field that is set in v.
func (s set) addValue(prefix string, v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		s.addValue(prefix, v.Elem())
	case reflect.Slice, reflect.Array, reflect.Map:
		for _, element := range v.Seq2() {
			s.addValue(prefix, element)
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if name := jsonName(v.Type().Field(i)); name != "" && !empty(v.Field(i)) {
				s[prefix+name] = true
				s.addValue(prefix+name+".", v.Field(i))
			}
		}
	default:
	}
}

func empty(v reflect.Value) bool {
	return v.IsZero() || (v.Kind() == reflect.Slice || v.Kind() == reflect.Map) && v.Len() == 0
}

// jsonName is empty for a field that is not stored.
func jsonName(f reflect.StructField) string {
	name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
	if !f.IsExported() || name == "-" {
		return ""
	}
	return cmp.Or(name, f.Name)
}
