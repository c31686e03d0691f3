//go:build process

package node

import (
	"errors"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/global"
	"github.com/gendac/gendac/behaviours/process"
)

// TestANameHoldsOnAllMembers until its actor has ended: everybody reaches that actor by it, and nobody else can have it.
func TestANameHoldsOnAllMembers(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.start("a1", "b1", "w1")
	lost := make(chan string, 1)
	serve := func(member string) *actor.PID {
		return c.nodes[member].system.Root.Spawn(actor.PropsFromFunc(func(ctx actor.Context) {
			switch msg := ctx.Message().(type) {
			case *process.Request:
				process.Respond(msg.From, wrapperspb.String(member), nil)
			case *global.Lost:
				lost <- member + " lost " + msg.Name
			}
		}))
	}
	reaches := func(from, want string) {
		t.Helper()
		c.eventually(from+" reaches "+want, func() bool {
			pid, known := process.WhereIs(c.nodes[from].system, "ledger")
			if !known {
				return want == ""
			}
			answer, err := process.Call[*wrapperspb.StringValue](amply(t), c.nodes[from].system, pid, nil)
			return err == nil && answer.GetValue() == want
		})
	}
	register := func(member string, pid *actor.PID, want error) {
		t.Helper()
		if err := c.nodes[member].Names().Register(amply(t), "ledger", pid); !errors.Is(err, want) {
			t.Errorf("%s registers: %v, want %v", member, err, want)
		}
	}
	first, second := serve("a1"), serve("b1")
	register("a1", first, nil)
	register("a1", first, nil)
	for _, from := range []string{"a1", "b1", "w1"} {
		reaches(from, "a1")
	}
	register("b1", second, process.ErrNameTaken)
	register("b1", first, process.ErrNoProc)
	for _, member := range []string{"a1", "b1", "a1", ""} { // successors that start at once, in place and elsewhere
		holder := c.nodes["a1"].system
		if !process.IsLocal(holder, first) {
			holder = c.nodes["b1"].system
		}
		if err := holder.Root.StopFuture(first).Wait(); err != nil {
			t.Fatal(err)
		}
		if member != "" {
			first = serve(member)
			register(member, first, nil)
			reaches("a1", member)
			reaches("b1", member)
		}
	}
	reaches("b1", "")
	register("b1", second, nil)
	reaches("w1", "b1")
	if err := c.nodes["w1"].Names().Unregister(amply(t), "ledger"); err != nil {
		t.Error(err)
	}
	reaches("a1", "")
	select {
	case who := <-lost:
		if who != "b1 lost ledger" {
			t.Error(who)
		}
	case <-time.After(time.Minute):
		t.Error("b1 has not heard that its name is gone")
	}
	register("b1", second, nil)
	c.stop("b1")
	reaches("a1", "")
}

// TestOfTwoClaimsAtOnceTheLoserHearsWhoWon, although its member may not have known that when it was refused.
func TestOfTwoClaimsAtOnceTheLoserHearsWhoWon(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.start("a1", "b1", "w1")
	c.eventually("the pair is complete", c.settled("a1", "a1", "b1"))
	claimants := []string{"b1", "w1"}
	for round := range 20 {
		var claims sync.WaitGroup
		var errs [2]error
		for i, member := range claimants {
			pid := c.nodes[member].system.Root.Spawn(actor.PropsFromFunc(func(actor.Context) {}))
			claims.Go(func() { errs[i] = c.nodes[member].Names().Register(amply(t), strconv.Itoa(round), pid) })
		}
		claims.Wait()
		won := slices.Index(errs[:], nil)
		if won < 0 || !errors.Is(errs[1-won], process.ErrNameTaken) || !strings.HasSuffix(errs[1-won].Error(), " of "+claimants[won]) {
			t.Fatalf("round %d: %v", round, errs)
		}
	}
}

// TestANameCanBeTakenRightAfterTheStart, when the member is still waiting for its first lease.
func TestANameCanBeTakenRightAfterTheStart(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.start("a1", "b1", "w1")
	var claims sync.WaitGroup
	for name, n := range c.nodes {
		claims.Go(func() {
			if err := n.Names().Register(amply(t), name, n.system.Root.Spawn(actor.PropsFromFunc(func(actor.Context) {}))); err != nil {
				t.Error(err)
			}
		})
	}
	claims.Wait()
}
