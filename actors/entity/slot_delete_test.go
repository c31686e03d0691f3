package entity_test

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

func TestDeleteCancelsOnlyReminders(t *testing.T) {
	sends := map[string]struct {
		options []entity.SendOption
		paid    int
	}{
		"plain":       {nil, 1},
		"zero":        {[]entity.SendOption{entity.After(0)}, 1},
		"named":       {[]entity.SendOption{entity.Named("a")}, 1},
		"later":       {[]entity.SendOption{entity.After(time.Second)}, 0},
		"named-later": {[]entity.SendOption{entity.Named("b"), entity.After(time.Second)}, 0},
		"repeated":    {[]entity.SendOption{entity.Named("c"), entity.Every(time.Second), entity.After(0)}, 0},
	}
	var providerIsUp atomic.Bool
	withdraw := func(p *puppet) {
		for name, c := range sends {
			p.Send(p.Address(), text("payout "+name), c.options...)
		}
	}
	verbs := play{
		"withdraw": does(withdraw),
		"close":    does(func(p *puppet) { p.Delete() }),
		"both":     does(func(p *puppet) { withdraw(p); p.Delete() }),
		"payout": func(p *puppet) genserver.Return {
			if !providerIsUp.Load() {
				return genserver.ReplyError(errRefused)
			}
			p.seen.add(p.Key() + " pays " + p.arg)
			return p.say()
		},
	}
	onEachStore(t, entity.Config{}, verbs, func(t *testing.T, s stage) {
		providerIsUp.Store(false)
		s.says("one turn", "", "both", "")
		s.says("two turns", "", "withdraw", "")
		s.says("two turns", "", "close", "")
		s.says("operator", "", "withdraw", "")
		if _, err := s.Delete(t.Context(), "operator"); err != nil {
			t.Fatal(err)
		}
		providerIsUp.Store(true)
		actorstest.Sleep(time.Minute)
		for _, key := range []string{"one turn", "two turns", "operator"} {
			for name, c := range sends {
				s.saw(key+" pays "+name, c.paid)
			}
		}
	})
}
