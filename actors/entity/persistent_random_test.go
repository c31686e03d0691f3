package entity_test

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/persistence" //nolint:depguard // package persistence is used only to check the journals of users' actors
	"google.golang.org/protobuf/types/known/wrapperspb"
	"pgregory.net/rapid"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/plumbing/hangs"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	_ "github.com/gendac/gendac/bench/seeded"
)

const keeperTimeout = 3 * time.Second

// A bookkeeper is an entity with a persistent child, and what its callers have seen.
type bookkeeper struct {
	mu         sync.Mutex
	handled    map[string]int // how often, by cast
	lacksSince time.Time      // when the latest actor has started under a substitute name; zero if it has its own, or has ended
	latest     *actor.PID
}

func (k *bookkeeper) props() *actor.Props {
	provider := journalsByName{newSnapshots()}
	book := actor.PropsFromProducer(func() actor.Actor { return &journaled{} }, actor.WithReceiverMiddleware(persistence.Using(provider)))
	return actor.PropsFromFunc(func(c actor.Context) {
		k.note(c)
		switch msg := c.Message().(type) {
		case *actor.Started:
			_, _ = c.SpawnNamed(book, "book")
			time.Sleep(5 * time.Millisecond)
		case *wrapperspb.Int64Value:
			time.Sleep(time.Duration(msg.GetValue()))
			c.RequestWithCustomSender(c.ActorSystem().NewLocalPID(c.Self().GetId()+"/book"), wrapperspb.Int64(0), c.Sender())
		}
	})
}

func (k *bookkeeper) note(c actor.Context) {
	k.mu.Lock()
	defer k.mu.Unlock()
	switch msg := c.Message().(type) {
	case *actor.Started:
		k.latest, k.lacksSince = c.Self(), time.Time{}
		if strings.Contains(c.Self().GetId(), "#") {
			k.lacksSince = time.Now()
		}
	case *actor.Stopping:
		if k.latest == c.Self() {
			k.lacksSince = time.Time{}
		}
	case *wrapperspb.Int64Value:
		if k.latest == c.Self() && time.Duration(msg.GetValue()) > keeperTimeout { // it will be abandoned, and then needs no book
			k.lacksSince = time.Time{}
		}
	case *wrapperspb.StringValue:
		k.handled[msg.GetValue()]++
	}
}

func (k *bookkeeper) hasLackedItsBookForLong() bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return !k.lacksSince.IsZero() && time.Since(k.lacksSince) > 26*time.Second
}

// A keeperStep is a hang of the entity, a call, a cast or a pause.
type keeperStep struct {
	What string
	Last time.Duration
}

// play returns what is wrong.
func (k *bookkeeper) play(t *testing.T, s *site, steps []keeperStep) (problems []string) {
	call := func(busy time.Duration) (book string) {
		name, _ := entity.Call[*wrapperspb.StringValue](t.Context(), s.Group, "a", wrapperspb.Int64(int64(busy)))
		return name.GetValue()
	}
	own := call(0)
	var sent []string
	var hangsEnd []time.Time
	for i, step := range steps {
		switch step.What {
		case "hang":
			if hangsEnd = slices.DeleteFunc(hangsEnd, time.Now().After); len(hangsEnd) == 2 {
				continue // a key with three abandoned actors refuses all messages
			}
			hangsEnd = append(hangsEnd, time.Now().Add(step.Last+time.Second))
			call(step.Last)
			actorstest.Sleep(10 * time.Second) // a cast to an actor that is about to be abandoned may be lost
		case "call":
			if book := call(0); book != "" && book != own {
				problems = append(problems, fmt.Sprintf("step %d: %s has answered", i, book))
			}
		case "cast":
			if s.Group.Cast(t.Context(), "a", wrapperspb.String(fmt.Sprint(i))) == nil {
				sent = append(sent, fmt.Sprint(i))
			}
		case "pause":
			actorstest.Sleep(step.Last)
		}
		if k.hasLackedItsBookForLong() && len(hangs.DownActors(s.system)) == 0 {
			problems = append(problems, fmt.Sprintf("step %d: the book is down without an alarm", i))
		}
	}
	actorstest.Sleep(3 * time.Minute)
	if book, down := call(0), hangs.DownActors(s.system); own == "" || book != own || len(down) > 0 {
		problems = append(problems, fmt.Sprintf("in the end the book is %q, want %q, and the alarms are %v", book, own, down))
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, cast := range sent {
		if k.handled[cast] != 1 {
			problems = append(problems, fmt.Sprintf("the cast of step %s was handled %d times", cast, k.handled[cast]))
		}
	}
	return problems
}

func TestAnEntityWithRandomHangsKeepsItsCastsAndGetsItsPersistentChildBack(t *testing.T) {
	step := rapid.Custom(func(t *rapid.T) keeperStep {
		return keeperStep{
			What: rapid.SampledFrom([]string{"hang", "cast", "pause", "call"}).Draw(t, "what"),
			Last: rapid.SampledFrom([]time.Duration{time.Minute, 30 * time.Second, 7 * time.Second, 2 * time.Minute, time.Second}).Draw(t, "last"),
		}
	})
	rapid.Check(t, func(rt *rapid.T) {
		steps, idle := rapid.SliceOfN(step, 4, 16).Draw(rt, "steps"), rapid.SampledFrom([]time.Duration{time.Hour, 45 * time.Second}).Draw(rt, "idle")
		k := &bookkeeper{handled: map[string]int{}}
		var problems []string // rapid must fail outside of the bubble
		runProps(t, k.props(), entity.Config{Timeout: keeperTimeout, Idle: idle}, func(t *testing.T, s *site) { problems = k.play(t, s, steps) })
		if len(problems) > 0 {
			rt.Fatal(problems)
		}
	})
}
