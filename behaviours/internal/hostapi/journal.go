package hostapi

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/persistence" //nolint:depguard // package persistence is used only to check the journals of users' actors
	"google.golang.org/protobuf/proto"
)

// A Substitute describes a name that an actor will not have again. A persistent actor is safe at or below that name only if its provider
// has the same journal under the lasting name. The two are compared after the replay, and again after the first write, before
// the actor can acknowledge it. The comparison only reads. So it also refuses a provider whose table leads from the two names to different
// keys: such a provider gives the same answers as one that goes by the name.
type Substitute struct {
	// Lasting returns the id that the actor's id stands in for.
	Lasting func(id string) string
	// Why says how the actor has come by its name, and what the user can do.
	Why string
	// Refused, unless it is nil, is called before an actor panics for its name.
	Refused func(name string, why error)
}

// CheckJournals is an option that applies the rule of Substitute to an actor and its named descendants.
func (s Substitute) CheckJournals(props *actor.Props) {
	props.Configure(forNamedChildren(func(parent string) actor.PropsOption {
		below := s
		below.Lasting = func(id string) string { return s.Lasting(parent) + strings.TrimPrefix(id, parent) }
		return below.CheckJournals
	}))
	precedeMiddleware(props, s.checkAfterReplay)
}

func (s Substitute) checkAfterReplay(next actor.ReceiverFunc) actor.ReceiverFunc {
	return func(c actor.ReceiverContext, envelope *actor.MessageEnvelope) {
		next(c, envelope)
		if _, starts := envelope.Message.(*actor.Started); !starts {
			return
		}
		if provider := providerOf(c.Actor()); provider != nil && *provider != nil {
			checked := &checkedProvider{ProviderState: *provider, substitute: s}
			checked.check(c.Self().GetId())
			checked.isProven = false // two journals may be alike by chance, until one is written
			*provider = checked
		}
	}
}

// providerOf returns where an actor's Mixin keeps its provider, or nil. A member checks that field at its start: see cluster/node/host.go.
func providerOf(a actor.Actor) *persistence.ProviderState {
	owner := reflect.Indirect(reflect.ValueOf(a))
	if _, is := a.(persistent); !is || owner.Kind() != reflect.Struct {
		return nil
	}
	mixin := reflect.Indirect(owner.FieldByName("Mixin"))
	if !mixin.CanAddr() || mixin.Type() != reflect.TypeFor[persistence.Mixin]() {
		return nil
	}
	f := mixin.FieldByName("providerState")
	return reflect.NewAt(f.Type(), f.Addr().UnsafePointer()).Interface().(*persistence.ProviderState)
}

// A checkedProvider is the provider of one actor under a Substitute.
type checkedProvider struct {
	persistence.ProviderState
	substitute Substitute
	isProven   bool // both names have led to the same journal, and it was not empty
}

// PersistEvent implements persistence.ProviderState.
func (p *checkedProvider) PersistEvent(name string, index int, event proto.Message) {
	p.ProviderState.PersistEvent(name, index, event)
	p.check(name)
}

// PersistSnapshot implements persistence.ProviderState.
func (p *checkedProvider) PersistSnapshot(name string, index int, snapshot proto.Message) {
	p.ProviderState.PersistSnapshot(name, index, snapshot)
	p.check(name)
}

// check panics if the journal depends on the name.
func (p *checkedProvider) check(name string) {
	if p.isProven {
		return
	}
	journal := p.read(name)
	if slices.EqualFunc(journal, p.read(p.substitute.Lasting(name)), isSameEntry) {
		p.isProven = len(journal) > 0
		return
	}
	if !slices.EqualFunc(journal, p.read(name), isSameEntry) { // a write has arrived between the reads
		return
	}
	why := fmt.Errorf("the persistent actor %s could lose its state: its journal goes by its name, and %s; "+
		"use a provider that ignores the name, or give each group its own actor name", name, p.substitute.Why)
	if p.substitute.Refused != nil {
		p.substitute.Refused(name, why)
	}
	panic(why)
}

// read returns what a start under a name would replay.
func (p *checkedProvider) read(name string) (entries []any) {
	from := 0
	if snapshot, index, has := p.GetSnapshot(name); has {
		entries, from = []any{snapshot}, index
	}
	p.GetEvents(name, from, 0, func(event any) { entries = append(entries, event) })
	return entries
}

func isSameEntry(a, b any) bool {
	first, isProto := a.(proto.Message)
	if second, is := b.(proto.Message); is && isProto {
		return proto.Equal(first, second)
	}
	return reflect.DeepEqual(a, b)
}
