package replicated_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/genleader/replicated"
	"github.com/gendac/gendac/behaviours/process"
)

type (
	books struct {
		From, To, Refused int
		Waiter            uint64
		Load              load
	}
	transfer struct {
		Amount int
		Does   string // before it credits
		Panics bool
	}
	// A load makes a state as slow to decode as a large one.
	load struct{ time.Duration }

	bankKind = replicated.Kind[books, transfer, int]
)

func (l load) MarshalText() ([]byte, error) { return []byte(l.String()), nil }

func (l *load) UnmarshalText(text []byte) (err error) {
	l.Duration, err = time.ParseDuration(string(text))
	time.Sleep(l.Duration)
	return err
}

const undoTakes = 50 * time.Millisecond

var errRefused = errors.New("refused")

func move(e *replicated.Entry[transfer, int], b *books, t transfer) (int, error) {
	b.From -= t.Amount
	switch t.Does {
	case "refuse":
		b.From += t.Amount
		b.Refused++
		return 0, errRefused
	case "grow":
		b.Load.Duration = undoTakes
	case "wait":
		b.Waiter = e.Index
		e.Wait(transfer{Amount: 7, Panics: true})
	case "answer":
		e.Answer(b.Waiter, t.Amount, nil)
	case "set":
		e.After("later", time.Hour, transfer{Amount: t.Amount})
	case "set a panic":
		e.After("soon", time.Second, transfer{Amount: 7, Panics: true})
	case "cancel":
		e.Cancel("later")
	}
	if t.Panics {
		panic("between debit and credit")
	}
	b.To += t.Amount
	return b.To, nil
}

func plainMove(b *books, t transfer) (int, error) { return move(nil, b, t) }

func (w *world) transfer(bank *bankKind, name string, t transfer) error {
	_, err := bank.Call(w.t.Context(), w.member(name).system, t)
	return err
}

func (w *world) wantPanic(err error) {
	w.t.Helper()
	if !errors.As(err, new(*process.PanicError)) {
		w.t.Errorf("got %v, want a panic", err)
	}
}

// wantBooks reads every replica, after they have compared their digests.
func (w *world) wantBooks(bank *bankKind, moved int) {
	w.t.Helper()
	time.Sleep(time.Second)
	for _, name := range servers {
		w.is(bank.Read(w.t.Context(), w.member(name).system, func(b *books) {
			if b.From != -moved || b.To != moved {
				w.t.Errorf("%s has %+v, want %d moved", name, *b, moved)
			}
		}), nil)
	}
}

// withoutTime returns the image of a server, but for the group's time, which a panic advances too.
func (w *world) withoutTime(name string) string {
	before, rest, _ := strings.Cut(w.image(name), `{"time":`)
	return before + strings.TrimLeft(rest, "0123456789")
}

func TestAPanicLeavesStateTimersAndWaitersAsTheyWere(t *testing.T) {
	bank := replicated.OfEntries("bank", move)
	for name, meanwhile := range map[string]func(*world){
		"nothing": func(*world) {},
		"snapshots at different entries": func(w *world) {
			for i := range 30 {
				w.is(w.transfer(bank, "a", transfer{}), nil)
				w.image(servers[i%len(servers)])
			}
		},
		"a restart": func(w *world) { w.crash(servers...); w.start(servers...); time.Sleep(5 * time.Second) },
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, bank, func(w *world) {
				answer := make(chan int)
				go func() { answer <- must(bank.Call(w.t.Context(), w.member(worker).system, transfer{Does: "wait"})) }()
				w.is(w.transfer(bank, "b", transfer{Amount: 100, Does: "set"}), nil)
				w.wantPanic(w.transfer(bank, "b", transfer{Amount: 5, Panics: true}))
				meanwhile(w)
				before := w.withoutTime("a")
				for i, does := range []string{"", "wait", "answer", "set", "cancel", "set a panic"} {
					w.wantPanic(w.transfer(bank, everyone[i%len(everyone)], transfer{Amount: 5, Does: does, Panics: true}))
				}
				for _, name := range servers {
					if after := w.withoutTime(name); after != before {
						t.Errorf("%s has\n%s\nand had\n%s", name, after, before)
					}
				}
				w.is(w.transfer(bank, "c", transfer{Amount: 20, Does: "answer"}), nil)
				if got := <-answer; got != 20 {
					t.Errorf("the waiter got %d", got)
				}
				w.wantBooks(bank, 120)
			})
		})
	}
}

