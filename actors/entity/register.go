package entity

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

	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/behaviours/plumbing/shape/statecodec"
	"github.com/gendac/gendac/behaviours/process"
)

// Register lets values of T be messages and replies of entities, beside protobuf messages. They travel and are stored as JSON under the
// name, so keep the name when you rename the type. Call Register in an init function, on every member. T and *T are different types.
// Strings, []byte, bool, int, int64, uint64 and float64 are registered already. OnCall and OnMessage register their types, and Register
// can give those another name.
//
//	func init() { entity.Register[Deposit]("wallet.Deposit") }
//
// In a test, the packages of two releases may each register a type under one name: see gendactest.Upgrade. An entity then gets the type
// whose import path is nearest to that of the package which has called Of or OfProps.
//
// Register panics if the name is empty, if the name or T is registered otherwise, or if JSON would lose a field of T.
func Register[T any](name string) { registry.add(newGoType[T](name)) }

// qualifier matches the package before the name of a type, in the text of reflect.Type.String.
var qualifier = regexp.MustCompile(`[^\s\[\](){},;*]+\.`)

// derive registers T under its own name, unless it has a name or needs none. The name has no package, so that code can move to another.
func derive[T any]() {
	t := reflect.TypeFor[T]()
	if t.Kind() == reflect.Interface || t.Implements(reflect.TypeFor[proto.Message]()) || registry.of(t) != nil {
		return
	}
	derived := newGoType[T](strings.TrimPrefix(qualifier.ReplaceAllString(t.String(), ""), "*"))
	derived.isDerived = true
	registry.add(derived)
}

func newGoType[T any](name string) *goType {
	t := reflect.TypeFor[T]()
	if name == "" || len(name) > maxTypeName || t.Kind() == reflect.Interface {
		panic(fmt.Sprintf("entity: Register[%v](%.40q): give a concrete type, and a name of 1 to %d bytes", t, name, maxTypeName))
	}
	if err := statecodec.Check(new(T)); err != nil {
		panic(fmt.Sprintf("entity: Register[%v]: %v", t, err))
	}
	encode, decode := statecodec.CodecOf[T]()
	return &goType{name: wire.GoPrefix + name, t: t, encode: encode, decode: decode}
}

func init() {
	Register[string]("string")
	Register[[]byte]("bytes")
	Register[bool]("bool")
	Register[int]("int")
	Register[int64]("int64")
	Register[uint64]("uint64")
	Register[float64]("float64")
}

const maxTypeName = 200

// A goType is a registered type.
type goType struct {
	name   string // with wire.GoPrefix
	t      reflect.Type
	encode func(buf []byte, msg any) ([]byte, error)
	decode func(body []byte) (any, error)

	isDerived bool // a handler has named it. Other types may have that name too, and Register may give it another
}

type goTypes struct {
	adding  sync.Mutex
	handled sync.Map // the key is a handledIn for each handler of Of; Kind.App sets the value to Kind.Accept
	byType  sync.Map // reflect.Type to *goType

	// byName is replaced as a whole. There are several types of a derived name, and in a test.
	byName atomic.Pointer[map[string][]*goType]
}

var registry goTypes

func (r *goTypes) add(next *goType) {
	r.adding.Lock()
	defer r.adding.Unlock()
	switch former := r.of(next.t); {
	case former == nil:
	case next.isDerived, !former.isDerived && former.name == next.name:
		return
	case !former.isDerived:
		panic(next.clashWith(former))
	default:
		r.setNamed(former.name, slices.DeleteFunc(slices.Clone(r.named(former.name)), func(known *goType) bool { return known == former }))
	}
	others := r.named(next.name)
	for _, other := range others {
		theirs, ours := packageOf(other.t), packageOf(next.t)
		isOtherRelease := testing.Testing() && theirs != ours && theirs != "" && ours != ""
		if !isOtherRelease && !other.isDerived && !next.isDerived {
			panic(next.clashWith(other))
		}
	}
	r.byType.Store(next.t, next)
	r.setNamed(next.name, append(slices.Clone(others), next))
}

