package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/gendac/gendac/gdict"
)

// The words of a member's part in the load.
const (
	wordLoad    = "load"    // add to a counter again and again, until wordUnload
	wordUnload  = "unload"  // answered with the calls that have failed, and those that were acknowledged
	wordCounter = "counter" // answered with the counter
)

const (
	counterKey = "bench/counter"
	loadEvery  = 20 * time.Millisecond
)

// churned is what the replacement of processes came to.
type churned struct {
	FirstUnit    []float64 `json:"first_unit_ms"` // from the start of each new process until it was active for a unit
	Acknowledged int       `json:"acknowledged_writes"`
	Failed       int       `json:"failed_calls"`
	Lost         int       `json:"lost_writes"`
}

// loadWords has a member add to a counter in the dictionary.
func loadWords(ctx context.Context, dict *gdict.Dict, r *recorder, words map[string]func()) {
	var writer sync.WaitGroup
	var over chan struct{}
	tally := record{kind: wrote}
	words[wordLoad] = func() {
		over, tally = make(chan struct{}), record{kind: wrote}
		writer.Go(func() {
			for {
				select {
				case <-over:
					return
				case <-time.After(loadEvery):
				}
				if _, err := dict.UpdateCounter(ctx, counterKey, 1); err != nil {
					tally.unit++
				} else {
					tally.value++
				}
			}
		})
	}
	words[wordUnload] = func() {
		close(over)
		writer.Wait()
		r.write(tally)
	}
	words[wordCounter] = func() {
		total, _ := dict.UpdateCounter(ctx, counterKey, 0) // zero after an error, which shows as lost writes
		r.write(record{kind: wrote, value: uint64(total)})
	}
}

// churn replaces every process but the servers under load, as a rolling update does: a process starts under a new name, and when it has a unit, an old
// one stops in order.
func (r *run) churn(ctx context.Context) error {
	if r.Churn == nil {
		r.Churn = &churned{}
	}
	if err := r.tell(wordLoad); err != nil {
		return err
	}
	for member := range r.workers() {
		if err := r.succeed(ctx, member); err != nil {
			return err
		}
	}
	for member := range r.members {
		if err := r.unload(ctx, member); err != nil {
			return err
		}
	}
	counter, err := r.ask(ctx, 0, wordCounter)
	r.Churn.Lost = max(0, r.Churn.Acknowledged-int(counter.value))
	return err
}

func (r *run) unload(ctx context.Context, member int) error {
	tally, err := r.ask(ctx, member, wordUnload)
	r.Churn.Failed += int(tally.unit)
	r.Churn.Acknowledged += int(tally.value)
	return err
}

// succeed replaces one process.
func (r *run) succeed(ctx context.Context, member int) error {
	old := r.running[member]
	if err := errors.Join(r.unload(ctx, member), r.system.(*gendac).rename(member)); err != nil {
		return err
	}
	if err := r.start(member); err != nil {
		return err
	}
	successor := r.running[member]
	if err := r.await(ctx, "the new process has no unit", func(a *activity) bool { return a.processes[successor.number].open > 0 }); err != nil {
		return err
	}
	r.mu.Lock()
	r.Churn.FirstUnit = append(r.Churn.FirstUnit, milliseconds(r.activity.firstUnit(successor.number)))
	r.mu.Unlock()
	if _, err := fmt.Fprintln(successor.stdin, wordLoad); err != nil {
		return err
	}
	if err := r.strikeProcess(old, causeChurn, func(p *process) error { return p.cmd.Process.Signal(syscall.SIGTERM) }); err != nil {
		return err
	}
	select {
	case <-old.ended:
	case <-time.After(r.patience):
		return r.problem(member, errors.New("the old process does not end"))
	}
	if err := r.recovered(ctx, member, causeChurn); err != nil {
		return err
	}
	return r.inPlace(ctx)
}

// firstUnit is how long after its start a process was first active for a unit.
func (a *activity) firstUnit(process int) int64 {
	var began []int64
	for _, s := range slices.Concat(a.units...) {
		if s.process == process {
			began = append(began, s.began)
		}
	}
	return slices.Min(began) - a.processes[process].back
}

func churnSheet(results []result) sheet {
	s := sheet{heads: []string{"members", "units", "processes replaced", "first unit p50 ms", "max ms", "writes", "failed calls", "lost writes"}}
	for _, r := range results {
		if c := r.Churn; c != nil {
			first := slices.Sorted(slices.Values(c.FirstUnit))
			s.Rows = append(s.Rows, []string{
				fmt.Sprint(r.Members), fmt.Sprint(r.Units), fmt.Sprint(len(first)), short(quantile(first, 50)), short(quantile(first, 100)),
				fmt.Sprint(c.Acknowledged), fmt.Sprint(c.Failed), fmt.Sprint(c.Lost),
			})
		}
	}
	return s
}
