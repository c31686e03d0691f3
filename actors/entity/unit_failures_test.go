package entity_test

import (
	"errors"
	"fmt"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/storetest"
	"github.com/gendac/gendac/actors/plumbing/entityhost"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/gdict"
)

func (s *site) hasNotes(want int) {
	s.t.Helper()
	if notes := s.member.Dict().View().FetchKeys("entity/notes/failed/"); len(notes) != want {
		s.t.Errorf("the notes are %q, wanted %d", notes, want)
	}
}

func TestAMessageIsParkedAndKeepsItsPlace(t *testing.T) {
	var (
		mended     atomic.Bool
		deliveries []entity.Delivery
	)
	verbs := play{"pay": pays, "risk": func(p *puppet) genserver.Return {
		d, _ := p.Delivery()
		if deliveries = append(deliveries, d); mended.Load() {
			return p.say()
		}
		return genserver.ReplyError(errRefused)
	}}
	onEachStore(t, entity.Config{Attempts: 6}, verbs, func(t *testing.T, s stage) {
		mended.Store(false)
		deliveries = nil
		s.says("a", "", "pay risk_1", "")
		s.says("a", "", "pay add_2", "")
		s.says("c", "", "pay add_c", "")
		actorstest.Sleep(time.Second / 2)
		s.restart()
		actorstest.Sleep(5 * time.Minute)
		s.restart()
		actorstest.Sleep(5 * time.Minute)
		s.says("b", "", "read", "c")
		g := s.stats()
		if g.Parked != 1 || g.Failing != 0 || g.OldestParked.Key != "b" || !strings.Contains(g.OldestParked.Why, "refused") || len(deliveries) != 6 {
			t.Errorf("%+v after %d attempts", g, len(deliveries))
		}
		for i, d := range deliveries {
			if want := (entity.Delivery{ID: deliveries[0].ID, From: at("a"), Attempt: i + 1}); d != want || d.ID == "" {
				t.Errorf("%+v, wanted %+v", d, want)
			}
		}
		mended.Store(true)
		if n, err := s.member.Dict().Erase(t.Context(), g.OldestParked.Record); err != nil {
			t.Error(n, err)
		}
		actorstest.Sleep(2 * time.Second)
		s.says("b", "", "read", "c12")
		s.hasNotes(0)
		if g := s.stats(); g.Parked != 0 {
			t.Errorf("%+v", g)
		}
	})
}

func TestAStoreThatIsDownParksNothing(t *testing.T) {
	db := &pickyStore{Store: storetest.NewMemory()}
	verbs := play{"pay": pays, "risk": does(func(p *puppet) { db.refusesCommits.Store(p.seen.count("b:risk x") < 5) })}
	perform(t, entity.Config{Store: db, Attempts: 2}, verbs, func(_ *testing.T, s stage) {
		s.says("a", "", "pay risk_x", "")
		actorstest.Sleep(time.Minute)
		s.says("b", "", "read", "x")
	})
}

func TestEachRepetitionHasItsOwnID(t *testing.T) {
	ids := map[string]bool{}
	verbs := play{
		"every": does(func(p *puppet) { p.Send(at("b"), text("tick"), entity.Named("n"), entity.Every(time.Second)) }),
		"tick": does(func(p *puppet) {
			d, is := p.Delivery()
			ids[d.ID] = is && d.Name == "n" && d.Due.Equal(time.Now()) && d.Attempt == 1
		}),
	}
	perform(t, entity.Config{}, verbs, func(_ *testing.T, s stage) {
		s.says("a", "", "every", "")
		actorstest.Sleep(3 * time.Second)
		s.says("b", "", "tick", "")
	})
	if got := fmt.Sprint(ids); strings.Count(got, "true") != 3 || ids[""] || len(ids) != 4 {
		t.Error(got)
	}
}

