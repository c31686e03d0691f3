package entity_test

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

// does makes a verb that answers as usual.
func does(f func(p *puppet)) func(*puppet) genserver.Return {
	return func(p *puppet) genserver.Return {
		f(p)
		return p.say()
	}
}

func (s *site) hasNoMessages() {
	s.t.Helper()
	view := s.member.Dict().View()
	if left := append(view.FetchKeys("entity/notes/inbox/"), view.FetchKeys("entity/notes/due/")...); len(left) > 0 {
		s.t.Errorf("messages are left: %q", left)
	}
}

func TestAMessageIsStoredWithTheState(t *testing.T) {
	pay := func(p *puppet) { p.Send(at("b"), text("add "+p.arg)) }
	verbs := play{"pay": does(pay), "crash": does(func(p *puppet) { pay(p); panic("spilt") })}
	perform(t, entity.Config{}, verbs, func(_ *testing.T, s stage) {
		s.says("a", "1", "pay 1", "1")
		s.says("a", "1", "pay 1", "1")
		actorstest.Sleep(0)
		s.stored("b", `"1"`)
		s.fails("a", "", "crash 2", entity.ErrCrashed, "spilt")
		s.member.Fail(genleader.ErrNoLeader)
		s.fails("a", "", "pay 3", active.ErrUncertain, "")
		s.member.Fail(nil)
		actorstest.Sleep(time.Minute)
		s.stored("a", `"1"`)
		s.stored("b", `"1"`)
		s.hasNoMessages()
	})
}

func TestAReminderOutlivesItsActorAndItsUnit(t *testing.T) {
	verbs := play{"remind": does(func(p *puppet) {
		p.Send(p.Address(), text("add a"), entity.After(6*time.Minute))
		p.Send(at("b"), text("add b"), entity.At(time.Now().Add(6*time.Minute)))
		p.Send(at("c"), text("add c"), entity.After(30*time.Millisecond))
	})}
	perform(t, entity.Config{}, verbs, func(_ *testing.T, s stage) {
		s.says("a", "", "remind", "")
		actorstest.Sleep(30 * time.Millisecond)
		s.stored("c", `"c"`)
		actorstest.Sleep(3*time.Minute - 30*time.Millisecond)
		s.restart()
		actorstest.Sleep(3*time.Minute - time.Microsecond)
		s.stored("a", "")
		actorstest.Sleep(time.Microsecond)
		s.stored("a", `"a"`)
		s.stored("b", `"b"`)
		s.hasNoMessages()
	})
}

func TestANamedMessageIsReplacedCancelledAndRepeated(t *testing.T) {
	verbs := play{
		"later":  does(func(p *puppet) { p.Send(at("b"), text("add "+p.arg), entity.Named("n"), entity.After(10*time.Second)) }),
		"cancel": does(func(p *puppet) { p.Cancel(at("b"), "n") }),
		"every": does(func(p *puppet) {
			p.Send(p.Address(), text("tick ."), entity.Named("n"), entity.Every(300*time.Millisecond))
		}),
		"tick": does(func(p *puppet) {
			if len(p.text) == 6 {
				p.Cancel(p.Address(), "n")
			}
		}),
		"race": does(func(p *puppet) { // the first of two that are due cancels the second
			p.Send(p.Address(), text("undo"))
			p.Send(p.Address(), text("add no"), entity.Named("n"))
		}),
		"undo": does(func(p *puppet) { p.Cancel(p.Address(), "n") }),
	}
	perform(t, entity.Config{}, verbs, func(t *testing.T, s stage) {
		s.says("a", "", "later 1", "1")
		s.says("other", "", "later o", "o") // a name belongs to its sender
		actorstest.Sleep(9 * time.Second)
		s.says("a", "", "later 2", "12")
		actorstest.Sleep(9 * time.Second)
		s.stored("b", `"o"`)
		actorstest.Sleep(time.Second)
		s.stored("b", `"o2"`)
		s.says("a", "", "later 3", "123")
		s.says("a", "", "cancel", "123")

		s.says("t", "", "every", "")
		actorstest.Sleep(900 * time.Millisecond)
		s.stored("t", `"..."`)
		if err := s.stop(); err != nil {
			t.Error(err)
		}
		actorstest.Sleep(30 * time.Second)
		s.start()
		actorstest.Sleep(100 * time.Millisecond)
		s.stored("t", `"...."`) // one for all that were missed

		s.says("r", "", "race", "")
		actorstest.Sleep(time.Minute)
		s.stored("t", `"......"`)
		s.stored("b", `"o2"`)
		s.saw("r:add no", 0)
		s.hasNoMessages()
	})
}

