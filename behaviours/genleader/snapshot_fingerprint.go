package genleader

import (
	"hash/maphash"
	"math"
	"reflect"
)

// fingerprintDepth bounds the structs and pointers that a fingerprint goes through.
const fingerprintDepth = 6

var fingerprintSeed = maphash.MakeSeed()

// fingerprint hashes the numbers and strings in a behaviour, and the lengths of its maps and slices. Two different fingerprints show
// that the behaviour has changed; equal ones show nothing. It reads only what no other goroutine should write: it leaves out structs with
// a field of package sync, and follows pointers only to types of the behaviour's own package.
func fingerprint(b Behaviour) uint64 {
	var h maphash.Hash
	h.SetSeed(fingerprintSeed)
	if v := reflect.Indirect(reflect.ValueOf(b)); v.IsValid() {
		hashValue(&h, v, v.Type().PkgPath(), fingerprintDepth)
	}
	return h.Sum64()
}

func hashValue(h *maphash.Hash, v reflect.Value, ownPackage string, depth int) {
	switch kind := v.Kind(); {
	case depth == 0:
	case v.CanInt():
		maphash.WriteComparable(h, v.Int())
	case v.CanUint():
		maphash.WriteComparable(h, v.Uint())
	case v.CanFloat():
		maphash.WriteComparable(h, math.Float64bits(v.Float()))
	case kind == reflect.Bool:
		maphash.WriteComparable(h, v.Bool())
	case kind == reflect.String:
		text := v.String()
		maphash.WriteComparable(h, len(text))
		maphash.WriteComparable(h, text[:min(len(text), 64)])
	case kind == reflect.Map || kind == reflect.Slice:
		maphash.WriteComparable(h, v.Len())
	case kind == reflect.Pointer && !v.IsNil() && v.Type().Elem().PkgPath() == ownPackage:
		hashValue(h, v.Elem(), ownPackage, depth-1)
	case kind == reflect.Struct && !isShared(v.Type()):
		for i := range v.NumField() {
			hashValue(h, v.Field(i), ownPackage, depth-1)
		}
	}
}

// isShared says whether a struct is made for several goroutines.
func isShared(t reflect.Type) bool {
	if t.PkgPath() == "sync/atomic" {
		return true
	}
	for i := range t.NumField() {
		field := t.Field(i).Type
		if field.Kind() == reflect.Pointer {
			field = field.Elem()
		}
		if field.PkgPath() == "sync" {
			return true
		}
	}
	return false
}