func TestAnUndoneAnswerWakesNoCaller(t *testing.T) {
	bank := replicated.OfEntries("bank", move)
	inWorld(t, bank, func(w *world) {
		go w.transfer(bank, worker, transfer{Does: "wait"}) //nolint:errcheck // the world's end fails it
		time.Sleep(time.Second)
		w.wantPanic(w.transfer(bank, "a", transfer{Does: "answer", Panics: true}))
		before := w.image("a")
		time.Sleep(time.Second)
		if after := w.image("a"); after != before {
			t.Errorf("the caller writes to the log:\n%s\n%s", before, after)
		}
	})
}

func TestARequestWithoutACallerPanicsOnce(t *testing.T) {
	bank := replicated.OfEntries("bank", move)
	inWorld(t, bank, func(w *world) {
		w.is(bank.Cast(w.t.Context(), w.member("b").system, transfer{Amount: 7, Panics: true}), nil)
		w.is(w.transfer(bank, "a", transfer{Amount: 1, Does: "set a panic"}), nil)
		ctx, cancel := context.WithTimeout(w.t.Context(), 2*time.Second)
		defer cancel()
		_, err := bank.Call(ctx, w.member("b").system, transfer{Amount: 1, Does: "wait"})
		w.is(err, replicated.ErrGaveUp)
		w.wantBooks(bank, 2)
		if image := w.image("c"); strings.Contains(image, "timers") || strings.Contains(image, "waiters") {
			t.Errorf("a request that has panicked is still pending: %s", image)
		}
	})
}

func TestAnErrorKeepsItsChangesThroughALaterUndo(t *testing.T) {
	bank := replicated.Of("bank", plainMove)
	inWorld(t, bank, func(w *world) {
		w.is(w.transfer(bank, "a", transfer{Amount: 100, Does: "refuse"}), errRefused)
		w.wantPanic(w.transfer(bank, "a", transfer{Amount: 100, Panics: true}))
		if image := w.image("b"); !strings.Contains(image, `"From":0,"To":0,"Refused":1`) {
			t.Error(image)
		}
	})
}

func TestAnUndoAppliesEachEntryByItsOwnVersion(t *testing.T) {
	double := func(b *books, t transfer) (int, error) { t.Amount *= 2; return plainMove(b, t) }
	bank := replicated.Of("bank", plainMove)
	inWorld(t, bank, func(w *world) {
		w.is(w.transfer(bank, "a", transfer{Amount: 1}), nil)
		w.crash(servers...)
		w.kind = replicated.Of("bank", plainMove, double).Declared()
		w.start(servers...)
		time.Sleep(5 * time.Second)
		w.is(w.transfer(bank, "a", transfer{Amount: 10}), nil)
		w.wantPanic(w.transfer(bank, "a", transfer{Amount: 100, Panics: true}))
		w.wantBooks(bank, 21)
	})
}

func TestAnUndoAppliesFewEntriesAgain(t *testing.T) {
	for name, c := range map[string]struct {
		takes   time.Duration
		request string
	}{
		"a slow function": {takes: 30 * time.Millisecond},
		"large requests":  {request: strings.Repeat("x", 1<<20)},
	} {
		inNet(t, func(t *testing.T, n *net) {
			var runs atomic.Int32
			a := must(replicated.OpenBare(n.open, "a", func(sum *int, request string) (int, error) {
				runs.Add(1)
				time.Sleep(c.takes)
				*sum++
				if request == "panic" {
					panic("boom")
				}
				return *sum, nil
			}))
			const calls = 10
			for range calls {
				must(a.Call(t.Context(), c.request))
			}
			_, _ = a.Call(t.Context(), "panic")
			if again := runs.Load() - calls - 1; again > 4 {
				t.Errorf("%s: %d entries were applied again", name, again)
			}
			if sum := must(a.Call(t.Context(), "")); sum != calls+1 {
				t.Errorf("%s: the sum is %d", name, sum)
			}
		})
	}
}

