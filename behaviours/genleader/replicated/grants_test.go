package replicated_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/genleader/replicated"
)

var (
	seeds     = flag.Uint64("seeds", 60, "how many random runs TestEveryGrantComesBack plays")
	firstSeed = flag.Uint64("first", 1, "the first of their seeds")
)

type (
	// permits is a semaphore. With one permit and an expiry, it is the fair lock of the examples.
	permits struct {
		Queue   []ticket // the holders, and then those who wait
		GivenUp []uint64
	}
	ticket struct {
		Token  uint64
		Owner  string
		IsHeld bool
	}
	// A permitRequest without any field asks for a permit.
	permitRequest struct {
		Release uint64
		GaveUp  bool
		Down    string
	}
	permit struct {
		Granted uint64 // the token
		Until   time.Time
	}
	permitKind = replicated.Kind[permits, permitRequest, permit]
)

const expiry = 3 * time.Second

var errNotHeld, errClosed = errors.New("not held"), errors.New("closed")

// takeBack is version 1, which grants nothing and knows no waiters.
func takeBack(s *permits, r permitRequest) (permit, error) {
	if r == (permitRequest{}) {
		return permit{}, errClosed
	}
	if r.GaveUp {
		s.GivenUp = append(s.GivenUp, r.Release)
	}
	had := len(s.Queue)
	s.Queue = slices.DeleteFunc(s.Queue, func(t ticket) bool { return t.Token == r.Release || t.Owner == r.Down })
	if len(s.Queue) == had {
		return permit{}, errNotHeld
	}
	return permit{}, nil
}

func permitsOf(count int, expiry time.Duration) *permitKind {
	return replicated.Of("permits", takeBack).Then(func(e *replicated.Entry[permitRequest, permit], s *permits, r permitRequest) (_ permit, err error) {
		if r == (permitRequest{}) {
			s.Queue = append(s.Queue, ticket{Token: e.Index, Owner: e.Caller.String()})
			e.Wait(permitRequest{Release: e.Index, GaveUp: true})
		} else {
			_, err = takeBack(s, r)
			e.Cancel(fmt.Sprint(r.Release))
			e.Withdraw(r.Release, errNotHeld)
		}
		for i, t := range s.Queue[:min(count, len(s.Queue))] {
			if t.IsHeld {
				continue
			}
			s.Queue[i].IsHeld = true
			e.Answer(t.Token, permit{t.Token, e.Time.Add(expiry)}, nil)
			if expiry > 0 {
				e.After(fmt.Sprint(t.Token), expiry, permitRequest{Release: t.Token})
			}
		}
		return permit{}, err
	})
}

var (
	semaphore = permitsOf(2, 0).OnDown(func(who genleader.Member) permitRequest { return permitRequest{Down: who.String()} })
	fairLock  = permitsOf(1, expiry)
)

// A trial is one random run.
type trial struct {
	*world
	permits *permitKind
	isOver  atomic.Bool
	callers atomic.Int64
	inside  atomic.Int64 // callers that work under the fair lock
	granted sync.Map     // the tokens that calls have returned
}

// TestEveryGrantComesBack checks that each grant is known to a caller whose session lasts, or the function is told to take it back.
func TestEveryGrantComesBack(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	defer debug.SetGCPercent(debug.SetGCPercent(800))
	for seed := *firstSeed; seed < *firstSeed+*seeds; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			kind := []*permitKind{semaphore, fairLock}[seed%2]
			inWorld(t, kind, func(w *world) { (&trial{world: w, permits: kind}).play(rand.New(rand.NewPCG(seed, 0))) })
		})
	}
}

func pick[T any](random *rand.Rand, from ...T) T { return from[random.IntN(len(from))] }

func upTo(random *rand.Rand, d time.Duration) time.Duration {
	return time.Duration(random.Int64N(int64(d)))
}

func (r *trial) play(random *rand.Rand) {
	for _, name := range []string{worker, worker, pick(random, servers...), pick(random, servers...)} {
		r.callers.Add(1)
		go r.call(name, rand.New(rand.NewPCG(random.Uint64(), 0)))
	}
	for range 3 {
		time.Sleep(upTo(random, 3*time.Second))
		r.disturb(random)
	}
	r.lose(nil)
	r.isOver.Store(true)
	for began := time.Now(); r.callers.Load() > 0; time.Sleep(time.Second) {
		if time.Since(began) > time.Minute {
			r.t.Fatalf("a caller still waits: %s", r.image("a"))
		}
	}
	for began := time.Now(); !r.isAtRest(); time.Sleep(2 * time.Second) {
		if time.Since(began) > 30*time.Second {
			r.t.Fatalf("something is still held: %s", r.image("a"))
		}
	}
	for _, token := range r.state().GivenUp {
		if how, was := r.granted.LoadOrStore(token, "given up"); was {
			r.t.Errorf("%d is given up, and was %s before", token, how)
		}
	}
	for _, name := range servers {
		r.image(name) // fails if the replica differs
	}
}

