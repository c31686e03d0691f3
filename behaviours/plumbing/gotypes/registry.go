// Package gotypes is not for users. It is the registry of the Go types that are messages beside protobuf's, for entities and for all other
// actors. They travel as JSON.
package gotypes

import (
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/plumbing/shape/statecodec"
)

// Prefix begins the name of a Type. No name of a protobuf message has a colon.
const Prefix = "go:"

// MaxName is the greatest length of a name, without Prefix.
const MaxName = 200

// A Type is a registered type.
type Type struct {
	Name   string // the name begins with Prefix
	Go     reflect.Type
	Encode statecodec.Encoder
	Decode statecodec.Decoder

	IsDerived bool // the name is that of the type, without its package. Other types may have it too, and Register may give the type another
}

func newType(t reflect.Type, name string) (*Type, error) {
	if name == "" || len(name) > MaxName || t.Kind() == reflect.Interface {
		return nil, fmt.Errorf("give a concrete type, and a name of 1 to %d bytes instead of %.40q", MaxName, name)
	}
	if err := statecodec.Check(reflect.New(t).Interface()); err != nil {
		return nil, err
	}
	encode, decode := statecodec.CodecOf(t)
	return &Type{Name: Prefix + name, Go: t, Encode: encode, Decode: decode}, nil
}

var (
	adding sync.Mutex
	byType sync.Map // reflect.Type to *Type

	// byName is replaced as a whole. Several types can share a derived name, and in a test two releases can share any name.
	byName atomic.Pointer[map[string][]*Type]
)

func init() {
	for name, zero := range map[string]any{
		"string": "", "bytes": []byte{}, "bool": false, "int": 0, "int64": int64(0), "uint64": uint64(0), "float64": 0.0,
	} {
		if err := Register(reflect.TypeOf(zero), name); err != nil {
			panic(err)
		}
	}
}

// Register gives a type a name.
func Register(t reflect.Type, name string) error {
	named, err := newType(t, name)
	if err != nil {
		return err
	}
	return add(named)
}

// qualifier matches the package before the name of a type, in the text of reflect.Type.String.
var qualifier = regexp.MustCompile(`[^\s\[\](){},;*]+\.`)

// Derive registers a type under its own name, unless it has a name or needs none. The name has no package, so that code can move to another.
func Derive(t reflect.Type) error {
	if t.Kind() == reflect.Interface || t.Implements(reflect.TypeFor[proto.Message]()) || Of(t) != nil {
		return nil
	}
	derived, err := newType(t, strings.TrimPrefix(qualifier.ReplaceAllString(t.String(), ""), "*"))
	if err != nil {
		return err
	}
	derived.IsDerived = true
	return add(derived)
}

func add(next *Type) error {
	adding.Lock()
	defer adding.Unlock()
	former := Of(next.Go)
	switch {
	case former == nil:
	case next.IsDerived, !former.IsDerived && former.Name == next.Name:
		return nil
	case !former.IsDerived:
		return former.clash()
	}
	for _, other := range Named(next.Name) {
		theirs, ours := PackageOf(other.Go), PackageOf(next.Go)
		isOtherRelease := testing.Testing() && theirs != ours && theirs != "" && ours != ""
		if !isOtherRelease && !other.IsDerived && !next.IsDerived {
			return other.clash()
		}
	}
	if former != nil {
		setNamed(former.Name, slices.DeleteFunc(slices.Clone(Named(former.Name)), func(known *Type) bool { return known == former }))
	}
	byType.Store(next.Go, next)
	setNamed(next.Name, append(slices.Clone(Named(next.Name)), next))
	ofActors.Store(nil)
	return nil
}

func (t *Type) clash() error { return fmt.Errorf("%v is registered as %q", t.Go, t.Name[len(Prefix):]) }

// Of returns nil for a type that is not registered.
func Of(t reflect.Type) *Type {
	found, _ := byType.Load(t)
	known, _ := found.(*Type)
	return known
}

func names() map[string][]*Type {
	if all := byName.Load(); all != nil {
		return *all
	}
	return nil
}

// Named returns the types of a name.
func Named(name string) []*Type { return names()[name] }

// setNamed is called with adding held.
func setNamed(name string, types []*Type) {
	next := map[string][]*Type{}
	maps.Copy(next, names())
	next[name] = types
	byName.Store(&next)
}

// Intern returns the name of a registered type as a string, without an allocation.
func Intern(name []byte) (_ string, isKnown bool) {
	if types := names()[string(name)]; len(types) > 0 {
		return types[0].Name, true
	}
	return "", false
}

// PackageOf returns the import path of a named type or of a pointer to one, and otherwise nothing.
func PackageOf(t reflect.Type) string {
	switch {
	case t == nil:
		return ""
	case t.Kind() == reflect.Pointer:
		return t.Elem().PkgPath()
	}
	return t.PkgPath()
}

// Nearest returns the type whose import path shares the most elements with that of a release; nil if there are two.
func Nearest(types []*Type, release string) (best *Type) {
	want, most := strings.Split(release+"/", "/"), -1
	for _, known := range types {
		path, n := strings.Split(PackageOf(known.Go)+"/", "/"), 0
		for n < min(len(path), len(want)) && path[n] == want[n] {
			n++
		}
		switch {
		case n > most:
			best, most = known, n
		case n == most:
			best = nil
		}
	}
	return best
}
