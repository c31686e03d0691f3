package entity_test

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/actors/entity/storetest"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/genstatem"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

func charge(self *entity.Entity) {
	_, _ = entity.CallOnce[*wrapperspb.StringValue](self.Context(), self.Group("notes"), "wallet", "order 1", text("charge")) // the wallet counts
}

// hasReplies counts the replies in a store, or in the dictionary if that is nil.
func (s *site) hasReplies(store entity.Store, want int) {
	s.t.Helper()
	got := len(s.member.Dict().View().FetchKeys("entity/notes/request/"))
	if store != nil {
		page, _ := store.(storage.ReplyLister).Replies(s.t.Context(), storage.ReplyQuery{Group: "notes", Before: time.Now().AddDate(999, 0, 0), Limit: 99})
		got = len(page)
	}
	if got != want {
		s.t.Errorf("%d replies are stored, wanted %d", got, want)
	}
}

func TestARequestIDLastsAsLongAsItsMessage(t *testing.T) {
	var providerIsUp atomic.Bool
	verbs := risky(&providerIsUp)
	verbs["relay"] = does(func(p *puppet) { charge(p.Entity) })
	verbs["order"] = func(p *puppet) genserver.Return {
		charge(p.Entity)
		return verbs["risk"](p)
	}
	verbs["indirect"] = func(p *puppet) genserver.Return {
		_, _ = entity.Call[*wrapperspb.StringValue](p.Context(), p.Group("notes"), "agent", text("relay"))
		return verbs["risk"](p)
	}
	verbs["detached"] = func(p *puppet) genserver.Return {
		_, _ = entity.CallOnce[*wrapperspb.StringValue](context.Background(), p.Group("notes"), "wallet", "order 1", text("charge"))
		return verbs["risk"](p)
	}
	var outside *entity.Group
	verbs["outside"] = func(p *puppet) genserver.Return {
		d, _ := p.Delivery()
		_, _ = entity.CallOnce[*wrapperspb.StringValue](context.Background(), outside, "wallet", "fee"+d.ID+"/1", text("charge"))
		return verbs["risk"](p)
	}
	order := func(s stage) {
		s.says("a", "", "pay order", "")
		actorstest.Sleep(time.Second)
	}
	for name, begin := range map[string]func(stage){
		"retried and parked":       order,
		"through another entity":   func(s stage) { s.says("a", "", "pay indirect", "") },
		"with another context":     func(s stage) { s.says("a", "", "pay detached", "") },
		"by the delivery id alone": func(s stage) { outside = s.Group; s.says("a", "", "pay outside", "") },
		"after a caller's own":     func(s stage) { s.says("wallet", "order 1", "charge", ""); order(s) },
		"after a restart":          func(s stage) { order(s); s.restart() },
		"the wallet is deleted":    func(s stage) { order(s); _, _ = s.Delete(s.t.Context(), "wallet") },
	} {
		for _, store := range []entity.Store{nil, storetest.NewMemory()} {
			t.Run(fmt.Sprintf("%s in %T", name, store), func(t *testing.T) {
				perform(t, entity.Config{Store: store, Remember: 20 * time.Second, Attempts: 10}, verbs, func(_ *testing.T, s stage) {
					providerIsUp.Store(false)
					begin(s)
					s.says("other", "1", "read", "")
					actorstest.Sleep(2 * time.Minute)
					s.hasReplies(store, 1)
					providerIsUp.Store(true)
					s.treats(entity.Retry, s.listed(parkedMessages), 1)
					actorstest.Sleep(20 * time.Second)
					s.saw("wallet:charge", 1)
					s.hasReplies(store, 0)
				})
			})
		}
	}
	t.Run("in a store that lists no replies", func(t *testing.T) {
		perform(t, entity.Config{Store: struct{ entity.Store }{storetest.NewMemory()}}, verbs, func(_ *testing.T, s stage) {
			providerIsUp.Store(false)
			order(s)
			actorstest.Sleep(14 * time.Minute)
			s.saw("wallet:charge", 1)
		})
	})
}

func TestARequestIDLastsAsLongAsItsTimeout(t *testing.T) {
	var attempts, charges atomic.Int32
	spec := order(text("late"))
	spec.Any.On = func(ctx *orderContext, event genstatem.Event) orderResult {
		self := entity.From(ctx)
		if event.Kind == genstatem.StateTimeoutEvent {
			attempts.Add(1)
			charge(self)
			panic("the provider is down")
		}
		if self.Key() == "wallet" {
			charges.Add(1)
		}
		return onOrder(ctx, event)
	}
	runProps(t, genstatem.Props(spec), entity.Config{}, func(t *testing.T, s *site) {
		s.says("a", "", "open", "open")
		actorstest.Sleep(20 * time.Minute)
		if charges.Load() != 1 || attempts.Load() < 20 {
			t.Errorf("%d charges in %d attempts", charges.Load(), attempts.Load())
		}
	})
}

func TestAnOutageDoesNotUseUpARequestID(t *testing.T) {
	check := func(s stage, outage func()) {
		s.says("a", "1", "add x", "x")
		actorstest.Sleep(2 * time.Minute)
		outage()
		actorstest.Sleep(2 * time.Minute)
		s.says("a", "1", "add x", "x")
		actorstest.Sleep(6 * time.Minute)
		s.says("a", "1", "add x", "xx")
	}
	onEachStore(t, entity.Config{Remember: 5 * time.Minute}, play{}, func(t *testing.T, s stage) {
		check(s, func() {
			if err := s.stop(); err != nil {
				t.Error(err)
			}
			actorstest.Sleep(10 * time.Minute)
			s.start()
		})
	})
	store := storetest.NewMemory()
	perform(t, entity.Config{Store: store, Remember: 5 * time.Minute}, play{}, func(_ *testing.T, s stage) {
		check(s, func() {
			store.Stall()
			actorstest.Sleep(10 * time.Minute)
			store.Heal()
		})
	})
}