func TestAMessageThatIsCancelledWhileItIsHandledTakesNoEffect(t *testing.T) {
	verbs := play{
		"send":   does(func(p *puppet) { p.Send(at("b"), text("slow x"), entity.Named("n")) }),
		"cancel": does(func(p *puppet) { p.Cancel(at("b"), "n") }),
		"slow":   sleeps(time.Second),
	}
	perform(t, entity.Config{}, verbs, func(_ *testing.T, s stage) {
		s.says("a", "", "send", "")
		actorstest.Sleep(time.Second / 2)
		s.says("a", "", "cancel", "")
		actorstest.Sleep(time.Minute)
		s.saw("b:slow x", 1)
		s.says("b", "", "read", "")
	})
}

// The reminder falls due during a slow call, and is queued behind the call that takes it back.
func TestAnEntityDoesNotGetAReminderThatItHasTakenBack(t *testing.T) {
	remind := func(p *puppet, msg string) {
		p.Send(p.Address(), text(msg), entity.Named("n"), entity.After(time.Second))
	}
	verbs := play{
		"remind":  does(func(p *puppet) { remind(p, "add old") }),
		"replace": does(func(p *puppet) { remind(p, "add new") }),
		"cancel":  does(func(p *puppet) { p.Cancel(p.Address(), "n") }),
		"other":   does(func(p *puppet) { p.Cancel(p.Address(), "other") }),
		"slow":    sleeps(2 * time.Second),
	}
	for verb, want := range map[string]string{"cancel": "", "replace": "new", "other": "old"} {
		perform(t, entity.Config{}, verbs, func(_ *testing.T, s stage) {
			s.says("a", "", "remind", "")
			s.casts("a", "slow")
			s.says("a", "", verb, "")
			actorstest.Sleep(5 * time.Second)
			s.says("a", "", "read", want)
			s.saw("a:add old", strings.Count(want, "old"))
			s.saw("a:init", 1)
			s.hasNoMessages()
		})
	}
}

func TestAFailingMessageBacksOffAndKeepsItsPlace(t *testing.T) {
	for how, fail := range map[string]func(*puppet) genserver.Return{
		"spilt":     func(*puppet) genserver.Return { panic("spilt") },
		"refused":   func(*puppet) genserver.Return { return genserver.Stop(errRefused) },
		"abandoned": sleeps(1100 * time.Millisecond),
	} {
		var mended atomic.Bool
		verbs := play{
			"poison": does(func(p *puppet) { p.Send(at("b"), text("risk !")) }),
			"send": does(func(p *puppet) {
				for i := range 20 {
					p.Send(at("b"), text(fmt.Sprint("add ", i%10)))
				}
			}),
			"other": does(func(p *puppet) {
				p.Send(at("b"), text("add o"))
				p.Send(at("b"), text("add r"), entity.After(5*time.Second))
			}),
			"risk": func(p *puppet) genserver.Return {
				if mended.Load() {
					return p.say()
				}
				return fail(p)
			},
		}
		perform(t, entity.Config{Timeout: time.Second}, verbs, func(t *testing.T, s stage) {
			s.says("a", "", "poison", "")
			for range 10 { // more than a page
				s.says("a", "", "send", "")
			}
			s.says("c", "", "other", "")
			actorstest.Sleep(2 * time.Minute)
			s.says("b", "", "read", "or")
			attempts, g := s.seen.count("b:risk !"), s.stats()
			if attempts < 8 || attempts > 12 || g.Failing != 1 || g.Overdue != 1 || g.OldestFailing.Key != "b" || !strings.Contains(g.OldestFailing.Why, how) {
				t.Errorf("%s: %d attempts; %+v", how, attempts, g)
			}
			mended.Store(true)
			actorstest.Sleep(time.Minute + 2*time.Second)
			s.says("b", "", "read", "or!"+strings.Repeat("0123456789", 20))
			if g := s.stats(); g.Failing != 0 || g.Overdue != 0 {
				t.Errorf("%s: %+v", how, g)
			}
			s.hasNoMessages()
		})
	}
}

func TestACancelledMessageStopsFailing(t *testing.T) {
	verbs := play{
		"send":   does(func(p *puppet) { p.Send(at("b"), text("risk"), entity.Named("n")) }),
		"cancel": does(func(p *puppet) { p.Cancel(at("b"), "n") }),
		"risk":   func(*puppet) genserver.Return { return genserver.Stop(errRefused) },
	}
	perform(t, entity.Config{}, verbs, func(t *testing.T, s stage) {
		s.says("a", "", "send", "")
		actorstest.Sleep(10 * time.Second)
		before := s.stats().Failing
		s.says("a", "", "cancel", "")
		if actorstest.Sleep(10 * time.Second); before != 1 || s.stats().Failing != 0 {
			t.Errorf("%d were failing, and %d are", before, s.stats().Failing)
		}
	})
}