func TestAKeyThatIsBehindGetsItsReminder(t *testing.T) {
	var stop atomic.Bool
	verbs := play{
		"flood": does(func(p *puppet) {
			for range 50 {
				p.Send(p.Address(), text("work"))
			}
		}),
		"work": func(p *puppet) genserver.Return {
			if !stop.Load() {
				p.Send(p.Address(), text("work"))
			}
			return sleeps(10 * time.Millisecond)(p)
		},
		"remind": does(func(p *puppet) { p.Send(p.Address(), text("add r"), entity.After(time.Second)) }),
	}
	onEachStore(t, entity.Config{}, verbs, func(_ *testing.T, s stage) {
		stop.Store(false)
		for _, verb := range []string{"flood", "flood", "flood", "remind"} {
			s.says("a", "", verb, "")
		}
		actorstest.Sleep(2 * time.Second)
		s.saw("a:add r", 1)
		stop.Store(true)
		actorstest.Sleep(3 * time.Second)
	})
}

func TestAMessageThatIsReplacedFasterThanItIsHandledTakesEffect(t *testing.T) {
	verbs := play{
		"set":  does(func(p *puppet) { p.Send(at("b"), text(fmt.Sprint("slow ", len(p.text), ",")), entity.Named("n")) }),
		"slow": sleeps(100 * time.Millisecond),
	}
	for _, isBusy := range []bool{false, true} {
		onEachStore(t, entity.Config{}, verbs, func(t *testing.T, s stage) {
			for i := range 50 {
				s.casts("a", "set .")
				if isBusy && i%2 == 0 {
					s.casts("b", "slow")
				}
				actorstest.Sleep(40 * time.Millisecond)
			}
			actorstest.Sleep(3 * time.Second)
			got, _ := s.call("b", "", "read")
			numbers := strings.Split(strings.TrimSuffix(got, ","), ",")
			if len(numbers) < 4 || numbers[len(numbers)-1] != "50" || strings.Count(got, "50,") != 1 {
				t.Errorf("busy: %v: %q", isBusy, got)
			}
			s.saw("b:init", 1)
		})
	}
}

func TestAFullDictionaryDeliversTheMessagesThatFillIt(t *testing.T) {
	var st stage
	verbs := play{"remind": does(func(p *puppet) {
		p.Send(at(fmt.Sprint("to ", p.seen.count("a:remind"))), text("add "+strings.Repeat("x", 200)), entity.After(time.Minute))
	})}
	st.seen = &journal{}
	st.props = genserver.Props(func() genserver.Server { return &puppet{play: verbs, seen: st.seen} })
	runProps(t, st.props, entity.Config{}, func(t *testing.T, s *site) {
		var err error
		for err == nil {
			_, err = s.call("a", "", "remind")
		}
		for i := 0; !errors.As(err, new(*gdict.LimitError)); i++ {
			_, err = s.member.Dict().Store(t.Context(), fmt.Sprint(i), nil)
		}
		s.restart()
		actorstest.Sleep(61 * time.Second)
		s.hasNoMessages()
		s.stored("to 1", `"`+strings.Repeat("x", 200)+`"`)
	}, gdict.MaxTotal(8000))
}

func TestDeliveriesAreBoundedAndTakeTurns(t *testing.T) {
	var (
		mu        sync.Mutex
		now, most int
		stop      atomic.Bool
	)
	count := func(n int) {
		mu.Lock()
		defer mu.Unlock()
		now += n
		most = max(most, now)
	}
	verbs := play{
		"nudge":  does(func(p *puppet) { p.Send(p.Address(), text("slow .")) }),
		"remind": does(func(p *puppet) { p.Send(p.Address(), text("slow ."), entity.After(5*time.Second)) }),
		"slow": does(func(*puppet) {
			count(1)
			time.Sleep(100 * time.Millisecond)
			count(-1)
		}),
		"loop": does(func(p *puppet) {
			if time.Sleep(time.Millisecond); !stop.Load() {
				p.Send(p.Address(), text("loop"))
			}
		}),
	}
	onEachStore(t, entity.Config{Deliveries: 3}, verbs, func(t *testing.T, s stage) {
		stop.Store(false)
		most = 0
		for i := range 3 * 70 { // three keys that are more than a page behind, for ever
			s.casts(fmt.Sprint("hog ", i%3), "loop")
		}
		for i := range 20 {
			s.casts(fmt.Sprint(i), []string{"nudge", "remind"}[i%2])
		}
		actorstest.Sleep(2 * time.Second)
		s.saw("18:slow .", 1)
		stop.Store(true)
		actorstest.Sleep(5 * time.Second)
		for i := range 20 {
			s.says(fmt.Sprint(i), "", "read", ".")
		}
		if most != 3 {
			t.Errorf("%d handlers have run at once", most)
		}
	})
}