func (r *trial) state() (copied permits) {
	if err := r.permits.Read(context.Background(), r.member(worker).system, func(s *permits) { copied = *s }); err != nil {
		r.t.Fatal(err)
	}
	return copied
}

func (r *trial) isAtRest() bool {
	for _, name := range everyone {
		if r.cutOf(name) != nil {
			return false
		}
	}
	time.Sleep(5 * time.Second) // for an election, and for frames that were stalled
	return len(r.state().Queue) == 0 && !strings.Contains(r.image("a"), "waiters")
}

func (r *trial) disturb(random *rand.Rand) {
	server := pick(random, servers...)
	victim := pick(random, worker, server)
	switch fault := pick(random, "loss", "cut", "cut", "clock", "restart", "transfer", "version"); fault {
	case "loss", "cut": // either begins with any frame to or from the victim
		lasts, stalls, frames := pick(random, 4*time.Second, 12*time.Second, forgetAfter+3*time.Second), pick(random, true, false), 1+random.IntN(20)
		r.t.Log(fault, victim, lasts, stalls, frames)
		r.lose(func(from, to string, _ []byte) bool {
			if from != victim && to != victim {
				return false
			}
			frames--
			if frames == 0 && fault == "cut" {
				r.cutOff(victim, lasts, stalls)
			}
			return frames == 0 && fault == "loss"
		})
		time.Sleep(upTo(random, lasts))
	case "clock":
		names, offset := pick(random, servers, []string{server}), pick(random, time.Hour, -time.Hour, time.Minute)
		r.t.Log(fault, names, offset)
		r.setClocks(offset, names...)
		time.Sleep(2 * time.Second)
		r.setClocks(0, names[random.IntN(2):]...) // one may stay wrong
	case "restart":
		r.t.Log(fault, server)
		r.crash(server)
		time.Sleep(upTo(random, 3*time.Second))
		r.start(server)
		time.Sleep(time.Second)
	case "transfer":
		r.t.Log(fault, server, r.lead(server))
	case "version":
		for _, version := range pick(random, []int{1}, []int{1, 2}) {
			r.t.Log(fault, version, r.member(server).host.SetVersion(context.Background(), "permits", version))
			time.Sleep(upTo(random, time.Second))
		}
	}
}

func (r *trial) call(name string, random *rand.Rand) {
	defer r.callers.Add(-1)
	for !r.isOver.Load() {
		time.Sleep(upTo(random, 2*time.Second))
		m := r.member(name)
		session, err := r.permits.Session(m.life, m.system)
		if err != nil {
			continue
		}
		ctx, cancel := context.WithCancel(session)
		patience := time.AfterFunc(upTo(random, pick(random, 10*oneWay, 3*time.Second, 10*time.Second, time.Hour)), cancel)
		got, err := r.permits.Call(ctx, m.system, permitRequest{})
		patience.Stop()
		cancel()
		if err != nil {
			continue
		}
		r.granted.Store(got.Granted, "delivered")
		if r.permits == fairLock {
			r.holdLock(m, got, upTo(random, expiry*3/2))
		} else {
			r.holdPermit(session, m, got, upTo(random, 3*time.Second))
		}
	}
}

// holdLock leaves the lock to its timer if the work takes too long.
func (r *trial) holdLock(m *member, got permit, work time.Duration) {
	deadline, err := fairLock.Deadline(m.life, m.system, got.Until)
	if err != nil || time.Now().After(deadline) {
		return
	}
	if r.inside.Add(1) > 1 {
		r.t.Errorf("%d holds the lock beside another", got.Granted)
	}
	time.Sleep(min(work, time.Until(deadline)))
	r.inside.Add(-1)
	if time.Now().Before(deadline) {
		_, _ = fairLock.Call(m.life, m.system, permitRequest{Release: got.Granted})
	}
}

// holdPermit leaves the permit to OnDown if the session ends.
func (r *trial) holdPermit(session context.Context, m *member, got permit, work time.Duration) {
	for attempt := 0; sleep(session, work); attempt++ {
		_, err := semaphore.Call(session, m.system, permitRequest{Release: got.Granted})
		if attempt == 0 && errors.Is(err, errNotHeld) {
			r.t.Errorf("%d was taken back from a session that lasts", got.Granted)
		}
		if err == nil || errors.Is(err, errNotHeld) {
			return
		}
	}
}