func TestSlowReceiversHoldUpNoOther(t *testing.T) {
	verbs := play{
		"slow": sleeps(20 * time.Second),
		"hog":  does(func(p *puppet) { p.Send(p.Address(), text("slow"), entity.After(10*time.Second)) }),
		"soon": does(func(p *puppet) { p.Send(p.Address(), text("add x"), entity.After(10*time.Second+time.Millisecond)) }),
	}
	perform(t, entity.Config{}, verbs, func(_ *testing.T, s stage) {
		for i := range 300 {
			s.casts(fmt.Sprint(i), "hog")
		}
		s.says("a", "", "soon", "")
		actorstest.Sleep(12 * time.Second)
		s.stored("a", `"x"`)
		actorstest.Sleep(30 * time.Second)
		s.hasNoMessages()
	})
}

func TestACallMayWaitForADurableAnswer(t *testing.T) {
	verbs := play{
		"ask": func(p *puppet) genserver.Return {
			p.Send(at("b"), text("echo"))
			return waits["wait"](p)
		},
		"echo":    does(func(p *puppet) { p.Send(at("a"), text("release 2")) }),
		"release": waits["release"],
	}
	perform(t, entity.Config{}, verbs, func(_ *testing.T, s stage) {
		var calls sync.WaitGroup
		calls.Go(func() { s.says("a", "1", "ask 1", "12") })
		calls.Wait()
		s.restart()
		s.says("a", "1", "ask 1", "12")
		s.saw("b:echo", 1)
	})
}

func TestABadSendFailsItsTurn(t *testing.T) {
	for words, c := range map[string]struct {
		send func(*puppet)
		want error
	}{
		"513 bytes":     {func(p *puppet) { p.Send(at(strings.Repeat("k", 513)), nil) }, entity.ErrTooLarge},
		"129 bytes":     {func(p *puppet) { p.Cancel(at("b"), strings.Repeat("n", 129)) }, entity.ErrTooLarge},
		"may have 5242": {func(p *puppet) { p.Send(at("b"), text(strings.Repeat("x", 1<<20))) }, entity.ErrTooLarge},
		"chan int":      {func(p *puppet) { p.Send(at("b"), make(chan int)) }, process.ErrUnsupported},
		`"nodes"`:       {func(p *puppet) { p.Send(entity.Address{Group: "nodes"}, nil) }, nil},
		"Named":         {func(p *puppet) { p.Send(at("b"), nil, entity.Every(time.Second)) }, nil},
		"at least 1ms":  {func(p *puppet) { p.Send(at("b"), nil, entity.Named("n"), entity.Every(0)) }, nil},
		"zero byte":     {func(p *puppet) { p.Cancel(p.Address(), "\x00timeouts") }, nil},
		"year":          {func(p *puppet) { p.Send(at("b"), nil, entity.At(time.Date(12000, 1, 1, 0, 0, 0, 0, time.UTC))) }, nil},
		"operations": {func(p *puppet) {
			for range 200 {
				p.Send(at("b"), nil)
			}
		}, entity.ErrTooLarge},
	} {
		perform(t, entity.Config{}, play{"bad": does(c.send)}, func(t *testing.T, s stage) {
			_, err := s.call("a", "1", "bad x")
			if err == nil || c.want != nil && !errors.Is(err, c.want) || !strings.Contains(err.Error(), words) {
				t.Errorf("%v; wanted %v with %q", err, c.want, words)
			}
			s.says("a", "", "read", "")
			s.hasNoMessages()
		})
	}
}

func TestEveryCountsFromATimeThatHasPassed(t *testing.T) {
	for _, ago := range []time.Duration{20 * time.Second, 24*time.Hour + 20*time.Second} {
		verbs := play{"every": does(func(p *puppet) {
			p.Send(at("b"), text("tick"), entity.Named("n"), entity.Every(time.Minute), entity.At(time.Now().Add(-ago)))
		})}
		onEachStore(t, entity.Config{}, verbs, func(_ *testing.T, s stage) {
			s.says("a", "", "every", "")
			actorstest.Sleep(39 * time.Second)
			s.saw("b:tick", 1)
			actorstest.Sleep(time.Second)
			s.saw("b:tick", 2)
		})
	}
}