type handledIn struct {
	group   string
	message reflect.Type
}

// checkMeant refuses a message that a group would take for another type of its name. It knows the groups of this program.
func (r *goTypes) checkMeant(group, name string, msg any) error {
	namesakes := r.named(name)
	if len(namesakes) < 2 {
		return nil
	}
	handles := func(known *goType) bool {
		_, has := r.handled.Load(handledIn{group, known.t})
		return has
	}
	sent, meant := r.of(reflect.TypeOf(msg)), slices.IndexFunc(namesakes, handles)
	if sent == nil || !sent.isDerived || handles(sent) || meant < 0 {
		return nil
	}
	return fmt.Errorf("the group %s has no handler for %v, but for %v", group, sent.t, namesakes[meant].t)
}

func (t *goType) clashWith(other *goType) string {
	return fmt.Sprintf("entity: Register[%v](%q): %v is registered as %q", t.t, t.name[len(wire.GoPrefix):], other.t, other.name[len(wire.GoPrefix):])
}

// of returns nil for a type that is not registered.
func (r *goTypes) of(t reflect.Type) *goType {
	found, _ := r.byType.Load(t)
	known, _ := found.(*goType)
	return known
}

func (r *goTypes) names() map[string][]*goType {
	if all := r.byName.Load(); all != nil {
		return *all
	}
	return nil
}

func (r *goTypes) named(name string) []*goType { return r.names()[name] }

// setNamed is called with adding held.
func (r *goTypes) setNamed(name string, types []*goType) {
	next := map[string][]*goType{}
	maps.Copy(next, r.names())
	next[name] = types
	r.byName.Store(&next)
}

// intern returns the name of a message's type. It allocates nothing for a type that this program knows.
func (r *goTypes) intern(name []byte) string {
	if types := r.names()[string(name)]; len(types) > 0 {
		return types[0].name
	}
	return process.TypeName(name)
}

// packageOf returns the import path of a named type or of a pointer to one, and otherwise nothing.
func packageOf(t reflect.Type) string {
	switch {
	case t == nil:
		return ""
	case t.Kind() == reflect.Pointer:
		return t.Elem().PkgPath()
	}
	return t.PkgPath()
}

// nearest returns the type whose import path shares the most elements with that of a release; nil if there are two.
func nearest(types []*goType, release string) (best *goType) {
	want, most := strings.Split(release+"/", "/"), -1
	for _, known := range types {
		path, n := strings.Split(packageOf(known.t)+"/", "/"), 0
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

func (r *goTypes) find(t reflect.Type) (*goType, error) {
	known := r.of(t)
	if known == nil && t != nil {
		other := reflect.PointerTo(t)
		if t.Kind() == reflect.Pointer {
			other = t.Elem()
		}
		if r.of(other) != nil {
			return nil, fmt.Errorf("%v is not registered, but %v is: send that", t, other)
		}
	}
	if known == nil {
		return nil, fmt.Errorf("%v is neither a protobuf message nor registered with entity.Register, and this program has no handler for it", t)
	}
	return known, nil
}

// packGo is pack for a value that is no protobuf message.
func packGo(buf []byte, msg any) (name string, body []byte, err error) {
	known, err := registry.find(reflect.TypeOf(msg))
	if err != nil {
		return "", nil, err
	}
	body, err = known.encode(buf, msg)
	return known.name, body, err
}

func unpackGo(name string, body []byte, release string) (any, error) {
	switch types := registry.named(name); len(types) {
	case 0:
		return nil, fmt.Errorf("the type %.200q is not registered with entity.Register on this member, and has no handler", name[len(wire.GoPrefix):])
	case 1:
		return types[0].decode(body)
	default:
		if known := nearest(types, release); known != nil {
			return known.decode(body)
		}
		return nil, fmt.Errorf("%s and %s both register %q, and %s belongs to neither: call entity.Of or OfProps in the package of the one that is meant",
			packageOf(types[0].t), packageOf(types[1].t), name[len(wire.GoPrefix):], release)
	}
}
