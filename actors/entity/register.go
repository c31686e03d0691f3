package entity

import (
	"fmt"
	"reflect"
	"slices"
	"sync"

	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/behaviours/plumbing/gotypes"
	"github.com/gendac/gendac/behaviours/process"
)

// Register lets values of T be messages and replies of entities, beside protobuf messages. They travel and are stored as JSON under the
// name, so keep the name when you rename the type. Call Register in an init function, on every member. T and *T are different types.
// Strings, []byte, bool, int, int64, uint64 and float64 are registered already. OnCall and OnMessage register their types, and Register
// can give those another name. The registry is that of process.RegisterTypes.
//
//	func init() { entity.Register[Deposit]("wallet.Deposit") }
//
// In a test, the packages of two releases may each register a type under one name: see gendactest.Upgrade. An entity then gets the type
// whose import path is nearest to that of the package which has called Of or OfProps.
//
// Register panics if the name is empty, if the name or T is registered otherwise, or if JSON would lose a field of T.
func Register[T any](name string) {
	if err := gotypes.Register(reflect.TypeFor[T](), name); err != nil {
		panic(fmt.Sprintf("entity: Register[%v](%.40q): %v", reflect.TypeFor[T](), name, err))
	}
}

// derive registers the type of a handler's message or reply.
func derive[T any]() {
	if err := gotypes.Derive(reflect.TypeFor[T]()); err != nil {
		panic(fmt.Sprintf("entity: Register[%v]: %v", reflect.TypeFor[T](), err))
	}
}

// internType returns the name of a message's type. It allocates nothing for a type that this program knows.
func internType(name []byte) string {
	if known, is := gotypes.Intern(name); is {
		return known
	}
	return process.TypeName(name)
}

// handled has a handledIn for each handler of Of. Kind.App sets the value to Kind.Accept.
var handled sync.Map

type handledIn struct {
	group   string
	message reflect.Type
}

// checkMeant refuses a message that a group would take for another type of its name. It knows the groups of this program.
func checkMeant(group, name string, msg any) error {
	namesakes := gotypes.Named(name)
	if len(namesakes) < 2 {
		return nil
	}
	handles := func(known *gotypes.Type) bool {
		_, has := handled.Load(handledIn{group, known.Go})
		return has
	}
	sent, meant := gotypes.Of(reflect.TypeOf(msg)), slices.IndexFunc(namesakes, handles)
	if sent == nil || !sent.IsDerived || handles(sent) || meant < 0 {
		return nil
	}
	return fmt.Errorf("the group %s has no handler for %v, but for %v", group, sent.Go, namesakes[meant].Go)
}

func findType(t reflect.Type) (*gotypes.Type, error) {
	known := gotypes.Of(t)
	if known == nil && t != nil {
		other := reflect.PointerTo(t)
		if t.Kind() == reflect.Pointer {
			other = t.Elem()
		}
		if gotypes.Of(other) != nil {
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
	known, err := findType(reflect.TypeOf(msg))
	if err != nil {
		return "", nil, err
	}
	body, err = known.Encode(buf, msg)
	return known.Name, body, err
}

func unpackGo(name string, body []byte, release string) (any, error) {
	switch types := gotypes.Named(name); len(types) {
	case 0:
		return nil, fmt.Errorf("the type %.200q is not registered with entity.Register on this member, and has no handler", name[len(wire.GoPrefix):])
	case 1:
		return types[0].Decode(body)
	default:
		if known := gotypes.Nearest(types, release); known != nil {
			return known.Decode(body)
		}
		return nil, fmt.Errorf("%s and %s both register %q, and %s belongs to neither: call entity.Of or OfProps in the package of the one that is meant",
			gotypes.PackageOf(types[0].Go), gotypes.PackageOf(types[1].Go), name[len(wire.GoPrefix):], release)
	}
}
