package main

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

// instances counts what the idlers of this process do, and what its member logs.
var instances struct{ active, standby, activations, lapses, lines, oldest atomic.Int64 }

func countInstances() result {
	return result{
		Active: float64(instances.active.Load()), Standby: float64(instances.standby.Load()), Activations: float64(instances.activations.Load()),
		Lapses: float64(instances.lapses.Load()), Lines: float64(instances.lines.Load()),
	}
}

// takeOldest returns the greatest age of the lease at a renewal since the last time.
func takeOldest() result { return result{Seconds: time.Duration(instances.oldest.Swap(0)).Seconds()} }

// An idler does nothing in either role.
type idler struct {
	app.Defaults
	counted *atomic.Int64 // in which it is counted; nil: it has no role
}

func (i *idler) Start(_ *app.Context, s app.Start) error {
	i.leave()
	i.counted = &instances.standby
	if s.Role == app.Active {
		i.counted = &instances.active
		instances.activations.Add(1)
	}
	i.counted.Add(1)
	return nil
}

func (i *idler) Stop(*app.Context) ([]byte, error) {
	i.leave()
	return nil, nil
}

func (i *idler) leave() {
	if i.counted != nil {
		i.counted.Add(-1)
		i.counted = nil
	}
}

// A countingLog gets one line with each write.
type countingLog struct {
	io.Writer
	lapsed func(n int64)
}

func (l countingLog) Write(line []byte) (int, error) {
	instances.lines.Add(1)
	if bytes.Contains(line, []byte(`msg="lease ended"`)) {
		l.lapsed(instances.lapses.Add(1))
	}
	return l.Writer.Write(line)
}

func startOverloaded(number int, dir string, addrs []string) error {
	what, err := spec.Parse(fmt.Appendf(nil, "cluster: bench\nmembers: %s\ntiming: %s\napplications: {idler: {}}\n"+
		"groups: [{name: idlers, copies: %d, run: [idler], standby: 1}]\n", membersAt(addrs), overloadTiming(), *units))
	if err != nil {
		return err
	}
	name := fmt.Sprint("m", number+1)
	log, err := os.Create(filepath.Join(cmp.Or(*profile, dir), name+".log"))
	if err != nil {
		return err
	}
	lapsed := func(int64) {}
	if *profile != "" {
		if lapsed, err = traceLapses(filepath.Join(*profile, name)); err != nil {
			return err
		}
	}
	if number == 1 && *busy > 0 {
		keepBusy(*busy << 20)
	}
	n, err := node.Start(node.Config{
		Name: name, Spec: what, DataDir: filepath.Join(dir, name), Logger: slog.New(slog.NewTextHandler(countingLog{log, lapsed}, nil)),
		Apps: app.Registry{"idler": func() app.App { return &idler{} }},
	})
	if err != nil {
		return err
	}
	go watchRenewals(n)
	return nil
}

// watchRenewals notes how old the lease gets. It sees a renewal after the fact, so it may overstate that.
func watchRenewals(n *node.Node) {
	term, until := n.Lease().Current()
	for range time.Tick(overloadLease() / 20) {
		nextTerm, nextUntil := n.Lease().Current()
		renewed := term != 0 && nextTerm == term && nextUntil.After(until)
		if renewed && n.Lease().Holds(term) { // otherwise the process was paused since
			age := overloadLease() - time.Until(until)
			instances.oldest.Store(max(instances.oldest.Load(), int64(age)))
		}
		term, until = nextTerm, nextUntil
	}
}

// A cell is a piece of the heap that the collector has to scan.
type cell struct {
	next *cell
	_    [120]byte
}

// keepBusy stands for a user's program. It keeps a heap of so many bytes, and on each core a goroutine that replaces parts of it.
func keepBusy(heap int) {
	const chain, cellBytes = 64, 128
	newChain := func() (head *cell) {
		for range chain {
			head = &cell{next: head}
		}
		return head
	}
	for range runtime.GOMAXPROCS(0) {
		chains := make([]*cell, max(1, heap/runtime.GOMAXPROCS(0)/chain/cellBytes))
		for i := range chains {
			chains[i] = newChain()
		}
		go func() {
			for {
				chains[rand.IntN(len(chains))] = newChain()
			}
		}()
	}
}
