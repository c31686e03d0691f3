package entity_test

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/storetest"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

// These tests have handlers whose provider is down or slow.

func TestAHandlerAsksForAnotherAttempt(t *testing.T) {
	var isUp atomic.Bool
	verbs := play{"pay": pays, "risk": func(p *puppet) genserver.Return {
		if isUp.Load() {
			return p.say()
		}
		return genserver.ReplyError(fmt.Errorf("the bank is down: %w", entity.ErrTryAgain))
	}}
	onEachStore(t, entity.Config{Attempts: 2, Exposed: entity.Expose(text(""))}, verbs, func(t *testing.T, s stage) {
		isUp.Store(false)
		s.fails("a", "", "risk x", entity.ErrTryAgain, "the bank is down")
		s.fails("a", "1", "risk y", entity.ErrTryAgain, "the bank is down")
		s.callsJSON("a", jsonCase{id: "1", name: "StringValue", body: `"risk y"`, err: entity.ErrTryAgain})
		s.says("c", "", "pay risk_z", "")
		actorstest.Sleep(time.Minute)
		if g := s.stats(); g.Failing != 1 || len(s.listed(failedMessages)) != 1 {
			t.Errorf("%+v", g)
		}
		isUp.Store(true)
		s.says("a", "1", "risk y", "y")
		actorstest.Sleep(time.Minute)
		s.says("b", "", "read", "z")
	})
}

func TestAParkedReminderIsTriedInEachPeriod(t *testing.T) {
	var isUp atomic.Bool
	verbs := risky(&isUp)
	verbs["every"] = does(func(p *puppet) { p.Send(p.Address(), text("risk ."), entity.Named("n"), entity.Every(time.Minute)) })
	onEachStore(t, entity.Config{Attempts: 2}, verbs, func(_ *testing.T, s stage) {
		isUp.Store(false)
		s.says("a", "", "every", "")
		s.says("held", "", "every", "")
		actorstest.Sleep(90 * time.Second)
		s.treats(entity.Park, s.listed(entity.MessageFilter{Key: new("held")}), 1)
		s.restart()
		actorstest.Sleep(2 * time.Minute)
		s.saw("a:risk .", 4)
		isUp.Store(true)
		actorstest.Sleep(2 * time.Minute)
		s.says("a", "", "read", "..")
		s.saw("held:risk .", 2)
		s.hasNotes(1)
	})
}

func TestASlowTypeOfMessageDelaysNoOther(t *testing.T) {
	type (
		payout struct{}
		mail   struct{}
		credit struct{}
	)
	const keys = 100
	for _, store := range []entity.Store{nil, storetest.NewMemory()} {
		var slow, credits atomic.Int32
		wait := func() error {
			time.Sleep(10 * time.Second)
			slow.Add(1)
			return nil
		}
		kind := entity.Of("notes",
			entity.OnMessage(func(*entity.Entity, *int, payout) error { return wait() }),
			entity.OnMessage(func(*entity.Entity, *int, mail) error { return wait() }),
			entity.OnMessage(func(*entity.Entity, *int, credit) error { credits.Add(1); return nil }),
			entity.OnMessage(func(self *entity.Entity, _ *int, which int) error {
				self.Send(self.Address(), []any{payout{}, mail{}, credit{}}[which])
				return nil
			}))
		kind.Config.Deliveries, kind.Config.Store = 32, store
		runKind(t, kind, func(t *testing.T, s *site) {
			for which := range 3 {
				for i := range keys {
					if err := s.Tell(t.Context(), fmt.Sprint(which, "/", i), which); err != nil {
						t.Fatal(err)
					}
				}
				actorstest.Sleep(100 * time.Millisecond)
			}
			early := credits.Load()
			actorstest.Sleep(100 * time.Second)
			if early != keys || slow.Load() != 2*keys {
				t.Errorf("%T: %d credits at once, and %d slow messages in the end", store, early, slow.Load())
			}
		})
	}
}