// The first commit of the message is given up. It takes effect during the second attempt, and then the sender uses the name again.
func TestAMessageThatMayBeDoneDoesNotCountAsReplaced(t *testing.T) {
	db := &database{Store: storetest.NewMemory()}
	verbs := play{
		"set": does(func(p *puppet) { p.Send(at("b"), text([]string{"pass", "read"}[len(p.text)]), entity.Named("n")) }),
		"pass": does(func(p *puppet) {
			p.Send(at("c"), text("add x"))
			if p.seen.count("b:pass") == 1 {
				db.late.Store(int64(time.Second))
			} else {
				time.Sleep(2 * time.Second)
			}
		}),
	}
	perform(t, entity.Config{Store: db}, verbs, func(_ *testing.T, s stage) {
		s.says("a", "", "set", "")
		actorstest.Sleep(1500 * time.Millisecond)
		s.says("a", "", "set .", ".")
		actorstest.Sleep(10 * time.Second)
		s.saw("b:pass", 2)
		s.says("c", "", "read", "x")
	})
}

// Two members have died while they handled all of these messages. The next death must be that of one message.
func TestSuspectsRunOneAtATime(t *testing.T) {
	var running, most atomic.Int32
	var mended atomic.Bool
	verbs := play{"poison": poisons["poison"], "risk": func(p *puppet) genserver.Return {
		if !mended.Load() {
			return genserver.ReplyError(errRefused)
		}
		most.Store(max(most.Load(), running.Add(1)))
		defer running.Add(-1)
		return sleeps(100 * time.Millisecond)(p)
	}}
	perform(t, entity.Config{}, verbs, func(t *testing.T, s stage) {
		for i := range 3 {
			s.says(fmt.Sprint(i), "", "poison", "")
		}
		actorstest.Sleep(time.Second)
		if err := s.stop(); err != nil {
			t.Error(err)
		}
		for e := range s.member.Dict().View().Scan(gdict.Range{Prefix: "entity/notes/failed/"}) {
			if _, err := s.member.Dict().Store(t.Context(), e.Key, []byte(`{"deaths":1,"begun":true,`+string(e.Value[1:]))); err != nil {
				t.Error(err)
			}
		}
		mended.Store(true)
		s.start()
		actorstest.Sleep(10*time.Second + 500*time.Millisecond) // each follows the last at once
		s.hasNoMessages()
		s.hasNotes(0)
		if most.Load() != 1 {
			t.Errorf("%d have run at once", most.Load())
		}
	})
}

func TestAParkedMessageThatIsTakenBackIsForgotten(t *testing.T) {
	verbs := play{
		"send":   does(func(p *puppet) { p.Send(at("b"), text("risk"), entity.Named("n")) }),
		"cancel": does(func(p *puppet) { p.Cancel(at("b"), "n") }),
		"risk":   poisons["risk"],
	}
	onEachStore(t, entity.Config{Attempts: 2}, verbs, func(t *testing.T, s stage) {
		s.says("a", "", "send", "")
		actorstest.Sleep(5 * time.Minute)
		before := s.stats().Parked
		s.says("a", "", "cancel", "")
		actorstest.Sleep(31 * time.Second)
		if s.hasNotes(0); before != 1 || s.stats().Parked != 0 || s.seen.count("b:risk") != 2 {
			t.Errorf("%d were parked; %+v", before, s.stats())
		}
	})
}

func TestACallbackThatEndsItsGoroutineLeavesItsKeyUsable(t *testing.T) {
	perform(t, entity.Config{}, play{"exit": does(func(*puppet) { runtime.Goexit() })}, func(t *testing.T, s stage) {
		for range 5 {
			s.fails("a", "", "exit x", active.ErrUncertain, "abandoned")
		}
		if s.says("a", "", "add y", "y"); s.stats() != (entityhost.GroupStats{Group: "notes", Live: 1, IDsLast: 24 * time.Hour}) {
			t.Errorf("%+v", s.stats())
		}
	})
}
