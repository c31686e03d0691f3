package main

import (
	"fmt"
	"time"
)

// forcedCollection is how often the Go runtime collects the garbage of an idle program.
const forcedCollection = 2 * time.Minute

// An idleCost is the CPU of an idle member, in per cent of a core.
type idleCost struct {
	between     float64 // between two collections
	collections float64
}

func (c idleCost) whole() float64 { return c.between + c.collections }

func percent(cpu, of time.Duration) float64 { return 100 * cpu.Seconds() / of.Seconds() }

// measureIdle returns the mean cost of the members once they have settled: the entities are passivated, and the runtime has no memory left
// to return. No forced collection falls into a short measurement, so one collection is timed by itself.
func (c cluster) measureIdle(when string) (mean idleCost, err error) {
	time.Sleep(2 * idleAfter)
	if _, err := c.all(order{Heap: true}); err != nil {
		return mean, err
	}
	before, err := c.all(order{})
	if err != nil {
		return mean, err
	}
	time.Sleep(*idle)
	after, err := c.all(order{})
	if err != nil {
		return mean, err
	}
	memory, err := c.all(order{Heap: true})
	if err != nil {
		return mean, err
	}
	fmt.Printf("%s: heap %s; dictionary %.1f MB\n", when, heaps(memory), float64(after[0].Dictionary)/1e6)
	for i := range c {
		cost := idleCost{between: percent(after[i].CPU-before[i].CPU, *idle)}
		if *idle < forcedCollection {
			cost.collections = percent(memory[i].Collection, forcedCollection)
		}
		fmt.Printf("  m%d: %.2f %% of a core, of which %.2f %% for one collection of %v in %v\n",
			i+1, cost.whole(), cost.collections, memory[i].Collection.Round(time.Millisecond), forcedCollection)
		mean.between += cost.between / float64(len(c))
		mean.collections += cost.collections / float64(len(c))
	}
	return mean, nil
}
