package entity_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

// onBothStores runs a test with the dictionary, and with a store outside of the cluster.
func onBothStores(t *testing.T, verbs play, f func(*testing.T, stage)) {
	t.Run("dictionary", func(t *testing.T) { perform(t, entity.Config{}, verbs, f) })
	t.Run("database", func(t *testing.T) {
		perform(t, entity.Config{}, verbs, func(t *testing.T, s stage) {
			s.use(newDatabase(t, "one"))
			f(t, s)
		})
	})
}

// The receiver has read the message from its inbox, and is busy with something else when the sender takes the message back.
func TestAnEntityDoesNotGetAMessageThatItsSenderHasTakenBack(t *testing.T) {
	send := func(p *puppet, msg string) { p.Send(at("b"), text(msg), entity.Named("n"), entity.After(time.Second)) }
	verbs := play{
		"send":    does(func(p *puppet) { send(p, "add old") }),
		"replace": does(func(p *puppet) { send(p, "add new") }),
		"cancel":  does(func(p *puppet) { p.Cancel(at("b"), "n") }),
		"delay":   does(func(p *puppet) { p.Send(at("b"), text("slow"), entity.After(time.Second-time.Millisecond)) }),
		"flood": does(func(p *puppet) { // more than a page comes to lie before the named message
			for range 50 {
				p.Send(at("b"), text("read"))
			}
		}),
		"slow": sleeps(2 * time.Second),
	}
	for behind, occupy := range map[string]func(stage){
		"a cast":            func(s stage) { s.casts("b", "slow") },
		"a durable message": func(s stage) { s.says("a", "", "delay", "") },
	} {
		for verb, want := range map[string]string{"cancel": "", "replace": "new", "flood": "old"} {
			t.Run(verb+" behind "+behind, func(t *testing.T) {
				onBothStores(t, verbs, func(_ *testing.T, s stage) {
					s.says("a", "", "send", "")
					s.casts("b", "slow")
					occupy(s)
					actorstest.Sleep(3 * time.Second)
					s.says("a", "", verb, "")
					s.says("a", "", verb, "")
					actorstest.Sleep(5 * time.Second)
					s.says("b", "", "read", want)
					s.saw("b:add old", strings.Count(want, "old"))
					s.saw("b:init", 1)
				})
			})
		}
	}
}

// A countedStore counts the reads of inboxes.
type countedStore struct {
	entity.Store
	reads atomic.Int64
}

func (c *countedStore) Inbox(ctx context.Context, q storage.InboxQuery) ([]storage.Message, error) {
	c.reads.Add(1)
	return c.Store.Inbox(ctx, q)
}

var poisons = play{
	"poison": does(func(p *puppet) { p.Send(at("to "+p.Key()), text("risk")) }),
	"risk":   func(*puppet) genserver.Return { return genserver.Stop(errRefused) },
	"send":   does(func(p *puppet) { p.Send(at("to a"), text("add x")) }),
}

func TestALostNudgeDoesNotWaitForAnotherMessagesBackoff(t *testing.T) {
	onBothStores(t, poisons, func(_ *testing.T, s stage) {
		s.says("a", "", "poison", "")
		actorstest.Sleep(2 * time.Minute)
		attempts := s.seen.count("to a:risk")
		s.losesNudges.Store(true)
		s.says("c", "", "send", "")
		actorstest.Sleep(time.Second)
		s.saw("to a:add x", 1)
		s.saw("to a:risk", attempts)
	})
}

func TestKeysThatBackOffAreReadAtABoundedRate(t *testing.T) {
	perform(t, entity.Config{}, poisons, func(t *testing.T, s stage) {
		store := &countedStore{Store: newDatabase(t, "one")}
		s.use(store)
		for i := range 100 {
			s.says(fmt.Sprint(i), "", "poison", "")
		}
		actorstest.Sleep(30 * time.Second) // the next attempts are at 51 s
		store.reads.Store(0)
		actorstest.Sleep(20 * time.Second)
		if reads := store.reads.Load(); reads == 0 || reads > 20*20 {
			t.Errorf("%d reads in 20 s", reads)
		}
	})
}

func TestAnAbandonedActorReachesNoEntity(t *testing.T) {
	var nested error
	overrun := func(p *puppet) genserver.Return {
		ctx := p.Context()
		p.ctx.Send(p.ctx.Self(), struct{}{})
		time.Sleep(3 * time.Second)
		p.text += "late"
		p.Send(at("b"), text("add durable"))
		_, nested = entity.Call[any](ctx, p.site.Group, "b", text("add nested"))
		return p.say()
	}
	for _, in := range []string{"init", "call", "info"} {
		var first sync.Once
		verbs := play{"call": does(func(p *puppet) {
			if in == "info" {
				p.ctx.Send(p.ctx.Self(), struct{}{})
			}
		})}
		verbs[in] = func(p *puppet) genserver.Return {
			overruns := false
			first.Do(func() { overruns = true })
			if overruns {
				return overrun(p)
			}
			return p.say()
		}
		perform(t, entity.Config{Timeout: time.Second}, verbs, func(t *testing.T, s stage) {
			if got, _ := s.call("a", "", "call"); got != "" {
				t.Errorf("in %s: it has answered %q", in, got)
			}
			actorstest.Sleep(time.Minute)
			if !errors.Is(nested, active.ErrNobody) || s.stats().Stuck != 0 {
				t.Errorf("in %s: its call has returned %v; %+v", in, nested, s.stats())
			}
			s.stored("a", "")
			s.saw("a:info", strings.Count(in, "info"))
			s.saw("b:init", 0)
			s.hasNoMessages()
		})
	}
}
