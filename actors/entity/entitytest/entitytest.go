// Package entitytest runs the handlers of entities in a unit test, without a cluster.
//
//	entitytest.Run(t, func(t *testing.T, k *entitytest.Kit) {
//		_, err := entity.Ask(t.Context(), k.In("accounts"), "ann", Deposit{Cents: 50})
//		k.Advance(24 * time.Hour)
//		account := entitytest.State[Account](k, "accounts", "ann")
//	}, accounts)
//
// Turns, undo, durable messages and reminders are those of production. Time is virtual, and state is kept in memory whatever Config.Store
// says. The handlers of entity.Of get a freshly decoded state in each turn, and a state that would raise the alarm state-drifts fails the test.
package entitytest

import (
	"sync"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/behaviours/plumbing/shape"
	"github.com/gendac/gendac/behaviours/plumbing/shape/statecodec"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

// A Kit runs some kinds of entities. Call its methods in the goroutine of the test.
type Kit struct {
	t      testing.TB
	member *member

	mu      sync.Mutex
	sent    []Sent
	drifted map[string]bool
}

// A Sent is a durable message that a turn has stored.
type Sent struct {
	From, To entity.Address
	Message  any
	Name     string    // of entity.Named
	Due      time.Time // zero: it has no delay and no name
}

// rehearsed is what the application of a kind offers to this package.
type rehearsed interface {
	app.App
	Rehearse(sent func(storage.Message, any), drifted func(string))
	Contract() shape.Contract
}

// Run calls test with a kit of the kinds, in a bubble of testing/synctest. Messages to other groups are shown, and not delivered.
func Run(t *testing.T, test func(*testing.T, *Kit), kinds ...*entity.Kind) {
	t.Helper()
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		k := &Kit{t: t, drifted: map[string]bool{}, member: &member{system: system, apps: map[string]app.App{}}}
		closeDict, err := k.member.openDict(t.Context())
		k.check(err)
		defer closeDict()
		for _, kind := range kinds {
			inMemory := *kind
			inMemory.Config.Store = nil
			a := inMemory.App()().(rehearsed)
			a.Rehearse(k.noteSent, k.noteDrift)
			k.member.apps[kind.Group()] = a
		}
		defer k.member.stop()
		k.check(k.member.start())
		test(t, k)
		k.settle()
	})
}

func (k *Kit) check(err error) {
	k.t.Helper()
	if err != nil {
		k.t.Fatalf("entitytest: %v", err)
	}
}

func (k *Kit) noteSent(m storage.Message, content any) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.sent = append(k.sent, Sent{From: m.From, To: m.To, Message: content, Name: m.Name, Due: m.Due})
}

func (k *Kit) noteDrift(why string) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if !k.drifted[why] {
		k.drifted[why] = true
		k.t.Errorf("entitytest: %s", why)
	}
}

// settle lets the messages without a delay arrive.
func (k *Kit) settle() { actorstest.Sleep(0) }

// In returns the way to the entities of a group, for entity.Ask and its siblings.
func (k *Kit) In(group string) *entity.Group { return entity.In(group, k.member.Group) }

// Sent returns the durable messages that were stored since its last call, in their order.
func (k *Kit) Sent() []Sent {
	k.settle()
	k.mu.Lock()
	defer k.mu.Unlock()
	sent := k.sent
	k.sent = nil
	return sent
}

// State returns what is stored for a key, or the zero S if nothing is.
func State[S any](k *Kit, group, key string) *S {
	k.t.Helper()
	k.settle()
	if k.member.apps[group] == nil {
		k.t.Fatalf("entitytest: Run has got no kind %q", group)
	}
	state := new(S)
	if record, has := k.member.dict.Find(dictstore.PrefixOf(group).State(key)); has {
		_, payload, err := statecodec.Split(record.Value)
		k.check(err)
		k.check(statecodec.Unmarshal(payload, state))
	}
	return state
}

// awake is for how long the entities run before and after a message is due.
const awake = time.Minute

// Advance moves time on, and delivers each message when it is due. The entities are stopped while none is near, so a year costs little.
func (k *Kit) Advance(d time.Duration) {
	k.t.Helper()
	for end := time.Now().Add(d); time.Now().Before(end); {
		actorstest.Sleep(min(awake, time.Until(end)))
		next, err := k.member.nextDue(k.t.Context(), end)
		k.check(err)
		if idle := time.Until(next) - awake/2; idle > awake {
			k.member.stop()
			time.Sleep(idle)
			k.check(k.member.start())
		}
	}
}
