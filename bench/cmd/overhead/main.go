// Overhead measures what an actor tree costs as a Pair, over the same tree on bare Proto.Actor. Both run in this process and take turns,
// with TLS on loopback between the members. Across members, the bare side uses Proto.Actor's remote.
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"os"
	"runtime"
	"runtime/pprof"
	"slices"
	"strings"
	"time"
)

type options struct {
	rounds  int
	scale   float64
	only    string
	profile string
	plain   bool
}

func main() {
	var o options
	flag.IntVar(&o.rounds, "rounds", 5, "rounds for each figure, of which the median counts")
	flag.Float64Var(&o.scale, "scale", 1, "multiplies the operations of a round")
	flag.StringVar(&o.only, "only", "", "measure only the rows that contain this `text`")
	flag.StringVar(&o.profile, "profile", "", "write a CPU profile to this file")
	flag.BoolVar(&o.plain, "plain", false, "give the members no secret, and Proto.Actor's remote no TLS")
	flag.Parse()
	if err := run(o, os.Stdout); err != nil {
		log.Fatal(err)
	}
}

func run(o options, out io.Writer) (err error) {
	chosen := slices.DeleteFunc(slices.Clone(rows), func(r row) bool { return !strings.Contains(r.name, o.only) })
	switch {
	case o.rounds < 1 || o.scale <= 0:
		return fmt.Errorf("-rounds %d, -scale %v: both must be positive", o.rounds, o.scale)
	case len(chosen) == 0:
		return fmt.Errorf("-only %q: no row contains that", o.only)
	}
	var sides [2]side
	for i, start := range []func(isPlain bool) (side, error){startBare, startPair} {
		if sides[i], err = start(o.plain); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, sides[i].stop()) }()
	}
	if o.profile != "" {
		file, err := os.Create(o.profile)
		if err != nil {
			return err
		}
		defer file.Close()
		if err := pprof.StartCPUProfile(file); err != nil {
			return err
		}
		defer pprof.StopCPUProfile()
	}
	fmt.Fprintln(out, "| | bare | as a `Pair` | ratio | allocations |\n|---|---|---|---|---|")
	for _, r := range chosen {
		if err := compare(r, sides, o, out); err != nil {
			return fmt.Errorf("%s: %w", r.name, err)
		}
	}
	return nil
}

// compare lets the sides take turns, and prints a row.
func compare(r row, sides [2]side, o options, out io.Writer) error {
	n := callers * max(1, int(float64(r.operations)*o.scale)/callers)
	var costs, allocations [2][]float64
	for range o.rounds {
		for i, s := range sides {
			cost, allocated, err := measure(r, s, n)
			if err != nil {
				return err
			}
			costs[i], allocations[i] = append(costs[i], cost/float64(n)), append(allocations[i], allocated/float64(n))
		}
	}
	unit, bare, pair := "ns", median(costs[0]), median(costs[1])
	if r.release != nil {
		unit = "bytes"
	}
	fmt.Fprintf(out, "| %s | %.0f %s | %.0f %s | %.2f | %.0f and %.0f |\n", r.name, bare, unit, pair, unit, pair/bare, median(allocations[0]), median(allocations[1]))
	return nil
}

func measure(r row, s side, n int) (cost, allocations float64, err error) {
	before := heapAfterCollection()
	began := time.Now()
	err = r.play(s, n)
	cost = float64(time.Since(began))
	after := heapAfterCollection()
	if r.release != nil {
		cost, err = float64(after.HeapAlloc)-float64(before.HeapAlloc), errors.Join(err, r.release(s))
	}
	return cost, float64(after.Mallocs - before.Mallocs), err
}

func heapAfterCollection() (stats runtime.MemStats) {
	runtime.GC()
	runtime.ReadMemStats(&stats)
	return stats
}

func median(values []float64) float64 { return slices.Sorted(slices.Values(values))[len(values)/2] }
