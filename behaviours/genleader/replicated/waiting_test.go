package replicated_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/genleader/replicated"
)

// take asks for a permit in the background, and returns a little later.
func (w *world) take(ctx context.Context, k *permitKind, name string, within time.Duration) <-chan error {
	result := make(chan error, 1)
	go func() {
		ctx, cancel := context.WithTimeout(ctx, within)
		defer cancel()
		_, err := k.Call(ctx, w.member(name).system, permitRequest{})
		result <- err
	}()
	time.Sleep(20 * oneWay)
	return result
}

func (w *world) is(got, want error) {
	w.t.Helper()
	if !errors.Is(got, want) {
		w.t.Errorf("got %v, want %v", got, want)
	}
}

func (w *world) wantHeld(count int) {
	w.t.Helper()
	if image := w.image("a"); strings.Count(image, "Token") != count || strings.Contains(image, "waiters") {
		w.t.Errorf("want %d permits held and no waiter: %s", count, image)
	}
}

func TestACallUnderAnEndedSessionDoesNothing(t *testing.T) {
	for _, name := range []string{worker, "a", "c"} {
		inWorld(t, semaphore, func(w *world) {
			session := must(semaphore.Session(w.t.Context(), w.member(name).system))
			w.member("a").host.ReportGone(w.member("a").replica.Load(), w.member(name).self, genleader.ErrGone)
			time.Sleep(oneWay)
			bound, detached := w.take(session, semaphore, name, 10*time.Second), w.take(context.WithoutCancel(session), semaphore, name, 10*time.Second)
			err := <-bound
			w.is(err, genleader.ErrNotAsked)
			w.is(err, genleader.ErrGone)
			w.is(<-detached, nil)
			time.Sleep(time.Second)
			w.wantHeld(1)
		})
	}
}

func TestAnAnswerThatIsLostOnItsWayIsTakenBack(t *testing.T) {
	for name, meanwhile := range map[string]func(*world){
		"nothing":        func(*world) {},
		"another leader": func(w *world) { w.is(w.lead("b"), nil) },
		"a restart":      func(w *world) { w.crash(servers...); w.start(servers...) },
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, semaphore, func(w *world) {
				w.cutWorkerAtItsAnswer()
				w.is(<-w.take(w.t.Context(), semaphore, worker, time.Second), genleader.ErrUncertain)
				meanwhile(w)
				time.Sleep(20 * time.Second)
				w.wantHeld(0)
			})
		})
	}
}

func TestATimerTakesItsTimeWhateverTheWallClocksDo(t *testing.T) {
	const lasts = 50 * time.Second
	lock := permitsOf(1, lasts)
	events := map[string]func(*world){
		"reads": func(w *world) { // replicas compare their clocks only while they talk
			for range 20 {
				time.Sleep(2 * time.Second)
				w.image("b")
			}
		},
		"another leader": func(w *world) { w.is(w.lead("b"), nil) },
		"a rollout": func(w *world) {
			for _, name := range servers {
				w.crash(name)
				w.start(name)
				time.Sleep(8 * time.Second)
			}
		},
	}
	for event, meanwhile := range events {
		for _, wrong := range [][]string{{"a"}, {"b"}, servers} {
			for _, offsets := range [][2]time.Duration{{time.Hour, 0}, {0, time.Hour}, {0, -time.Hour}} {
				t.Run(fmt.Sprint(event, wrong, offsets), func(t *testing.T) {
					inWorld(t, lock, func(w *world) {
						w.setClocks(offsets[0], wrong...)
						began := time.Now()
						w.is(<-w.take(w.t.Context(), lock, worker, time.Second), nil)
						w.setClocks(offsets[1], wrong...)
						next := w.take(w.t.Context(), lock, worker, 2*lasts)
						meanwhile(w)
						w.is(<-next, nil)
						if took := time.Since(began); (took - lasts).Abs() > lasts/50 {
							w.t.Errorf("the timer took %v", took)
						}
					})
				})
			}
		}
	}
}

func TestTheGroupsTimeFollowsOnlyAMajority(t *testing.T) {
	clock := replicated.OfEntries("clock", func(e *replicated.Entry[int, time.Time], _ *int, _ int) (time.Time, error) { return e.Time, nil })
	inWorld(t, clock, func(w *world) {
		wantAhead := func(after, want time.Duration) {
			w.t.Helper()
			var ahead time.Duration
			for range after / time.Second {
				time.Sleep(time.Second)
				ahead = time.Until(must(clock.Call(w.t.Context(), w.member(worker).system, 0)))
			}
			if (ahead - want).Abs() > 300*time.Millisecond {
				w.t.Errorf("the group's time is %v ahead, want %v", ahead, want)
			}
		}
		for _, name := range servers {
			w.setClocks(time.Hour, name)
			w.crash(servers...)
			time.Sleep(time.Minute)
			w.start(servers...)
			time.Sleep(8 * time.Second)
			wantAhead(40*time.Second, 0)
			w.setClocks(0, name)
		}
		w.setClocks(time.Hour, servers...)
		wantAhead(10*time.Second, 0)
		wantAhead(30*time.Second, time.Hour)
		w.setClocks(0, servers...)
		w.crash(servers...)
		w.start(servers...)
		time.Sleep(8 * time.Second)
		ahead := time.Until(must(clock.Call(w.t.Context(), w.member(worker).system, 0)))
		wantAhead(100*time.Second, ahead-time.Second) // it neither goes back nor stands still
	})
}

