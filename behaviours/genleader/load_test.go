package genleader

import (
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/bench/long"
)

// sink broadcasts every call, and takes some time to apply it.
type sink struct {
	Defaults
	takes time.Duration
}

func (sink) DecidesInFromLeader() {}

func (sink) HandleLeaderCall(_ *Election, _ From, req []byte) Answer { return Broadcast(req) }

func (s sink) FromLeader(*Election, []byte) []byte {
	time.Sleep(s.takes)
	return nil
}

// slowLink delivers frames in order, at so many bytes a second, until it is closed.
func slowLink(rate int, deliver func([]byte)) chan<- []byte {
	frames := make(chan []byte, 10_000)
	go func() {
		for frame := range frames {
			time.Sleep(time.Duration(len(frame)) * time.Second / time.Duration(rate))
			deliver(frame)
		}
	}()
	return frames
}

func TestBulkCostsNoLeaseAndNoElection(t *testing.T) {
	long.Test(t)
	for name, c := range map[string]struct {
		rate                  int           // of each link
		applying              time.Duration // of one write, on c1
		writers, writes, size int
		pause                 time.Duration // between two writes
	}{
		"twenty large writes share 100 Mbit/s": {rate: 6e6, writers: 20, writes: 1, size: 900e3},
		"a long backlog to apply":              {rate: 1e9, applying: 15 * time.Millisecond, writers: 100, writes: 1, size: 30e3},
		"a writer outruns a member":            {rate: 1e9, applying: 120 * time.Millisecond, writers: 1, writes: 100, size: 270e3, pause: 45 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				names, hubs, groups := []string{"a1", "b1", "c1"}, map[string]*Hub{}, map[string]*Group{}
				var over atomic.Bool
				defer time.Sleep(time.Minute) // for the links to drain
				for _, name := range names {
					self, links, system := Member{name, 1}, map[string]chan<- []byte{}, actorstest.System()
					for _, to := range names {
						for way, rate := range map[string]int{"bulk": c.rate, "control": 1e6} {
							links[way+to] = slowLink(rate, func(frame []byte) { hubs[to].Deliver(self, frame) })
							defer close(links[way+to])
						}
					}
					hub, err := NewHub(system, HubConfig{
						Self:        self,
						Send:        func(to string, frame []byte) error { links["bulk"+to] <- frame; return nil },
						SendControl: func(to string, frame []byte) error { links["control"+to] <- frame; return nil },
					})
					if err != nil {
						t.Fatal(err)
					}
					defer hub.Close()
					cfg := Config{Candidates: names, Leases: true, Behaviour: sink{}, Event: func(e Event) {
						switch e.(type) {
						case LeaseEnded, LeaderLost:
							if !over.Load() {
								t.Errorf("%s: %v", name, e)
							}
						}
					}}
					if name == "c1" {
						cfg.Behaviour = sink{takes: c.applying}
					}
					if groups[name], err = hub.Group("g", cfg); err != nil {
						t.Fatal(err)
					}
					hubs[name] = hub
					defer system.Root.Stop(system.Root.Spawn(groups[name].Props()))
				}
				for name, hub := range hubs {
					for _, peer := range names {
						if peer != name {
							hub.LinkUp(Member{peer, 1})
						}
					}
				}
				time.Sleep(3 * time.Second)
				var writers sync.WaitGroup
				for range c.writers {
					writers.Go(func() {
						for range c.writes {
							if _, err := groups["a1"].LeaderCall(within(t, 10*time.Second), make([]byte, c.size)); err != nil {
								t.Error(err)
							}
							time.Sleep(c.pause)
						}
					})
				}
				writers.Wait()
				if err := groups["c1"].WaitApplied(within(t, 20*time.Second), groups["a1"].Applied()); err != nil {
					t.Error(err)
				}
				time.Sleep(time.Second)
				over.Store(true)
			})
		})
	}
}

// c1 gets heartbeats, but no entries.
func TestALeaseIsRenewedWithoutTheLogWithinBounds(t *testing.T) {
	for name, c := range map[string]struct {
		takenForDead bool
		held, ended  time.Duration
	}{
		"always up":      {held: 5 * time.Second, ended: 6500 * time.Millisecond},
		"taken for dead": {takenForDead: true, held: 500 * time.Millisecond, ended: time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			w := onDisks(t, 1, 3)
			w.run(time.Second)
			a1, c1 := w.hosts["a1"], w.hosts["c1"]
			w.loses = func(_, to string, p *wire.Packet) bool { return to == "c1" && !isControl(p) }
			if c.takenForDead {
				a1.take(linkDown{c1.self, true})
				a1.take(linkUp{c1.self})
			}
			w.call("a1", "order", time.Second)
			if w.run(c.held); len(w.lapsed()) > 0 {
				t.Errorf("%v have lost their leases after %v", w.lapsed(), c.held)
			}
			if w.run(c.ended - c.held); w.now.Before(c1.until) {
				t.Errorf("c1 holds its lease after %v", c.ended)
			}
			if w.run(7*time.Second - c.ended); !countsAsSafe(a1.view, c1.self, w.now) {
				t.Errorf("c1 cannot be succeeded:\n%s", w.everybody())
			}
			w.wasSafe(t)
		})
	}
}

func TestLargeEntriesAreNotRepeatedWithEachHeartbeat(t *testing.T) {
	w := onDisks(t, 1, 3)
	sent, c1 := 0, w.hosts["c1"]
	w.loses = func(_, to string, p *wire.Packet) bool {
		large := to == "c1" && len(p.GetRaft()) > 100_000
		if large {
			sent++
		}
		return large
	}
	w.call("a1", strings.Repeat("x", 100_000), time.Second)
	if w.run(900 * time.Millisecond); sent != 2 {
		t.Errorf("sent %d times in two election times", sent)
	}
	w.loses = nil
	if w.run(500 * time.Millisecond); len(c1.applied) != 1 {
		t.Error("c1 has not caught up")
	}
}
