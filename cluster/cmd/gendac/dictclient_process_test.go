//go:build process

package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/dictclient"
	"github.com/gendac/gendac/gdict"
)

// counting is a counter for porcupine: an input is what is added, zero to read, and an output is the counter then, -1 if nobody knows.
var counting = porcupine.Model{
	Init: func() any { return int64(0) },
	Step: func(state, input, output any) (bool, any) {
		sum, seen := state.(int64)+input.(int64), output.(int64)
		return seen == sum || seen < 0, sum
	},
}

// TestClientsAreLinearizableThoughTheLeaderIsKilled: programs that are no members add and read through all members, and every answer fits one
// order.
func TestClientsAreLinearizableThoughTheLeaderIsKilled(t *testing.T) {
	s := newSite(t, "fast")
	var members []string
	for _, name := range []string{"a1", "b1", "w1"} {
		s.start(t, name)
		members = append(members, s.running[name].Admin)
	}
	s.ready(t, "a1", "b1", "w1")
	leader := s.leader(t, "w1")
	const clients, calls, keys = 6, 150, 3
	var mu sync.Mutex
	history := map[string][]porcupine.Operation{}
	var all sync.WaitGroup
	began, killed := time.Now(), make(chan struct{})
	for id := range clients {
		c, err := dictclient.New(dictclient.Config{Members: slices.Concat(members[id%3:], members[:id%3])})
		rig.Check(t, err)
		defer c.Close()
		all.Go(func() {
			for i := range calls {
				if i == calls/2 {
					<-killed // the rest is for the next leader
				}
				key, add := fmt.Sprint("count/", (id+i)%keys), int64(i%3)
				call := time.Since(began)
				sum, err := addOrRead(c, key, add)
				o := porcupine.Operation{ClientId: id, Input: add, Call: int64(call), Output: sum, Return: int64(time.Since(began))}
				switch {
				case errors.Is(err, genleader.ErrUncertain):
					o.Output, o.Return = int64(-1), math.MaxInt64
				case err != nil:
					continue // nothing was done
				}
				mu.Lock()
				history[key] = append(history[key], o)
				mu.Unlock()
			}
		})
	}
	time.Sleep(100 * time.Millisecond) // so that calls are under way
	s.running[leader].Kill()
	delete(s.running, leader)
	close(killed)
	all.Wait()
	known := 0
	for key, operations := range history {
		known += len(operations)
		if verdict := porcupine.CheckOperationsTimeout(counting, operations, 20*time.Second); verdict != porcupine.Ok {
			t.Errorf("%s, %d operations: %s", key, len(operations), verdict)
		}
	}
	t.Logf("%d of %d calls were answered, in %v", known, clients*calls, time.Since(began))
	if known < clients*calls*9/10 {
		t.Errorf("%d of %d calls were answered", known, clients*calls)
	}
}

// addOrRead adds to a counter, or reads it.
func addOrRead(c *dictclient.Client, key string, add int64) (int64, error) {
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	defer cancel()
	if add > 0 {
		return c.UpdateCounter(ctx, key, add)
	}
	e, err := c.Get(ctx, key, gdict.Linearizable)
	if errors.Is(err, gdict.ErrNotFound) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	return e.Counter()
}
