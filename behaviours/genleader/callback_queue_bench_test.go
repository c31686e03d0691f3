package genleader

import (
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

// BenchmarkLeaderCalls broadcasts 100 bytes through three members in this process. A frame takes half a millisecond or more, and there is no disk.
func BenchmarkLeaderCalls(b *testing.B) {
	for _, callers := range []int{1, 64} {
		for _, behaviour := range []Behaviour{forwarding{}, pipelined{forwarding{}}} {
			b.Run(fmt.Sprintf("%d/%T", callers, behaviour), func(b *testing.B) {
				leader, request := startDelayed(b, behaviour), make([]byte, 100)
				var next atomic.Int64
				var all sync.WaitGroup
				b.ResetTimer()
				for range callers {
					all.Go(func() {
						for next.Add(1) <= int64(b.N) {
							if _, err := leader.LeaderCall(b.Context(), request); err != nil {
								b.Error(err)
							}
						}
					})
				}
				all.Wait()
				b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "calls/s")
			})
		}
	}
}

// startDelayed returns the leader of a new group.
func startDelayed(b *testing.B, behaviour Behaviour) *Group {
	type delivery struct {
		due   time.Time
		from  Member
		frame []byte
	}
	names, system := []string{"a1", "b1", "c1"}, actorstest.System()
	links := map[string]chan delivery{}
	for _, name := range names {
		links[name] = make(chan delivery, 1<<16)
	}
	var groups []*Group
	for i, name := range names {
		self := Member{name, uint64(i + 1)}
		group, err := New(system, Config{Self: self, Candidates: names, Behaviour: behaviour, Send: func(to string, frame []byte) error {
			links[to] <- delivery{time.Now().Add(500 * time.Microsecond), self, frame}
			return nil
		}})
		if err != nil {
			b.Fatal(err)
		}
		pid, err := process.StartWait(b.Context(), system.Root, group.Props(), "")
		if err != nil {
			b.Fatal(err)
		}
		b.Cleanup(func() { _ = system.Root.StopFuture(pid).Wait() })
		go func() {
			for {
				select {
				case d := <-links[name]:
					time.Sleep(time.Until(d.due))
					group.Deliver(d.from, d.frame)
				case <-group.Done():
					return
				}
			}
		}()
		for _, peer := range groups {
			peer.LinkUp(self)
			group.LinkUp(peer.Member())
		}
		groups = append(groups, group)
	}
	if _, err := groups[0].LeaderCall(b.Context(), nil); err != nil {
		b.Fatal(err)
	}
	return groups[0]
}
