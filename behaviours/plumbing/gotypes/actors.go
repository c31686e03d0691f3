package gotypes

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
)

// An entity knows which type it expects, so a short name serves it. Any other actor takes any message. So between actors a derived name has
// its package, and a value and a pointer have different names. Each registered type crosses in both forms.

// An actorTypes is the registry under the names that actors use. It is made anew after each change.
type actorTypes struct {
	byType map[reflect.Type]*Type
	byName map[string][]*Type
}

var ofActors atomic.Pointer[actorTypes]

func forActors() *actorTypes {
	if all := ofActors.Load(); all != nil {
		return all
	}
	adding.Lock()
	defer adding.Unlock()
	all := &actorTypes{byType: map[reflect.Type]*Type{}, byName: map[string][]*Type{}}
	for _, known := range byType.Range {
		all.addBothForms(known.(*Type))
	}
	ofActors.Store(all)
	return all
}

func (all *actorTypes) addBothForms(known *Type) {
	other, mark := reflect.PointerTo(known.Go), "*"
	if known.Go.Kind() == reflect.Pointer {
		other, mark = known.Go.Elem(), "="
	}
	name := known.Name[len(Prefix):]
	otherName := mark + name
	if known.IsDerived {
		name, otherName = known.Go.String(), other.String()
	}
	all.add(known.Go, name)
	if Of(other) == nil {
		all.add(other, otherName)
	}
}

func (all *actorTypes) add(t reflect.Type, name string) {
	added, err := newType(t, "unnamed")
	if err != nil || all.byType[t] != nil { // a pointer to an interface has no other form
		return
	}
	added.Name = Prefix + strings.ReplaceAll(name, "/", ".") // the URL of a protobuf Any ends at its last slash
	all.byType[t] = added
	all.byName[added.Name] = append(all.byName[added.Name], added)
}

// ErrUndeclared is in the errors of Marshal and Unmarshal for a type that this program has not declared.
var ErrUndeclared = errors.New("is neither a protobuf message nor declared")

func undeclared(name string) error {
	return fmt.Errorf("%.200s %w: add a value of it to process.RegisterTypes, in the program of every member", name, ErrUndeclared)
}

// Marshal appends a message of an actor to buf, and returns the name of its type.
func Marshal(buf []byte, msg any) (name string, body []byte, err error) {
	all := forActors()
	known := all.byType[reflect.TypeOf(msg)]
	if known == nil {
		return "", nil, undeclared(reflect.TypeOf(msg).String())
	}
	if _, err := all.sole(known.Name); err != nil {
		return "", nil, err
	}
	if body, err = known.Encode(buf, msg); err != nil {
		return "", nil, fmt.Errorf("%T: %w", msg, err)
	}
	return known.Name, body, nil
}

// Unmarshal is the inverse of Marshal. The message shares no memory with body.
func Unmarshal(name string, body []byte) (any, error) {
	known, err := forActors().sole(name)
	if err != nil {
		return nil, err
	}
	msg, err := known.Decode(body)
	if err != nil {
		return nil, fmt.Errorf("%v: %w", known.Go, err)
	}
	return msg, nil
}

func (all *actorTypes) sole(name string) (*Type, error) {
	switch types := all.byName[name]; len(types) {
	case 0:
		return nil, undeclared(strings.TrimPrefix(name, Prefix))
	case 1:
		return types[0], nil
	default:
		packages := []string{PackageOf(types[0].Go), PackageOf(types[1].Go)}
		slices.Sort(packages)
		return nil, fmt.Errorf("%s both have a type named %s: give one of them another name with entity.Register", strings.Join(packages, " and "), name[len(Prefix):])
	}
}

// InternForActors is Intern for the names of Marshal.
func InternForActors(name []byte) (_ string, isKnown bool) {
	if types := forActors().byName[string(name)]; len(types) > 0 {
		return types[0].Name, true
	}
	return "", false
}

// Declare is Derive for the messages of actors. It refuses a type of which every value would arrive changed, or not at all.
func Declare(t reflect.Type) error {
	if err := Derive(t); err != nil {
		return err
	}
	known := forActors().byType[t]
	if known == nil { // a protobuf message
		return nil
	}
	if field := unfit(t, t.String(), map[reflect.Type]bool{}); field != "" {
		return fmt.Errorf("JSON cannot carry %s: use a concrete type that has data, or tag the field `json:\"-\"`", field)
	}
	_, err := forActors().sole(known.Name)
	return err
}
