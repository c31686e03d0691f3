package appctrl_test

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/persistence" //nolint:depguard // package persistence is used only to guard the journals of users' actors
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/appctrl"
)

// slowJournal takes as long for a write as its event says.
type slowJournal struct{ persistence.ProviderState }

func (j slowJournal) GetState() persistence.ProviderState { return j }

func (slowJournal) PersistEvent(_ string, _ int, event proto.Message) {
	time.Sleep(event.(*durationpb.Duration).AsDuration())
}

// A scribe does deeds, and calls atStart when it has replayed its journal.
type scribe struct {
	persistence.Mixin
	atStart deed
}

func (s *scribe) Receive(ctx actor.Context) {
	if _, hasReplayed := ctx.Message().(*persistence.ReplayComplete); hasReplayed {
		s.atStart(ctx)
	}
	doer(ctx)
}

func scribeProps(atStart deed) *actor.Props {
	journal := slowJournal{persistence.NewInMemoryProvider(1000)}
	return actor.PropsFromProducer(func() actor.Actor { return &scribe{atStart: atStart} }, actor.WithReceiverMiddleware(persistence.Using(journal)))
}

// tryWrite waits, writes, and notes how that ends.
func (s *stage) tryWrite(after, takes time.Duration) deed {
	return func(ctx actor.Context) {
		defer func() { s.see(fmt.Sprint(recover())) }()
		time.Sleep(after)
		ctx.Actor().(*scribe).PersistReceive(durationpb.New(takes))
	}
}

func TestNoWriteIsAcknowledgedAfterTheRoleIsLost(t *testing.T) {
	lapse := func(s *stage) { s.lease.Lapse() }
	for name, c := range map[string]struct {
		after, takes time.Duration
		lose         func(*stage)
		want         string
	}{
		"the lease ends before": {after: 2 * time.Second, lose: lapse, want: "the journal tree is closed to this actor, because its lease has ended"},
		"the lease ends during": {takes: 2 * time.Second, lose: lapse, want: "the write to the journal tree is uncertain: the lease has ended meanwhile"},
		"a hang":                {after: 5 * time.Minute, lose: func(*stage) {}, want: "the journal tree is closed to this actor, because it was abandoned"},
		"nothing is lost":       {after: 2 * time.Second, takes: 2 * time.Second, lose: func(*stage) {}, want: "<nil>"},
	} {
		t.Run(name, func(t *testing.T) {
			onPair(t, app.Actor{Props: scribeProps(func(actor.Context) {})}, func(t *testing.T, s *stage) {
				s.tell(s.active(2))
				s.do(2, s.tryWrite(c.after, c.takes))
				time.Sleep(time.Second)
				c.lose(s)
				time.Sleep(10 * time.Minute)
				s.saw(t, c.want)
			})
		})
	}
}

// A tally counts its events, and writes a snapshot when it stops.
type tally struct {
	persistence.Mixin
	events int
}

func (a *tally) Receive(ctx actor.Context) {
	switch ctx.Message().(type) {
	case *durationpb.Duration:
		a.events++
	case *actor.Stopping:
		a.PersistSnapshot(durationpb.New(0))
	}
	doer(ctx)
}

// sharedJournal is the provider of all members.
type sharedJournal struct{ persistence.ProviderState }

func (j sharedJournal) GetState() persistence.ProviderState { return j }

func TestAWarmStandbyReplaysItsJournalsAtItsPromotion(t *testing.T) {
	for name, above := range map[string]func(*actor.Props) *actor.Props{
		"at the top": func(p *actor.Props) *actor.Props { return p },
		"deep":       func(p *actor.Props) *actor.Props { return parents["deep"](app.TakesCalls(p)) },
	} {
		t.Run(name, func(t *testing.T) {
			journal := sharedJournal{persistence.NewInMemoryProvider(1000)}
			var made atomic.Pointer[tally]
			props := actor.PropsFromProducer(func() actor.Actor {
				made.Store(&tally{})
				return made.Load()
			}, actor.WithReceiverMiddleware(persistence.Using(journal)))
			onPair(t, app.Actor{Name: "tree", Props: above(props), Warm: true}, func(t *testing.T, s *stage) {
				s.tell(appctrl.Goal{Want: appctrl.Standby, Epoch: 1})
				time.Sleep(time.Second)
				synctest.Wait()
				journal.PersistEvent(made.Load().Name(), 0, durationpb.New(0)) // as the active on another member does
				s.tell(s.active(2))
				s.do(2, func(ctx actor.Context) { s.see(fmt.Sprint(ctx.Actor().(*tally).events, " event")) })
				s.saw(t, "1 event")
				if _, _, has := journal.GetSnapshot(made.Load().Name()); has {
					t.Error("the standby has stored a snapshot of its old state")
				}
			})
		})
	}
}

func TestAnAbandonedTreeWritesNothingWithoutItsController(t *testing.T) {
	on(t, &play{}, func(t *testing.T, s *stage) {
		_, stop, err := s.startTree(scribeProps(func(actor.Context) {}), app.Start{}, time.Second)
		if err != nil {
			t.Fatal(err)
		}
		s.system.Root.Send(s.system.NewLocalPID("tree"), s.tryWrite(time.Minute, 0))
		time.Sleep(time.Second)
		_, _ = stop()
		time.Sleep(2 * time.Minute)
		s.saw(t, "the journal tree is closed to this actor, because it was abandoned")
	})
}

func TestAWriteInFlightHoldsTheRoleHoweverThatEnds(t *testing.T) {
	const takes = 10 * time.Minute
	for _, when := range []string{"in its start", "in a message", "confirmed"} {
		t.Run(when, func(t *testing.T) {
			var write deed
			atStart := func(ctx actor.Context) {
				if when == "in its start" {
					write(ctx)
				}
			}
			onPair(t, app.Actor{Props: scribeProps(atStart)}, func(t *testing.T, s *stage) {
				write = s.tryWrite(0, takes)
				s.tell(s.active(2))
				if when != "in its start" {
					s.do(2, write)
				}
				isHeld := func() bool {
					reports := strings.Split(s.reported(), "\n")
					return strings.Contains(reports[len(reports)-1], "a write to a journal has not returned")
				}
				time.Sleep(takes / 2)
				if all := s.reported(); !isHeld() || strings.Contains(all, "idle") || strings.Contains(all, "failed active") {
					t.Errorf("during the write:\n%s", all)
				}
				if when == "confirmed" {
					s.tell(appctrl.Release{Epoch: 2})
				} else {
					time.Sleep(takes/2 + time.Second)
				}
				if isHeld() {
					t.Errorf("afterwards:\n%s", s.reported())
				}
				time.Sleep(takes)
			})
		})
	}
}
