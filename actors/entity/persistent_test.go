package entity_test

import (
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/persistence" //nolint:depguard // package persistence is used only to check the journals of users' actors
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

// A journaled actor counts its requests in a snapshot, which it writes when it has been busy for as long as the request says.
type journaled struct {
	persistence.Mixin
	count int64
}

func (j *journaled) Receive(c actor.Context) {
	switch msg := c.Message().(type) {
	case *wrapperspb.UInt64Value:
		j.count = int64(msg.GetValue())
	case *wrapperspb.Int64Value:
		time.Sleep(time.Duration(msg.GetValue()))
		j.count++
		j.PersistSnapshot(wrapperspb.UInt64(uint64(j.count)))
		c.Respond(wrapperspb.Int64(j.count))
	}
}

type journalsByName struct{ persistence.ProviderState }

func (j journalsByName) GetState() persistence.ProviderState { return j }

func TestTheSuccessorOfAnAbandonedEntityIsTheOnlyWriterOfItsJournal(t *testing.T) {
	for _, isChild := range []bool{false, true} {
		provider := journalsByName{persistence.NewInMemoryProvider(9)}
		book := actor.PropsFromProducer(func() actor.Actor { return &journaled{} }, actor.WithReceiverMiddleware(persistence.Using(provider)))
		props := book
		if isChild {
			props = actor.PropsFromFunc(func(c actor.Context) {
				switch msg := c.Message().(type) {
				case *actor.Started:
					_, _ = c.SpawnNamed(book, "book")
				case *wrapperspb.Int64Value:
					count, _ := c.RequestFuture(c.Children()[0], msg, time.Hour).Result()
					c.Respond(count)
				}
			})
		}
		runProps(t, props, entity.Config{Timeout: time.Second, Idle: 5 * time.Minute}, func(t *testing.T, s *site) {
			var counts []int64
			for _, step := range []struct{ busy, pause time.Duration }{{0, 0}, {time.Minute, 0}, {0, 0}, {0, time.Hour}, {0, 0}} {
				count, _ := entity.Call[*wrapperspb.Int64Value](t.Context(), s.Group, "a", wrapperspb.Int64(int64(step.busy)))
				counts = append(counts, count.GetValue())
				actorstest.Sleep(step.pause + time.Second)
			}
			if want := []int64{1, 0, 2, 3, 4}; !slices.Equal(counts, want) {
				t.Errorf("in a child: %v; the counts are %v, want %v", isChild, counts, want)
			}
			actorstest.Sleep(time.Hour)
		})
	}
}

// The child ends by itself after the first call, and with its idle parent after the second.
func TestAnEntityThatPanicsAtTheEndOfItsChildEndsAndFreesItsName(t *testing.T) {
	var starts atomic.Int64
	props := actor.PropsFromFunc(func(c actor.Context) {
		switch c.Message().(type) {
		case *actor.Started:
			child := c.Spawn(actor.PropsFromFunc(func(actor.Context) {}))
			if root := c.ActorSystem().Root; starts.Add(1) == 1 {
				time.AfterFunc(time.Second, func() { root.Stop(child) })
			}
		case *actor.Terminated:
			panic("no child")
		case *wrapperspb.Int64Value:
			c.Respond(wrapperspb.String(c.Self().GetId()))
		}
	})
	runProps(t, props, entity.Config{Timeout: 3 * time.Second, Idle: time.Minute}, func(t *testing.T, s *site) {
		for i, pause := range []time.Duration{5 * time.Second, 10 * time.Minute, 10 * time.Minute} {
			name, err := entity.Call[*wrapperspb.StringValue](t.Context(), s.Group, "a", wrapperspb.Int64(0))
			if err != nil || strings.Contains(name.GetValue(), "#") || starts.Load() != int64(i+1) {
				t.Errorf("call %d: %q has answered with %v, after %d starts", i, name.GetValue(), err, starts.Load())
			}
			actorstest.Sleep(pause)
		}
	})
}