func TestAStateWithoutASnapshotIsUndoneToo(t *testing.T) {
	type state struct {
		Items []int
		First *int
	}
	inNet(t, func(t *testing.T, n *net) {
		a := must(replicated.OpenBare(n.open, "a", func(s *state, by int) (int, error) {
			if s.First == nil {
				s.Items = []int{0, 0}
				s.First = &s.Items[0]
			}
			time.Sleep(time.Second) // a checkpoint is due
			*s.First++
			return s.Items[0] / by, nil
		}))
		must(a.Call(t.Context(), 1))
		_, _ = a.Call(t.Context(), 0)
		if got := must(a.Call(t.Context(), 1)); got != 2 {
			t.Errorf("got %d, want 2", got)
		}
	})
}

func TestRepeatedPanicsLeaveTheGroupItsTime(t *testing.T) {
	const during, callers = 20 * time.Second, 4
	plain, ofEntries := replicated.Of("bank", plainMove), replicated.OfEntries("bank", move)
	poison := transfer{Amount: 100, Panics: true}
	cast := func(w *world, bank *bankKind, _ int) {
		w.is(bank.Cast(w.t.Context(), w.member("b").system, poison), nil)
		time.Sleep(20 * time.Millisecond)
	}
	for name, c := range map[string]struct {
		bank   *bankKind
		repeat func(w *world, bank *bankKind, round int)
	}{
		"the same call": {ofEntries, func(w *world, bank *bankKind, _ int) { w.wantPanic(w.transfer(bank, worker, poison)) }},
		"calls that differ": {ofEntries, func(w *world, bank *bankKind, round int) {
			w.wantPanic(w.transfer(bank, worker, transfer{Amount: round, Panics: true}))
		}},
		"the same cast": {ofEntries, cast},
		"a burst of casts": {plain, func(w *world, bank *bankKind, _ int) {
			for range 200 {
				w.is(bank.Cast(w.t.Context(), w.member("b").system, poison), nil)
			}
			time.Sleep(during)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, c.bank, func(w *world) {
				w.is(w.transfer(c.bank, "a", transfer{Does: "grow"}), nil)
				for _, name := range servers {
					w.image(name)
				}
				var repeating sync.WaitGroup
				var rounds atomic.Int64
				began, done := time.Now(), 0
				for range callers {
					repeating.Go(func() {
						for time.Since(began) < during {
							c.repeat(w, c.bank, int(rounds.Add(1)))
						}
					})
				}
				var heldUp time.Duration
				for ; time.Since(began) < during; done++ {
					time.Sleep(undoTakes)
					asked := time.Now()
					w.is(w.transfer(c.bank, "a", transfer{Amount: 1}), nil)
					heldUp += time.Since(asked)
				}
				repeating.Wait()
				if heldUp > during/2 {
					t.Errorf("%d other calls have taken %v of %v", done, heldUp, during)
				}
				w.wantBooks(c.bank, done)
			})
		})
	}
}

func TestARequestThatNoLongerPanicsIsAcceptedAgain(t *testing.T) {
	bank := replicated.Of("bank", func(b *books, t transfer) (int, error) {
		t.Panics = t.Panics && b.Refused == 0
		return plainMove(b, t)
	})
	inWorld(t, bank, func(w *world) {
		w.is(w.transfer(bank, "a", transfer{Does: "grow"}), nil)
		for _, name := range servers {
			w.image(name)
		}
		poison, err := transfer{Amount: 1, Panics: true}, error(nil)
		for range 20 {
			w.is(bank.Cast(w.t.Context(), w.member("a").system, poison), nil)
		}
		time.Sleep(5 * undoTakes)
		if err = w.transfer(bank, "a", poison); !strings.Contains(fmt.Sprint(err), "keeps panicking") || errors.Is(err, genleader.ErrUncertain) {
			t.Errorf("the repeat: %v", err)
		}
		w.is(w.transfer(bank, "a", transfer{Does: "refuse"}), errRefused)
		time.Sleep(2 * time.Second)
		for range 3 {
			w.is(w.transfer(bank, "a", poison), nil)
		}
		w.wantBooks(bank, 3)
	})
}
