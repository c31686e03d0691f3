package gendactest

import (
	"context"
	"flag"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/storetest"
	"github.com/gendac/gendac/actors/plumbing/entityhost"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/gdict"
)

var (
	fleetCallers   = flag.Int("fleet-callers", 4, "callers in TestRepliesDoNotPileUp")
	fleetMegabytes = flag.Int("fleet-megabytes", 2, "state of the entities in TestABurstCostsOtherWorkersNothing")
)

type (
	pad struct{ Text string }
	// A scribble replaces the text of a pad unless it has none, sets reminders, and returns the length of the text.
	scribble struct {
		entity.Returns[int]
		Text      string
		Reminders int
	}
)

func (s scribble) on(self *entity.Entity, p *pad) (int, error) {
	if s.Text != "" {
		p.Text = s.Text
	}
	for i := range s.Reminders {
		self.Send(self.Address(), scribble{}, entity.After(time.Hour), entity.Named(fmt.Sprint(i)))
	}
	return len(p.Text), nil
}

// pads are entities on thin workers, one unit on each. Calls come from a server that does not lead.
type pads struct {
	*Cluster
	t     *testing.T
	group *entity.Group
}

const padsRemember = 4 * time.Second

func withPads(t *testing.T, workers int, f func(pads)) { withPadsIn(t, nil, workers, f) }

func withPadsIn(t *testing.T, store entity.Store, workers int, f func(pads)) {
	withPadsOf(t, largeFleet, entity.Config{Remember: padsRemember, Store: store}, workers, f)
}

func withPadsOf(t *testing.T, site string, cfg entity.Config, workers int, f func(pads)) {
	kind := entity.Of("tills", entity.OnCall(func(self *entity.Entity, p *pad, s scribble) (int, error) { return s.on(self, p) }))
	kind.Config.Remember, kind.Config.Store = cfg.Remember, cfg.Store
	s, fleet := parse(t, fmt.Sprintf(site, 2*workers, 2)), map[string]spec.Member{}
	for i := range leastFleet {
		fleet[fmt.Sprint("server", i)], fleet[fmt.Sprint("worker", i)] = described(s, "server", i), described(s, "worker", i)
	}
	full := parse(t, fmt.Sprintf(site, 2*workers, workers))
	c := defaults([]Option{Within(0), Operations(), Logs(followedOnly{t}), atRest(func(c *Cluster) error {
		defer c.run.causes.open(cause{kind: resized})()
		if err := grow(c.run, workers, full); err != nil {
			return err
		}
		actorstest.Sleep(padsRemember + time.Second) // new units doubt their records for so long
		caller := c.named("server0")
		if caller == c.run.leader() {
			caller = c.named("server1")
		}
		f(pads{c, t, entity.In("tills", caller.Active)})
		return nil
	})})
	if out := play(t, c, s.With(fleet), app.Registry{"till": kind.App()}, script{seed: 1}); len(out.problems) > 0 {
		t.Fatalf("%d workers: %v", workers, out.problems[0])
	}
}

func (p pads) ask(key any, s scribble) int {
	length, err := entity.Ask(context.Background(), p.group, fmt.Sprint(key), s)
	if err != nil {
		p.t.Error(err)
	}
	return length
}

func inParallel(n int, f func(int)) {
	var all sync.WaitGroup
	for i := range n {
		all.Go(func() { f(i) })
	}
	all.Wait()
}

// TestTheLeadersBytesForACallDoNotGrowWithTheWorkers makes ten calls a second for each worker, with states of 1 kB.
func TestTheLeadersBytesForACallDoNotGrowWithTheWorkers(t *testing.T) {
	long.Test(t)
	const rounds = 10
	var costs []int64
	for _, workers := range []int{min(10, *fleetWorkers/4), *fleetWorkers} {
		withPads(t, workers, func(p pads) {
			traffic := &p.run.leader().traffic
			before := traffic.Load()
			inParallel(workers, func(key int) {
				for round := range rounds {
					p.ask(key, scribble{Text: strings.Repeat(fmt.Sprint(round), 1000)})
					time.Sleep(time.Second / rounds)
				}
			})
			costs = append(costs, (traffic.Load()-before)/int64(workers*rounds))
		})
		t.Logf("%d workers: the leader sends and receives %d bytes for a call", workers, costs[len(costs)-1])
	}
	if costs[1] > costs[0]*3/2 {
		t.Errorf("bytes for a call: %d", costs)
	}
}

func TestABurstCostsOtherWorkersNothing(t *testing.T) {
	long.Test(t)
	withPads(t, 3, func(p pads) {
		state := fmt.Appendf(nil, `{"Text":%q}`, strings.Repeat("x", 1e6))
		for key := range *fleetMegabytes {
			if _, err := p.run.leader().Dict().Store(context.Background(), fmt.Sprint("entity/tills/state/", key), state); err != nil {
				t.Error(err)
			}
		}
		actorstest.Sleep(2 * time.Second)
		workers := []*Member{p.named("worker0"), p.named("worker1"), p.named("worker2")}
		for _, m := range workers {
			m.traffic.Store(0)
		}
		p.ask("ann", scribble{Reminders: 6000})
		actorstest.Sleep(3 * time.Second)
		busy := 0
		for _, m := range workers {
			bytes, held := m.traffic.Load(), m.Dict().View().OnlyFollowed().Size()
			t.Logf("%s has sent and received %d kB, and holds %d keys", m.Name(), bytes/1000, held)
			if bytes > 50e3 {
				busy++
			}
			if bytes > 5e6 || busy > 1 || held > 100 {
				t.Error("that is too much")
			}
		}
	})
}

