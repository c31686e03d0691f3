package main

import (
	"errors"
	"fmt"
	"slices"
)

// A load is one kind of operation on one cluster.
type load struct {
	name    string
	cluster *cluster
	verb    string
}

// figures has one value for each round of a load.
type figures struct {
	perSecond, micros, allocations, median, p99 []float64
	failed                                      float64
}

// rates prints what operations cost. Processor time and allocations are those of all members; they say more than the rate on a busy
// machine. The first load is compared with each other one.
func rates(title string, callers int, loads ...load) error {
	all := make([]figures, len(loads))
	for range *rounds {
		for i, l := range loads {
			if err := all[i].addRound(l, callers); err != nil {
				return err
			}
		}
	}
	fmt.Printf("%s, %d callers, %d keys\n", title, callers, *keys)
	for i, f := range all {
		fmt.Printf("  %-12s %8.0f a second (%.0f to %.0f); each %5.1f µs of CPU, %5.1f allocations; median %.0f µs, p99 %.0f µs; %.0f failed\n",
			loads[i].name, median(f.perSecond), slices.Min(f.perSecond), slices.Max(f.perSecond),
			median(f.micros), median(f.allocations), median(f.median), median(f.p99), f.failed)
	}
	for i, other := range all[1:] {
		fmt.Printf("  times %s: %.2f by rate, %.2f by CPU\n",
			loads[i+1].name, median(all[0].perSecond)/median(other.perSecond), median(other.micros)/median(all[0].micros))
	}
	return nil
}

func (f *figures) addRound(l load, callers int) error {
	before, err1 := l.cluster.total("usage")
	round, err2 := l.cluster.members[0].carryOut(order{Verb: l.verb, Callers: callers})
	after, err3 := l.cluster.total("usage")
	if err := errors.Join(err1, err2, err3); err != nil {
		return err
	}
	f.perSecond = append(f.perSecond, round.Done/round.Seconds)
	f.micros = append(f.micros, (after.Seconds-before.Seconds)*1e6/round.Done)
	f.allocations = append(f.allocations, (after.Allocations-before.Allocations)/round.Done)
	f.median = append(f.median, round.Median*1e6)
	f.p99 = append(f.p99, round.P99*1e6)
	f.failed += round.Failed
	return nil
}

func median(all []float64) float64 { return slices.Sorted(slices.Values(all))[len(all)/2] }
