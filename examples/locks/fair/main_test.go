package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/gendac/gendac/behaviours/genleader/replicated"
	"github.com/gendac/gendac/cluster/gendactest"
	"github.com/gendac/gendac/cluster/spec"
)

var seeds = flag.Int("seeds", 3, "how many random runs to check")

type (
	// acquired is a call that has got the lock. A call that has failed may have held it unknown to anybody, which the model always allows.
	acquired struct {
		grant
		mayBeReleased bool // the outcome of its release is not known
	}
	released struct {
		token      uint64
		hadExpired bool
		at         time.Time // when the call returned
	}
	lockState struct {
		last   acquired
		isHeld bool
	}
)

// lockModel grants in the order of the tokens, which is that of the requests, and only a lock that is released or has expired.
var lockModel = porcupine.Model{
	Init: func() any { return lockState{} },
	Step: func(state, input, _ any) (bool, any) {
		s := state.(lockState)
		if r, is := input.(released); is {
			if r.token != s.last.Token {
				return r.hadExpired, s
			}
			return s.isHeld && (!r.hadExpired || !r.at.Before(s.last.Until)), lockState{s.last, s.isHeld && r.hadExpired}
		}
		a := input.(acquired)
		isFree := !s.isHeld || s.last.mayBeReleased || a.Until.Sub(s.last.Until) >= expiry
		return isFree && a.Token > s.last.Token, lockState{a, true}
	},
}

type history struct {
	mu         sync.Mutex
	operations []porcupine.Operation
	seen       map[string]int // over all runs
}

func (h *history) count(what string) int {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.seen[what]++
	return h.seen[what]
}

func operation(input any, began, ended time.Time) porcupine.Operation {
	return porcupine.Operation{Input: input, Call: began.UnixNano(), Return: ended.UnixNano()}
}

func (h *history) use(ctx context.Context, m *gendactest.Member) {
	ctx, cancel := context.WithTimeout(ctx, time.Duration(1+h.count("calls")%4)*time.Second)
	defer cancel()
	asked := time.Now()
	held, err := locks.Call(ctx, m.System(), request{Lock: "door"})
	if errors.Is(err, replicated.ErrGaveUp) {
		h.count("gave up")
	}
	if err != nil {
		return
	}
	got := time.Now()
	if h.count("grants")%12 == 0 {
		time.Sleep(expiry)
	}
	time.Sleep(200 * time.Millisecond)
	done := time.Now()
	_, err = locks.Call(context.Background(), m.System(), request{"door", held.Token})
	hadExpired := errors.Is(err, errExpired)
	if hadExpired {
		h.count("expiries")
	}
	isKnown := err == nil || hadExpired
	h.mu.Lock()
	defer h.mu.Unlock()
	h.operations = append(h.operations, operation(acquired{held, !isKnown}, asked, got))
	if isKnown {
		h.operations = append(h.operations, operation(released{held.Token, hadExpired, time.Now()}, done, time.Now()))
	}
}

func (h *history) transfer(ctx context.Context, m *gendactest.Member) {
	g, err := locks.Group(ctx, m.System())
	if err == nil && g.View().Leader.Name != m.Name() && g.TransferLeadership(ctx, m.Name()) == nil {
		h.count("transfers")
	}
}

// check also wants the lock to become free: no caller that has left may keep its place.
func (h *history) check(c *gendactest.Cluster) error {
	if !c.Rest {
		return nil
	}
	time.Sleep(15 * time.Second)
	left := 0
	if err := locks.Read(context.Background(), c.Members()[0].System(), func(all *queues) { left = len(*all) }); err != nil || left > 0 {
		return errors.Join(errors.New("the lock is not free"), err)
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if !porcupine.CheckOperations(lockModel, h.operations) {
		return fmt.Errorf("not linearizable: %+v", h.operations)
	}
	return nil
}

const site = `
cluster: fair
timing: {election: 1s, heartbeat: 250ms, lease: 3s, start_after: 4s}
member_types: {server: {open: true, votes: true}, worker: {open: true, thin: true, max: 2}}
`

func TestTheLockIsLinearizableUnderFaultsAndARollout(t *testing.T) {
	s, err := spec.Parse([]byte(site))
	if err != nil {
		t.Fatal(err)
	}
	h := &history{seen: map[string]int{}}
	next := replicated.OfEntries("locks", apply).Then(func(e *replicated.Entry[request, grant], all *queues, r request) (grant, error) {
		h.count("entries of version 2")
		return apply(e, all, r)
	})
	gendactest.Run(t, s, nil, gendactest.Seeds(*seeds), gendactest.Leaders(locks), gendactest.UpgradeLeaders(next),
		gendactest.Before(func() { h.operations = nil }), gendactest.Invariant("linearizable", h.check),
		gendactest.Load(300*time.Millisecond, h.use), gendactest.Load(2*time.Second, h.transfer))
	t.Log(h.seen)
	for _, what := range []string{"grants", "gave up", "expiries", "transfers", "entries of version 2"} {
		if h.seen[what] == 0 {
			t.Errorf("no run has had: %s", what)
		}
	}
}

func TestWorkEndsBeforeItsLockExpires(t *testing.T) {
	s, err := spec.Parse([]byte(site))
	if err != nil {
		t.Fatal(err)
	}
	var working, turns atomic.Int64
	endless := func(ctx context.Context, token uint64) {
		turns.Add(1)
		if working.Add(1) > 1 {
			t.Errorf("%d works beside another holder", token)
		}
		<-ctx.Done()
		working.Add(-1)
	}
	gendactest.Run(t, s, nil, gendactest.Seeds(1), gendactest.Leaders(locks), gendactest.Load(time.Second, func(ctx context.Context, m *gendactest.Member) {
		ctx, cancel := context.WithTimeout(ctx, 3*expiry)
		defer cancel()
		_ = hold(ctx, m.System(), endless) // faults make calls fail
	}))
	if turns.Load() < 2 {
		t.Errorf("the lock was held %d times", turns.Load())
	}
}