func TestRepliesDoNotPileUp(t *testing.T) {
	long.Test(t)
	const periods = 3
	withPads(t, 3, func(p pads) {
		var (
			calls atomic.Int64
			most  int
		)
		end, dict := time.Now().Add(periods*padsRemember), p.run.leader().Dict()
		others := dict.View().Size() + *fleetCallers
		inParallel(*fleetCallers, func(key int) {
			for ; time.Now().Before(end); time.Sleep(40 * time.Millisecond) {
				id := fmt.Sprint(calls.Add(1))
				if _, err := entity.AskOnce(context.Background(), p.group, fmt.Sprint(key), id, scribble{Text: id}); err != nil {
					t.Error(err)
				}
				if key == 0 {
					most = max(most, dict.View().Size()-others)
				}
			}
		})
		held := float64(most) * periods / float64(calls.Load())
		t.Logf("%d callers, %d calls: at most %d replies were held, those of %.2f periods", *fleetCallers, calls.Load(), most, held)
		if held < 1 || held >= 2 {
			t.Error("want those of one to two periods")
		}
	})
}

func TestALostUnitKeepsItsOwnRepliesAndNoOthers(t *testing.T) {
	for _, lost := range []int{1, 2} {
		withPadsOf(t, strings.Replace(largeFleet, "run:", "failover: manual, run:", 1), entity.Config{Remember: 20 * time.Second}, 3, func(p pads) {
			var want, got []string
			copyOf := []int{3, 1, 1, 1, 3, 3, 1, 3, 1, 3, 2, 2}
			for i, key := range strings.Split("abcdefghijkl", "") {
				if _, err := entity.AskOnce(context.Background(), p.group, key, "id", scribble{}); err != nil {
					t.Error(err)
				}
				if p.hostOf(copyOf[i]) == p.hostOf(lost) {
					want = append(want, "entity/tills/request/1/"+key+"/id")
				}
			}
			p.hostOf(lost).die(poweredOff)
			actorstest.Sleep(time.Minute)
			for e := range p.run.leader().Dict().View().Scan(gdict.Range{Prefix: "entity/tills/request/"}) {
				got = append(got, e.Key)
			}
			if len(want) == 0 || !slices.Equal(got, want) {
				t.Errorf("without the unit %d, the replies are %q, want %q", lost, got, want)
			}
		})
	}
}

func (p pads) hostOf(number int) *Member { return p.run.find(fmt.Sprint("active:tills/", number)) }

func TestAnEntityOnAWorkerSeesAnOperatorsWrite(t *testing.T) {
	withPads(t, 3, func(p pads) {
		const key = "entity/tills/state/ann"
		ctx, dict := context.Background(), p.run.leader().Dict()
		for want, edit := range []func() (uint64, error){
			func() (uint64, error) { return dict.Erase(ctx, key) },
			func() (uint64, error) { return dict.Store(ctx, key, []byte(`{"Text":"1"}`)) },
			func() (uint64, error) { return dict.StoreMany(ctx, map[string][]byte{key: []byte(`{"Text":"12"}`)}) },
		} {
			p.ask("ann", scribble{Text: "her own"})
			_, err := edit()
			actorstest.Sleep(1500 * time.Millisecond) // a heartbeat
			if got := p.ask("ann", scribble{}); err != nil || got != want {
				t.Errorf("the text has %d bytes, want %d: %v", got, want, err)
			}
		}
	})
}

func TestAColdCallWaitsWhileItsWorkerReachesNoServer(t *testing.T) {
	withPads(t, 3, func(p pads) {
		p.group = entity.In("tills", p.named("worker0").Active)
		inParallel(20, func(key int) { p.ask(key, scribble{}) }) // for the routes and the links
		var ways []way
		for i := range 9 {
			ways = append(ways, way{fmt.Sprint("server", i/3), fmt.Sprint("worker", i%3)})
		}
		heal := p.run.net.impair(condition{stalls: 1}, ways...)
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		answered := make(chan error)
		go func() {
			_, err := entity.Ask(ctx, p.group, "cold", scribble{})
			answered <- err
		}()
		actorstest.Sleep(5500 * time.Millisecond) // longer than a read may take, and shorter than the lease
		heal()
		if err := <-answered; err != nil {
			t.Error(err)
		}
	})
}

func TestAWorkerFindsStateThatItsStoreLacks(t *testing.T) {
	withPadsIn(t, storetest.NewMemory(), 3, func(p pads) {
		const key = "entity/tills/state/ann"
		for i, op := range []gdict.Op{gdict.Store(key, nil), gdict.Erase(key)} {
			_, err := p.run.leader().Dict().Txn(context.Background(), gdict.Then(op))
			actorstest.Sleep(17 * time.Second)
			lost := entityhost.Stats(p.named("worker0").system)[0].LostWrites
			if err != nil || strings.Contains(lost.Why, "without Config.Store") != (i == 0) {
				t.Errorf("after %v the trouble is %+v: %v", op, lost, err)
			}
		}
	})
}