func TestUndoingAVersionEndsItsWaits(t *testing.T) {
	inWorld(t, fairLock, func(w *world) {
		ctx := w.t.Context()
		w.is(<-w.take(ctx, fairLock, "b", time.Second), nil)
		first, second := w.take(ctx, fairLock, worker, time.Hour), w.take(ctx, fairLock, "c", time.Hour)
		if agenda := must(w.member("b").replica.Load().Agenda(ctx)); agenda.Waiters != 2 || len(agenda.Next) != 1 || !agenda.Next[0].At.After(agenda.Time) {
			w.t.Errorf("%+v", agenda)
		}
		w.is(w.member(worker).host.SetVersion(ctx, "permits", 1), nil)
		w.wantHeld(1)
		w.is(<-first, replicated.ErrGaveUp)
		w.is(<-second, replicated.ErrGaveUp)
	})
}

func TestAnExpiredGrantIsNotDelivered(t *testing.T) {
	inWorld(t, fairLock, func(w *world) {
		w.is(<-w.take(w.t.Context(), fairLock, "b", time.Second), nil)
		late := w.take(w.t.Context(), fairLock, worker, time.Minute)
		w.cutOff(worker, 2*expiry+time.Second, true)
		w.is(<-w.take(w.t.Context(), fairLock, "c", time.Minute), nil)
		w.is(<-late, errNotHeld)
	})
}

func TestDeliveredAnswersLeaveTheState(t *testing.T) {
	const size = 100_000
	queue := replicated.OfEntries("queue", func(e *replicated.Entry[bool, string], _ *int, _ bool) (string, error) {
		e.Wait(true)
		e.Answer(e.Index, strings.Repeat("x", size), nil)
		return "", nil
	})
	inWorld(t, queue, func(w *world) {
		for _, name := range everyone {
			must(queue.Call(w.t.Context(), w.member(name).system, false))
		}
		time.Sleep(10 * oneWay)
		if got := len(w.image("a")); got > 100 {
			w.t.Errorf("the empty queue has %d bytes", got)
		}
	})
}

func TestAThinCallIsNotRepeatedWhenItsLeadersHostCloses(t *testing.T) {
	counter := replicated.Of("n", func(n *int, by int) (int, error) { *n += by; return *n, nil })
	for _, after := range []time.Duration{oneWay / 2, oneWay * 3 / 2, oneWay * 5 / 2} {
		inWorld(t, counter, func(w *world) {
			ctx, cancel := context.WithTimeout(w.t.Context(), time.Minute)
			defer cancel()
			must(counter.Call(ctx, w.member(worker).system, 0))
			time.AfterFunc(after, w.member("a").host.Close)
			time.AfterFunc(time.Second, func() { w.crash("a") })
			_, err := counter.Call(ctx, w.member(worker).system, 1)
			if n := must(counter.Call(ctx, w.member("b").system, 0)); n != 1 || (err != nil && !errors.Is(err, genleader.ErrUncertain)) {
				w.t.Errorf("after %v, the call was done %d times: %v", after, n, err)
			}
		})
	}
}

// A verbose leader broadcasts each request, and gives a reply that is too large.
type verbose struct{ genleader.Stateless }

func (verbose) HandleLeaderCall(e *genleader.Election, from genleader.From, request []byte) genleader.Answer {
	e.Broadcast(request)
	if string(request) == "later" {
		e.Reply(from, make([]byte, 32<<20))
		return genleader.NoReply()
	}
	return genleader.Reply(make([]byte, 32<<20))
}

func TestACallThatHasCausedABroadcastIsNeverRefused(t *testing.T) {
	kind := genleader.Of("verbose", func() genleader.Behaviour { return verbose{} })
	inWorld(t, kind, func(w *world) {
		for _, request := range []string{"now", "later"} {
			_, err := kind.Call(w.t.Context(), w.member("b").system, []byte(request))
			w.is(err, genleader.ErrUncertain)
		}
	})
}

// dismissUndelivered is the message with which a member says that the answer of a waiter has not arrived.
func dismissUndelivered(waiter uint64) []byte {
	return binary.BigEndian.AppendUint64([]byte{15: 3, 16: 4}, waiter)
}

func TestAnAnswerIsTakenBackOnceThoughItsLossIsReportedTwice(t *testing.T) {
	inWorld(t, semaphore, func(w *world) {
		w.cutWorkerAtItsAnswer()
		w.is(<-w.take(w.t.Context(), semaphore, worker, time.Second), genleader.ErrUncertain)
		leader := w.member("a")
		var token uint64
		w.is(semaphore.Read(w.t.Context(), leader.system, func(s *permits) { token = s.Queue[0].Token }), nil)
		var reports sync.WaitGroup
		for range 2 {
			reports.Go(func() { must(leader.replica.Load().LeaderCall(w.t.Context(), dismissUndelivered(token))) })
		}
		reports.Wait()
		if image := w.image("a"); !strings.Contains(image, fmt.Sprintf(`"GivenUp":[%d]`, token)) {
			w.t.Error(image)
		}
	})
}

func (w *world) cutWorkerAtItsAnswer() {
	w.lose(func(_, to string, frame []byte) bool {
		if to == worker && bytes.Contains(frame, []byte("Granted")) {
			w.cutOff(worker, forgetAfter-time.Second, false)
		}
		return false
	})
}
