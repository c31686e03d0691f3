// Raft measures calls of package replicated beside hashicorp/raft with raft-wal. Each has three members in this process, with TCP on loopback
// and a log on disk, and applies the same JSON requests. The callers are on the leader.
package main

import (
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"runtime"
	"runtime/pprof"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

type (
	counters struct{ Sums map[string]int }
	add      struct {
		Key string
		N   int
	}
)

func apply(c *counters, a add) (int, error) {
	if c.Sums == nil {
		c.Sums = map[string]int{}
	}
	c.Sums[a.Key] += a.N
	return c.Sums[a.Key], nil
}

// A system is three running members.
type system struct {
	call func(add) error
	stop func() error
}

var (
	rounds  = flag.Int("rounds", 5, "rounds for each figure, of which the median counts")
	period  = flag.Duration("for", time.Second, "the length of a round")
	profile = flag.String("profile", "", "write a CPU profile to this file")
)

func main() {
	flag.Parse()
	if err := run(); err != nil {
		log.Fatal(err)
	}
}

func run() (err error) {
	if *rounds < 1 || *period <= 0 {
		return fmt.Errorf("-rounds %d, -for %v: both must be positive", *rounds, *period)
	}
	dir, err := os.MkdirTemp("", "raft")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	var systems [2]system
	for i, start := range []func(string) (system, error){startReplicated, startHashicorp} {
		if systems[i], err = start(dir); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, systems[i].stop()) }()
	}
	if *profile != "" {
		file, err := os.Create(*profile)
		if err != nil {
			return err
		}
		defer file.Close()
		if err := pprof.StartCPUProfile(file); err != nil {
			return err
		}
		defer pprof.StopCPUProfile()
	}
	fmt.Println("| callers | `replicated` | hashicorp/raft | ratio | allocations a call |\n|---|---|---|---|---|")
	return errors.Join(compare(systems, 1), compare(systems, 64))
}

// compare lets the systems take turns, and prints a row.
func compare(systems [2]system, callers int) error {
	var rates, allocations [2][]float64
	for range *rounds {
		for i, s := range systems {
			rate, allocated, err := measure(s, callers)
			if err != nil {
				return err
			}
			rates[i], allocations[i] = append(rates[i], rate), append(allocations[i], allocated)
		}
	}
	ours, theirs := median(rates[0]), median(rates[1])
	fmt.Printf("| %d | %s | %s | %.2f | %.0f and %.0f |\n",
		callers, withRange(rates[0]), withRange(rates[1]), ours/theirs, median(allocations[0]), median(allocations[1]))
	return nil
}

func median(values []float64) float64 { return slices.Sorted(slices.Values(values))[len(values)/2] }

func withRange(values []float64) string {
	return fmt.Sprintf("%.0f (%.0f to %.0f)", median(values), slices.Min(values), slices.Max(values))
}

func measure(s system, callers int) (perSecond, allocationsPerCall float64, _ error) {
	var (
		before, after runtime.MemStats
		calls         atomic.Int64
		calling       sync.WaitGroup
	)
	runtime.ReadMemStats(&before)
	began, failures := time.Now(), make([]error, callers)
	for i := range callers {
		calling.Go(func() {
			for request := (add{fmt.Sprint("caller ", i), 1}); failures[i] == nil && time.Since(began) < *period; calls.Add(1) {
				failures[i] = s.call(request)
			}
		})
	}
	calling.Wait()
	took, done := time.Since(began), float64(calls.Load())
	runtime.ReadMemStats(&after)
	return done / took.Seconds(), float64(after.Mallocs-before.Mallocs) / done, errors.Join(failures...)
}
