package journal

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/persistence" //nolint:depguard // package persistence is used only to guard the journals of users' actors
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/plumbing/hostapi"
)

// A writer stands between one incarnation of an actor and its provider.
type writer struct {
	persistence.ProviderState
	name    *string // the journal's name in the actor's Mixin
	fences  fences  // the fences that the actor was below at its replay
	flights *flights
}

// writerOf returns nil unless an actor has replayed its journal below a Fence.
func writerOf(a actor.Actor) *writer {
	mixin, isPersistent := hostapi.MixinOf(a)
	if !isPersistent {
		return nil
	}
	provider := *mixin.Provider
	if checked, is := provider.(*checkedProvider); is {
		provider = checked.ProviderState
	}
	w, _ := provider.(*writer)
	return w
}

// lookEvery is how often a replay that waits looks at the writes in flight.
const lookEvery = 10 * time.Millisecond

// Restart implements persistence.ProviderState. The Mixin calls it when it has taken the actor's name, before the replay. The wait is part
// of the actor's start, and ends when that is abandoned. An actor that a plain parent restarts after a refused write gets no replay either.
func (w *writer) Restart() {
	name := w.fences.journalOf(*w.name)
	*w.name = name
	w.fences.mustBeOpen(name)
	for w.flights.has(name) {
		time.Sleep(lookEvery)
		w.fences.mustBeOpen(name)
	}
	w.ProviderState.Restart()
}

// PersistEvent implements persistence.ProviderState.
func (w *writer) PersistEvent(name string, index int, event proto.Message) {
	w.write(name, func() { w.ProviderState.PersistEvent(name, index, event) })
}

// PersistSnapshot implements persistence.ProviderState.
func (w *writer) PersistSnapshot(name string, index int, snapshot proto.Message) {
	w.write(name, func() { w.ProviderState.PersistSnapshot(name, index, snapshot) })
}

func (w *writer) write(name string, store func()) {
	f := &flight{journal: name, fences: w.fences, since: time.Now()}
	w.flights.add(f)
	defer w.flights.remove(f)
	f.fences.mustBeOpen(name)
	store()
	if slices.ContainsFunc(f.fences, (*Fence).hasLapsed) { // a successor may have started without this write
		panic(fmt.Errorf("the write to the journal %s is uncertain: the lease has ended meanwhile", name))
	}
}

// fences are all that one actor is below.
type fences []*Fence

// refusal returns why the actor may not write, or "".
func (all fences) refusal() string {
	for _, f := range all {
		switch {
		case f.hasLapsed():
			return "its lease has ended"
		case f.isClosed.Load():
			return "it was abandoned"
		}
	}
	return ""
}

func (all fences) mustBeOpen(journal string) {
	if why := all.refusal(); why != "" {
		panic(fmt.Errorf("the journal %s is closed to this actor, because %s", journal, why))
	}
}

// journalOf replaces the substitutes in an actor's name, from the innermost outwards.
func (all fences) journalOf(name string) string {
	sorted := slices.SortedFunc(slices.Values(all), func(a, b *Fence) int { return cmp.Compare(len(b.substitute), len(a.substitute)) })
	for _, f := range slices.Compact(sorted) {
		if below, isBelow := strings.CutPrefix(name, f.substitute); isBelow {
			name = f.own + below
		}
	}
	return name
}
