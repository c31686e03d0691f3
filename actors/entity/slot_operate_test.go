package entity_test

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

// payouts has the verb "queue", which sends b ten payouts that take 100 ms each.
func payouts() play {
	verbs := risky(new(atomic.Bool))
	verbs["queue"] = does(func(p *puppet) {
		for range 10 {
			p.Send(at("b"), text("payout"))
		}
	})
	verbs["payout"] = does(func(*puppet) { time.Sleep(100 * time.Millisecond) })
	verbs["clear"] = does(func(p *puppet) { p.text = "" })
	verbs["hang"] = does(func(*puppet) { time.Sleep(20 * time.Second) })
	return verbs
}

func (s *site) queuePayouts(n int) {
	for range n / 10 {
		s.says("c", "", "queue", "")
	}
}

// treatPages treats all messages as the command does, with a pause after each page.
func (s *site) treatPages(t entity.Treatment, limit int, pause time.Duration) (changed int) {
	s.t.Helper()
	for cursor := ""; ; actorstest.Sleep(pause) {
		page, err := s.TreatPage(s.t.Context(), t, everyMessage, cursor, limit)
		if err != nil {
			s.t.Fatal(err)
		}
		changed += len(page.Messages)
		if cursor = page.Next; cursor == "" {
			return changed
		}
	}
}

func TestNoSelectedMessageRunsDuringADrop(t *testing.T) {
	for name, c := range map[string]struct {
		isBehindParked bool
		limit          int
		pause          time.Duration
		paid           int
	}{
		"behind a parked one, in one page":  {true, 1000, 0, 0},
		"behind a parked one, in pages":     {true, 256, time.Second, 0},
		"behind a parked one, interrupted":  {true, 256, time.Minute, 0},
		"while one is handled, in one page": {false, 1000, 0, 1},
		"while one is handled, in pages":    {false, 100, 3 * time.Second, 1},
	} {
		t.Run(name, func(t *testing.T) {
			onEachStore(t, entity.Config{Attempts: 1, Batch: true}, payouts(), func(t *testing.T, s stage) {
				s.says("c", "", "pay risk", "")
				s.casts("c", "clear")
				s.queuePayouts(500)
				actorstest.Sleep(time.Second)
				want := 501
				if !c.isBehindParked {
					s.treats(entity.Drop, s.listed(parkedMessages), 1)
					want = 500 - c.paid
				}
				if dropped := s.treatPages(entity.Drop, c.limit, c.pause); dropped != want {
					t.Errorf("%d were dropped, wanted %d", dropped, want)
				}
				actorstest.Sleep(time.Minute)
				s.saw("b:payout", c.paid)
				s.lists(everyMessage)
			})
		})
	}
}

func TestACommandFreezesTheKeysThatItHasNotReached(t *testing.T) {
	verbs := payouts()
	verbs["own"] = does(func(p *puppet) {
		for range 5 {
			p.Send(p.Address(), text("payout"))
		}
	})
	verbs["busy"] = verbs["payout"]
	selection := entity.MessageFilter{Prefix: "w"}
	for name, c := range map[string]struct {
		treatment entity.Treatment
		pages     int
		paid      int // of each wallet's five, one is paid before the command
	}{
		"drop":        {entity.Drop, 9, 3},
		"park":        {entity.Park, 9, 3},
		"interrupted": {entity.Drop, 1, 11},
	} {
		t.Run(name, func(t *testing.T) {
			onEachStore(t, entity.Config{}, verbs, func(t *testing.T, s stage) {
				for _, key := range []string{"w1", "w2", "w3", "other"} {
					s.says(key, "", "own", "")
				}
				actorstest.Sleep(50 * time.Millisecond)
				for _, key := range []string{"w1", "w2", "w3"} {
					s.casts(key, "busy")
					s.casts(key, "busy") // the next payout is queued behind this cast
				}
				actorstest.Sleep(200 * time.Millisecond)
				var page entity.MessagePage
				for n := 0; n < c.pages && (n == 0 || page.Next != ""); n++ {
					var err error
					if page, err = s.TreatPage(t.Context(), c.treatment, selection, page.Next, 4); err != nil {
						t.Fatal(err)
					}
					actorstest.Sleep(6 * time.Second)
					s.saw("other:payout", 5)
				}
				if page.Next == "" {
					s.says("w4", "", "own", "")
					actorstest.Sleep(time.Second)
					s.saw("w4:payout", 5)
				}
				actorstest.Sleep(10 * time.Second)
				if paid := s.seen.count("w1:payout") + s.seen.count("w2:payout") + s.seen.count("w3:payout"); paid != c.paid {
					t.Errorf("%d were paid, wanted %d", paid, c.paid)
				}
			})
		})
	}
}

