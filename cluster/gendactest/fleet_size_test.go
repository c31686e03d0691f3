package gendactest

import (
	"context"
	"flag"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/gdict"
)

var (
	fleetWorkers = flag.Int("fleet-workers", 24, "thin workers of the larger fleet in TestATenthOfAFleetIsReplaced; the smaller has a quarter")
	fleetUnits   = flag.Int("fleet-units", 120, "units of that fleet")
)

const largeFleet = `
cluster: fleet
timing: {election: 4s, heartbeat: 1s, lease: 10s, start_after: 12s}
member_types: {server: {open: true, votes: true}, worker: {open: true, thin: true, max: %d, forget_after: 16s}}
applications: {till: {}}
groups: [{name: tills, types: [worker], copies: %d, run: [till]}]
`

// A sleeper is an application that does nothing.
type sleeper struct{}

func (sleeper) Receive(*app.Context, any)           {}
func (sleeper) Start(*app.Context, app.Start) error { return nil }
func (sleeper) Stop(*app.Context) ([]byte, error)   { return nil, nil }

// A workerCost is the average over the workers that have stayed.
type workerCost struct {
	links      float64
	atRest     int            // bytes a second, sent and received
	inChange   int            // bytes in all, beyond those at rest, while a tenth of the fleet is replaced
	keys       map[string]int // bytes of the dictionary that it holds, by the kind of record
	heap       uint64         // of the whole simulation, divided by the workers
	convergeIn time.Duration
}

// TestATenthOfAFleetIsReplaced is the row fleet of bench/cmd/thin. Half of those workers stop in order, and half are switched off.
func TestATenthOfAFleetIsReplaced(t *testing.T) {
	long.Test(t)
	var costs []workerCost
	for _, share := range []int{4, 1} {
		workers, units := *fleetWorkers/share, *fleetUnits/share
		cost := replaceATenth(t, workers, units)
		t.Logf("%d workers, %d units: converged %v after the replacement. Each worker: %.1f links, %d B/s at rest, %d B for the replacement, %d kB of heap, records %v",
			workers, units, cost.convergeIn, cost.links, cost.atRest, cost.inChange, cost.heap/1000, cost.keys)
		costs = append(costs, cost)
	}
	few, many := costs[0], costs[1]
	if many.links != few.links || many.atRest > few.atRest*11/10 {
		t.Errorf("links or traffic at rest grow with the fleet: %+v, and %+v", few, many)
	}
	for kind, size := range many.keys {
		if kind != "admission" && size > 2*few.keys[kind] {
			t.Errorf("a worker has %d B of %s records in the larger fleet, and %d B in the smaller", size, kind, few.keys[kind])
		}
	}
}

func replaceATenth(t *testing.T, workers, units int) (cost workerCost) {
	const firstUnits = 2
	s, fleet := parse(t, fmt.Sprintf(largeFleet, 2*workers, firstUnits)), map[string]spec.Member{}
	for i := range leastFleet {
		fleet[fmt.Sprint("server", i)], fleet[fmt.Sprint("worker", i)] = described(s, "server", i), described(s, "worker", i)
	}
	full := parse(t, fmt.Sprintf(largeFleet, 2*workers, units))
	c := defaults([]Option{Within(0), Operations(), atRest(func(c *Cluster) error {
		defer c.run.causes.open(cause{kind: resized})()
		if err := grow(c.run, workers, full); err != nil {
			return err
		}
		cost = measureReplacement(c, max(1, workers/10))
		if active := slices.DeleteFunc(c.Instances(), func(i Instance) bool { return !i.Active }); len(active) != units {
			return fmt.Errorf("%d of %d units are active", len(active), units)
		}
		return nil
	})})
	if out := play(t, c, s.With(fleet), app.Registry{"till": func() app.App { return sleeper{} }}, script{seed: 1}); len(out.problems) > 0 {
		t.Fatalf("%d workers: %v", workers, out.problems[0])
	}
	return cost
}

// hire adds a worker to the fleet.
func hire(r *run, name string) {
	r.fleet[name], r.names = described(r.spec, "worker", len(r.names)), append(r.names, name)
}

// grow starts the other workers, and then their units. Processes that start before there is a cluster would all ask each other for it.
func grow(r *run, workers int, full *spec.Spec) error {
	for i := leastFleet; i < workers; i++ {
		hire(r, fmt.Sprint("worker", i))
	}
	r.staff(r.spec)
	r.settle("after the workers have started")
	_, err := r.leader().core.Control().Apply(context.Background(), full, admin.ApplyOptions{})
	r.settle("after the units were added")
	return err
}

func measureReplacement(c *Cluster, count int) (cost workerCost) {
	const restFor = 4
	r := c.run
	thin := slices.DeleteFunc(c.Members(), func(m *Member) bool { return m.links == nil })
	going, staying := thin[:count], thin[count:]
	traffic := func() (bytes int) {
		for _, m := range staying {
			bytes += int(m.traffic.Load())
		}
		return bytes / len(staying)
	}
	actorstest.Sleep(2 * restFor * time.Second) // for the last records of the start
	before := traffic()
	actorstest.Sleep(restFor * time.Second)
	cost.atRest = (traffic() - before) / restFor

	before, began := traffic(), r.now()
	for i, m := range going {
		hire(r, fmt.Sprint("heir", i))
		delete(r.fleet, m.Name())
		r.causes.add(cause{kind: down | sentAway, member: m.Name()}, forever)
		r.machines[m.Name()].down++
		if r.machines[m.Name()].retired = true; i%2 == 0 {
			m.die(poweredOff)
		} else {
			m.leave()
		}
	}
	r.staff(r.spec)
	r.follow()
	r.settle("after the replacement")
	cost.convergeIn = r.now() - began
	cost.inChange = traffic() - before - int(float64(cost.atRest)*cost.convergeIn.Seconds())

	cost.keys = map[string]int{}
	for _, m := range staying {
		cost.links += float64(len(slices.DeleteFunc(c.Members(), func(peer *Member) bool { return peer == m || r.net.peer(m, peer.Name()) == nil })))
		addRecords(cost.keys, m.core.OwnDict())
	}
	cost.links /= float64(len(staying))
	for kind := range cost.keys {
		cost.keys[kind] /= len(staying)
	}
	var memory runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&memory)
	cost.heap = memory.HeapAlloc / uint64(len(thin))
	return cost
}

func addRecords(sizes map[string]int, dict *gdict.Dict) {
	watch := dict.Watch(store.Reserved, gdict.OnlyFollowed())
	defer watch.Close()
	for e := range watch.Events() {
		if e.Synced {
			return
		}
		kind, _, _ := strings.Cut(strings.TrimPrefix(e.Key, store.Reserved), "/")
		sizes[kind] += len(e.Key) + len(e.Value)
	}
}
