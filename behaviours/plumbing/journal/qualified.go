package journal

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/persistence" //nolint:depguard // package persistence is used only to check the journals of users' actors
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/plumbing/hostapi"
)

// A Qualified describes the name NAME@GROUP, which an actor gets on a member where another group has NAME. A persistent actor is safe at or
// below that name only if its provider has the same journal under NAME. The two are compared after the replay, and again after the first
// write, before the actor can acknowledge it. The comparison only reads. So it also refuses a provider whose table leads from the two names
// to different keys: such a provider gives the same answers as one that goes by the name.
type Qualified struct {
	// Own is NAME.
	Own string
	// Refused is called before an actor panics for its name.
	Refused func(why error)
}

// CheckJournals is an option that applies the rule of Qualified to an actor and its named descendants.
func (q Qualified) CheckJournals(props *actor.Props) {
	props.Configure(hostapi.ForNamedChildren(q.CheckJournals))
	hostapi.PrecedeMiddleware(props, q.checkAfterReplay)
}

// unqualified returns the name that an actor has on a member without the other group.
func (q Qualified) unqualified(name string) string {
	if _, below, isBelow := strings.Cut(strings.TrimPrefix(name, q.Own), "/"); isBelow {
		return q.Own + "/" + below
	}
	return q.Own
}

func (q Qualified) checkAfterReplay(next actor.ReceiverFunc) actor.ReceiverFunc {
	return func(c actor.ReceiverContext, envelope *actor.MessageEnvelope) {
		next(c, envelope)
		if _, starts := envelope.Message.(*actor.Started); !starts {
			return
		}
		if mixin, is := hostapi.MixinOf(c.Actor()); is && *mixin.Provider != nil {
			checked := &checkedProvider{ProviderState: *mixin.Provider, qualified: q}
			checked.check(*mixin.Name)
			checked.isProven = false // two journals may be alike by chance, until one is written
			*mixin.Provider = checked
		}
	}
}

// A checkedProvider is the provider of one actor under a Qualified.
type checkedProvider struct {
	persistence.ProviderState
	qualified Qualified
	isProven  bool // both names have led to the same journal, and it was not empty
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
	if slices.EqualFunc(journal, p.read(p.qualified.unqualified(name)), isSameEntry) {
		p.isProven = len(journal) > 0
		return
	}
	if !slices.EqualFunc(journal, p.read(name), isSameEntry) { // a write has arrived between the reads
		return
	}
	why := fmt.Errorf("the persistent actor %s could lose its state: its journal goes by its name, and another group has the name %s on this member; "+
		"use a provider that ignores the name, or give each group its own actor name", name, p.qualified.Own)
	p.qualified.Refused(why)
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
