package shape

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"sync"
	"time"
)

// A Drift is a part of a value that comes back from JSON equal, and then behaves differently.
type Drift struct {
	Text    string // names the paths and the remedy
	Consent string // the entry of Contract.Accept that declares it harmless
}

// Drifts returns those of the value that p points to, each once, with paths that begin with name. The value must have no cycle.
func Drifts(name string, p any) []Drift {
	var w walker
	w.walk(name, reflect.ValueOf(p))
	slices.SortFunc(w.extents, func(a, b extent) int { return cmp.Or(cmp.Compare(a.from, b.from), cmp.Compare(a.path, b.path)) })
	var widest extent // of those so far, the one that ends last
	for _, e := range w.extents {
		if e.from < widest.to {
			first, second := min(widest.path, e.path), max(widest.path, e.path)
			w.note(first, "shared", "and "+second+" share memory, and are two copies once they are loaded: keep an index or a key in one place")
		}
		if e.to > widest.to {
			widest = e
		}
	}
	slices.SortFunc(w.drifts, func(a, b Drift) int { return cmp.Compare(a.Consent, b.Consent) })
	return w.drifts
}

// An extent is the memory that a pointer, slice or map refers to.
type extent struct {
	from, to uintptr
	path     string
}

type walker struct {
	extents []extent
	drifts  []Drift
}

func (w *walker) note(path, kind, text string) {
	consent := path + " " + kind
	if !slices.ContainsFunc(w.drifts, func(d Drift) bool { return d.Consent == consent }) {
		w.drifts = append(w.drifts, Drift{path + " " + text, consent})
	}
}

func (w *walker) refer(path string, v reflect.Value, size uintptr) {
	if size > 0 && !v.IsNil() {
		w.extents = append(w.extents, extent{v.Pointer(), v.Pointer() + size, path})
	}
}

func (w *walker) walk(path string, v reflect.Value) {
	if !v.IsValid() {
		return
	}
	t := v.Type()
	switch kind, route := t.Kind(), routeOf(t); {
	case !route.mayDrift:
	case t == timeType:
		if v.CanInterface() && losesRules(v.Interface().(time.Time)) {
			w.note(path, "zone", "loses the rules of its time zone once it is loaded: store UTC, and the zone's name beside it")
		}
	case kind == reflect.Interface:
		w.walk(path, v.Elem())
	case kind == reflect.Pointer:
		w.refer(path, v, t.Elem().Size())
		w.walk(path, v.Elem())
	case kind == reflect.Struct:
		w.walkFields(path, v, route.fields)
		for _, f := range route.embedded {
			if pointer, err := v.FieldByIndexErr(f.Index); err == nil {
				w.refer(path+"."+f.Name, pointer, f.Type.Elem().Size())
			}
		}
	default:
		w.walkElements(path, v)
	}
}

func (w *walker) walkFields(path string, v reflect.Value, fields []field) {
	for _, f := range fields {
		value, _ := v.FieldByIndexErr(f.Index) // invalid behind a nil pointer
		isEmptyMap := value.Kind() == reflect.Map && !value.IsNil() && value.Len() == 0
		if isEmptyMap && f.has("omitempty") && f.Tag.Get("protobuf") == "" {
			w.note(path+"."+f.name, "nil", "is an empty map, and is nil once it is loaded: replace omitempty by omitzero")
		}
		w.walk(path+"."+f.name, value)
	}
}

func (w *walker) walkElements(path string, v reflect.Value) {
	if v.Kind() == reflect.Map {
		w.refer(path, v, 1)
	} else if v.Kind() == reflect.Slice {
		w.refer(path, v, uintptr(v.Len())*v.Type().Elem().Size())
	}
	if !MayDrift(v.Type().Elem()) {
		return
	}
	path += "[]"
	for _, element := range v.Seq2() {
		w.walk(path, element)
	}
}

// losesRules reports whether the zone of a time will change its offset. JSON keeps only the offset, and restores the local zone from that.
func losesRules(t time.Time) bool {
	_, end := t.ZoneBounds()
	return t.Location() != time.Local && !end.IsZero()
}

// MayDrift is false for a type whose values have no Drifts.
func MayDrift(t reflect.Type) bool { return routeOf(t).mayDrift }

// A route says where a walker has to look in the values of a type.
type route struct {
	mayDrift bool
	fields   []field
	embedded []reflect.StructField // the pointers to structs whose fields JSON inlines
}

var routes sync.Map // reflect.Type to route

func routeOf(t reflect.Type) route {
	if known, is := routes.Load(t); is {
		return known.(route)
	}
	var r route
	switch {
	case encodesItself(t): // it answers for its own parts
		r.mayDrift = t == timeType
	case t.Kind() == reflect.Struct:
		isPlain := func(f field) bool { return f.Type.Kind() != reflect.Struct && !MayDrift(f.Type) }
		r.fields = slices.DeleteFunc(fieldsOf(t, nil), isPlain)
		r.embedded = embeddedPointers(t)
		r.mayDrift = len(r.fields)+len(r.embedded) > 0
	default:
		r.mayDrift = slices.Contains([]reflect.Kind{reflect.Pointer, reflect.Interface, reflect.Map, reflect.Slice, reflect.Array}, t.Kind())
	}
	routes.Store(t, r)
	return r
}

func embeddedPointers(t reflect.Type) []reflect.StructField {
	written := fieldsOf(t, nil)
	return slices.DeleteFunc(reflect.VisibleFields(t), func(outer reflect.StructField) bool {
		isInside := func(f field) bool {
			return len(f.Index) > len(outer.Index) && slices.Equal(f.Index[:len(outer.Index)], outer.Index)
		}
		return outer.Type.Kind() != reflect.Pointer || !slices.ContainsFunc(written, isInside)
	})
}

// String returns the text with the consent.
func (d Drift) String() string {
	return fmt.Sprintf("%s; if that is harmless, add to Accept: %q", d.Text, d.Consent)
}