func TestAFreezeSparesWhatItsFilterDoesNotSelect(t *testing.T) {
	verbs := payouts()
	verbs["own"] = does(func(p *puppet) { p.Send(p.Address(), text(p.arg)) })
	for _, f := range []entity.MessageFilter{failedMessages, {Prefix: "w"}} {
		perform(t, entity.Config{}, verbs, func(t *testing.T, s stage) {
			s.casts("w1", "own risk")
			s.casts("w2", "own risk")
			actorstest.Sleep(time.Second)
			s.must(s.TreatPage(t.Context(), entity.Drop, f, "", 1))
			failures := s.seen.count("w2:risk")
			s.casts("d", "own payout")
			actorstest.Sleep(5 * time.Second)
			s.saw("d:payout", 1)
			s.saw("w2:risk", failures)
		})
	}
}

func TestADropSaysWhichHandlerWasRunning(t *testing.T) {
	onEachStore(t, entity.Config{}, payouts(), func(t *testing.T, s stage) {
		s.says("a", "", "pay hang", "")
		s.says("a", "", "pay payout", "")
		actorstest.Sleep(0)
		dropped, err := s.Treat(t.Context(), entity.Drop, s.listed(everyMessage))
		if err != nil || len(dropped) != 2 || !strings.Contains(dropped[0].LastError, "side effects") || dropped[1].Attempts != 0 {
			t.Errorf("%+v, %v", dropped, err)
		}
		actorstest.Sleep(time.Minute)
	})
}

func TestAMessageThatWasHandledIsNotCountedAsParked(t *testing.T) {
	onEachStore(t, entity.Config{}, payouts(), func(_ *testing.T, s stage) {
		s.queuePayouts(10)
		all := s.listed(everyMessage)
		actorstest.Sleep(250 * time.Millisecond)
		s.treats(entity.Park, all, 7)
		actorstest.Sleep(time.Minute)
		s.saw("b:payout", 3)
	})
}

func TestMessagesAreTreatedBehindAHungHandler(t *testing.T) {
	onEachStore(t, entity.Config{Queue: 1}, payouts(), func(_ *testing.T, s stage) {
		s.says("a", "", "pay hang_x", "")
		actorstest.Sleep(0)
		s.queuePayouts(20)
		s.casts("b", "add y") // fills the queue
		for _, treatment := range []entity.Treatment{entity.Park, entity.Retry, entity.Drop} {
			s.treats(treatment, s.listed(everyMessage), 21)
		}
		actorstest.Sleep(time.Minute)
		s.saw("b:payout", 0)
		s.says("b", "", "read", "y")
		s.hasNotes(0)
	})
}

func TestAReminderThatWasReadDoesNotRunAfterDelete(t *testing.T) {
	verbs := play{"close": does(func(p *puppet) { p.Delete() }), "plan": does(func(p *puppet) {
		p.Send(p.Address(), text("close"), entity.After(time.Second))
		p.Send(p.Address(), text("ring"), entity.After(2*time.Second))
		time.Sleep(3 * time.Second)
	})}
	onEachStore(t, entity.Config{}, verbs, func(_ *testing.T, s stage) {
		s.casts("a", "plan")
		actorstest.Sleep(time.Minute)
		s.saw("a:close", 1)
		s.saw("a:ring", 0)
	})
}
