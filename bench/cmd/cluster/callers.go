package main

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

// The words of a member's part as a caller.
const (
	wordCall   = "call"   // followed by the number of a unit: call it until wordHangUp. Answered after the first call
	wordHangUp = "hangup" // answered after the next success, with the calls that have failed and the longest time between two answers
)

const (
	callPause = time.Millisecond // between the end of a call and the next one
	// mostCallers bounds the members that call, so that a large cluster on few cores does not measure its callers' load.
	mostCallers = 4
)

// A gap is what one caller has seen of one fault.
type gap struct {
	fault, unit     int // by their places in the activity
	length          int64
	failed          int
	requests, wrong int // the requests of the member's customers, and those that went wrong
}

// callWords has a member call the active of a unit.
func callWords(ctx context.Context, n *node.Node, units []spec.Unit, r *recorder, words map[string]func()) {
	var caller sync.WaitGroup
	var hungUp chan struct{}
	var target *active.Target
	var load *customers
	words[wordCustomers] = func() {
		load = startCustomers(ctx, target)
		_ = wait(ctx, 10*customerPause) // all are at work before the drain
		r.write(record{kind: wrote})
	}
	words[wordDismiss] = func() { r.write(load.stop()) }
	words[wordHangUp] = func() {
		close(hungUp)
		caller.Wait()
	}
	call := func(unit string) {
		var err error
		target, err = n.Active(unit)
		if err == nil {
			_, err = active.Call[*emptypb.Empty](ctx, target, &emptypb.Empty{})
		}
		if err != nil {
			panic(err) // no fault has been done yet
		}
		hungUp = make(chan struct{})
		answered := clock()
		r.write(record{kind: wrote})
		caller.Go(func() { r.write(keepCalling(ctx, target, answered, hungUp)) })
	}
	for number, u := range units {
		words[fmt.Sprint(wordCall, " ", number)] = func() { call(u.Name.String()) }
	}
}

func keepCalling(ctx context.Context, target *active.Target, answered int64, hungUp <-chan struct{}) record {
	seen := record{kind: wrote}
	for wait(ctx, callPause) == nil {
		if _, err := active.Call[*emptypb.Empty](ctx, target, &emptypb.Empty{}); err != nil {
			seen.unit++
			continue
		}
		now := clock()
		seen.value, answered = max(seen.value, uint64(now-answered)), now
		select {
		case <-hungUp:
			return seen
		default:
		}
	}
	return seen
}

// activeOn returns the units that a process is active for.
func (a *activity) activeOn(process int) (units []int) {
	for unit, spells := range a.units {
		if slices.ContainsFunc(spells, func(s spell) bool { return s.process == process && s.ended == 0 }) {
			units = append(units, unit)
		}
	}
	return units
}

// underCalls does a fault to a member and awaits the recovery. With -callers, each other worker meanwhile calls one of the member's units.
func (r *run) underCalls(ctx context.Context, member int, cause string, do func(*process) error) error {
	r.mu.Lock()
	units, fault := r.activity.activeOn(r.running[member].number), len(r.activity.faults)
	r.mu.Unlock()
	called := map[int]int{} // by caller
	if r.callers && len(units) > 0 {
		callers := min(r.workers()-1, mostCallers)
		for i := range callers {
			called[(member+1+i)%r.workers()] = units[(2*i+1)*len(units)/(2*callers)]
		}
	}
	isPlanned := cause == causeDrain || cause == causeRolling
	for caller, unit := range called {
		_, err := r.ask(ctx, caller, fmt.Sprint(wordCall, " ", unit))
		if err == nil && isPlanned {
			_, err = r.ask(ctx, caller, wordCustomers)
		}
		if err != nil {
			return err
		}
	}
	if err := r.strike(member, cause, do); err != nil {
		return err
	}
	if err := r.recovered(ctx, member, cause); err != nil {
		return err
	}
	for caller, unit := range called {
		seen, err := r.ask(ctx, caller, wordHangUp)
		var load record
		if err == nil && isPlanned {
			load, err = r.ask(ctx, caller, wordDismiss)
		}
		if err != nil {
			return err
		}
		r.activity.gaps = append(r.activity.gaps, gap{
			fault: fault, unit: unit, length: int64(seen.value), failed: int(seen.unit), requests: int(load.value), wrong: int(load.unit),
		})
	}
	return nil
}

// gapped is what the callers have seen of one cause. Times are in milliseconds.
type gapped struct {
	Cause   string  `json:"cause"`
	Callers int     `json:"callers"`
	P50     float64 `json:"p50_ms"`
	Max     float64 `json:"max_ms"`
	Outage  float64 `json:"outage_p50_ms"` // the outage of the units that were called
	Failed  int     `json:"failed_calls"`
	// Writes counts the calls and messages of the customers in drains. Wrong counts those that failed, or were lost, doubled or out of order.
	Writes int `json:"writes"`
	Wrong  int `json:"wrong_writes"`
}

func gappedBy(cause string, times []*activity) gapped {
	sum := gapped{Cause: cause}
	var gaps, outages []int64
	for _, a := range times {
		for _, g := range a.gaps {
			f := a.faults[g.fault]
			if f.cause != cause {
				continue
			}
			gaps = append(gaps, g.length)
			sum.Failed += g.failed
			sum.Writes += g.requests
			sum.Wrong += g.wrong
			for _, o := range a.outages() {
				if o.unit == g.unit && o.since == f.at {
					outages = append(outages, o.over-o.began)
				}
			}
		}
	}
	slices.Sort(gaps)
	slices.Sort(outages)
	sum.Callers, sum.Outage = len(gaps), milliseconds(quantile(outages, 50))
	sum.P50, sum.Max = milliseconds(quantile(gaps, 50)), milliseconds(quantile(gaps, 100))
	return sum
}

func gapSheet(results []result) sheet {
	s := sheet{heads: []string{
		"members", "units", "cause", "callers", "gap p50 ms", "gap max ms", "their outage p50 ms", "gap over outage", "failed calls",
		"writes", "failed, lost or doubled",
	}}
	for _, r := range results {
		for _, g := range r.Gaps {
			s.Rows = append(s.Rows, []string{
				fmt.Sprint(r.Members), fmt.Sprint(r.Units), g.Cause, fmt.Sprint(g.Callers),
				short(g.P50), short(g.Max), short(g.Outage), ratio(g.P50, g.Outage), fmt.Sprint(g.Failed), fmt.Sprint(g.Writes), fmt.Sprint(g.Wrong),
			})
		}
	}
	return s
}
