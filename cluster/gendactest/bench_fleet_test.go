package gendactest

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/cluster/spec"
)

// A fleetCost is in virtual time.
type fleetCost struct {
	start, replaced time.Duration // until all was well
	idleFrames      float64       // each second, of all members together
}

// playFleet starts so many processes of an open type at once, lets them idle, and replaces a tenth of them at once: every other one is
// lost, a voter among them, and the rest stop in order.
func playFleet(t *testing.T, size, units int) (cost fleetCost) {
	t.Helper()
	declared := parse(t, fmt.Sprintf(`{cluster: many, member_types: {worker: {open: true, max: 1000, forget_after: 3s}},
		applications: {idler: {}}, groups: [{name: units, copies: %d, run: [idler]}]}`, units))
	fleet, joins := map[string]spec.Member{}, script{seed: 1}
	for i := range size {
		fleet[fmt.Sprintf("m%03d", i)] = described(declared, "worker", i)
	}
	for i := range size / 10 {
		joins.faults = append(joins.faults, fault{what: "join", on: []string{fmt.Sprintf("new%03d", i)}})
	}
	simulate(t, func(t *testing.T) {
		r := newRun(defaults([]Option{InMemory()}), simulated(declared.With(fleet)), app.Registry{"idler": func() app.App { return idler{} }}, joins)
		defer r.judge.forget()
		defer r.end()
		converge := func() time.Duration {
			began := r.now()
			for r.supervise(); r.missing() != "" || !r.complete(); actorstest.Sleep(missEvery) {
				if r.judge.failed() || r.now()-began > time.Minute {
					t.Fatalf("%s: %v", r.missing(), r.outcome().problems)
				}
			}
			return r.now() - began
		}
		cost.start = converge()
		actorstest.Sleep(3 * time.Second) // units are rebalanced
		frames := r.net.sent.Load()
		actorstest.Sleep(time.Second)
		cost.idleFrames = float64(r.net.sent.Load() - frames)

		going := []string{r.leader().Name()}
		for _, m := range r.leader().view().Learners[:size/10-1] {
			going = append(going, m.Name)
		}
		for i, name := range going {
			if r.machines[name].retired = true; i%2 == 0 {
				r.members[name].die(poweredOff)
			} else {
				r.members[name].leave()
			}
			delete(r.fleet, name)
		}
		for _, join := range joins.faults {
			r.strike(join)
		}
		cost.replaced = converge()
		if problems := r.outcome().problems; len(problems) > 0 || slices.ContainsFunc(going, func(name string) bool { return !r.members[name].dead.Load() }) {
			t.Fatalf("%v; %q were to end", problems, going)
		}
	})
	return cost
}

func TestIdleTrafficGrowsLinearlyWithTheFleet(t *testing.T) {
	long.Test(t)
	small, large := playFleet(t, 10, 10), playFleet(t, 30, 10)
	if each, more := small.idleFrames/9, large.idleFrames/29; each == 0 || more > 1.1*each {
		t.Errorf("each follower has %.1f frames a second among 10 members, and %.1f among 30", each, more)
	}
}

// An activator counts how often units become active.
type activator struct {
	app.Defaults
	activations *atomic.Int64
}

func (a activator) Start(*app.Context, app.Start) error {
	a.activations.Add(1)
	return nil
}

// TestAFleetThatArrivesPiecemealStartsEachUnitOnce lets processes come at random moments, for longer than timing.settle. In every other seed
// the leader is lost meanwhile, and its successor takes over the wait.
func TestAFleetThatArrivesPiecemealStartsEachUnitOnce(t *testing.T) {
	long.Test(t)
	const size, units = 12, 200
	declared := parse(t, fmt.Sprintf(`{cluster: many, member_types: {worker: {open: true}},
		applications: {idler: {}}, groups: [{name: units, copies: %d, run: [idler]}]}`, units))
	for seed := range uint64(4) {
		joins, random, losesLeader := script{seed: seed + 1}, rand.New(rand.NewPCG(seed, 0)), seed%2 == 1
		for i := range size - 1 {
			joins.faults = append(joins.faults, fault{what: "join", on: []string{fmt.Sprintf("new%03d", i)}})
		}
		var activations atomic.Int64
		apps := app.Registry{"idler": func() app.App { return activator{activations: &activations} }}
		simulate(t, func(t *testing.T) {
			first := map[string]spec.Member{"first": described(declared, "worker", 0)}
			r := newRun(defaults([]Option{InMemory()}), simulated(declared.With(first)), apps, joins)
			defer r.judge.forget()
			defer r.end()
			for r.supervise(); r.leader() == nil; actorstest.Sleep(missEvery) { // the founder listens first
				if r.now() > time.Minute {
					t.Fatalf("seed %d: nobody has founded the cluster", seed)
				}
			}
			for i, join := range joins.faults {
				actorstest.Sleep(time.Duration(200+random.IntN(200)) * time.Millisecond)
				r.strike(join)
				if losesLeader && i == size-3 {
					r.leader().die(poweredOff)
				}
			}
			for r.supervise(); r.missing() != "" || !r.complete(); actorstest.Sleep(missEvery) {
				if r.judge.failed() || r.now() > time.Minute {
					t.Fatalf("seed %d: %s: %v", seed, r.missing(), r.outcome().problems)
				}
			}
			actorstest.Sleep(2 * time.Second) // units would be rebalanced
			if problems := r.outcome().problems; len(problems) > 0 {
				t.Errorf("seed %d: %v", seed, problems)
			}
			if got := activations.Load(); got != units && !losesLeader {
				t.Errorf("seed %d: %d units became active %d times", seed, units, got)
			}
		})
	}
}

// BenchmarkFleet reports what playFleet finds.
//
//	go test ./cluster/gendactest -run '^$' -bench 'Fleet/300$' -timeout 0
func BenchmarkFleet(b *testing.B) {
	for _, size := range []int{30, 100, 300} {
		b.Run(fmt.Sprint(size), func(b *testing.B) {
			var cost fleetCost
			test := testing.InternalTest{Name: b.Name(), F: func(t *testing.T) { cost = playFleet(t, size, *manyUnits) }}
			for b.Loop() {
				if !testing.RunTests(func(string, string) (bool, error) { return true, nil }, []testing.InternalTest{test}) { // synctest wants a test
					b.FailNow()
				}
			}
			b.ReportMetric(float64(cost.start.Milliseconds()), "start-ms")
			b.ReportMetric(float64(cost.replaced.Milliseconds()), "replaced-ms")
			b.ReportMetric(cost.idleFrames/float64(size-1), "idle-frames/s/follower")
		})
	}
}
