package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"syscall"
	"time"
)

// shaken is what the random faults have come to.
type shaken struct {
	mu                                         sync.Mutex
	kinds                                      map[string]int
	faults, moves, acks, lost, overlaps, stuck int
}

// A fault is done to a machine, and undone after a while.
type fault struct {
	name     string
	ofServer bool // it cannot be done to the witness
	do, undo func(machine string) error
}

func faults(ctx context.Context, s *site) []fault {
	g := s.system.(gendac)
	heal := func(string) error { return s.network.Heal() }
	nothing := func(string) error { return nil }
	signal := func(signal syscall.Signal) func(string) error {
		return func(machine string) error { return s.members[machine].Signal(signal) }
	}
	return []fault{
		{name: "machine lost", do: s.lose, undo: s.restore},
		{name: "member killed", do: signal(syscall.SIGKILL), undo: func(m string) error { return g.restart(ctx, s, m, syscall.SIGKILL) }},
		{name: "server killed", ofServer: true, do: func(m string) error {
			if pid := s.server(m); pid != 0 {
				return syscall.Kill(pid, syscall.SIGKILL)
			}
			return nil
		}, undo: nothing},
		{name: "machine paused", do: func(m string) error { s.freeze(m); return nil }, undo: func(m string) error { s.signal(m, syscall.SIGCONT); return nil }},
		{name: "member paused", do: signal(syscall.SIGSTOP), undo: signal(syscall.SIGCONT)},
		{name: "machine cut off", do: s.network.Isolate, undo: heal},
		{name: "machine deaf", do: s.network.Inbound, undo: heal},
		{name: "a and b cut", do: func(string) error { return errors.Join(s.network.Cut("a", "b"), s.network.Cut("b", "a")) }, undo: heal},
		{name: "switchover", do: func(m string) error {
			if err := s.switchover(ctx, s, m); err != nil { // it may be refused so soon after a fault
				s.logf("%v", err)
			}
			return nil
		}, undo: nothing},
	}
}

// shake begins each fault when the standby has a new write again, which may be before the cluster knows that. Nobody helps a rejoin.
func (total *shaken) shake(ctx context.Context, s *site, count int, o options, lane uint64, until time.Time) error {
	random := rand.New(rand.NewPCG(o.seed, lane))
	upTo := func(d time.Duration) time.Duration { return time.Duration(random.Int64N(int64(d))) }
	primary, err := s.settled(ctx)
	if err != nil {
		return err
	}
	all := append(faults(ctx, s), accidents(ctx, s, random)...)
	all = slices.DeleteFunc(all, func(f fault) bool { return !o.kinds.MatchString(f.name) })
	if len(all) == 0 {
		return fmt.Errorf("-kinds %q matches no fault", o.kinds)
	}
	lost := 0
	for i := 0; i < count && err == nil && time.Now().Before(until); i++ {
		f, before := all[random.IntN(len(all))], primary
		machine := []string{primary, primary, primary, primary, other(primary), other(primary), "w"}[random.IntN(7)]
		if f.ofServer && machine == "w" {
			machine = primary
		}
		lasts := upTo(4 * time.Second)
		if random.IntN(8) == 0 {
			lasts += 7 * time.Second // the primary gives its standby up
		}
		pause(ctx, upTo(2*time.Second))
		began := time.Now()
		s.logf("%d: %s, %s for %v; the primary is %s", i+1, f.name, machine, lasts.Round(time.Millisecond), primary)
		err = f.do(machine)
		pause(ctx, lasts)
		if err = errors.Join(err, f.undo(machine)); err != nil {
			break
		}
		missing := 0
		for deadline := time.Now().Add(patience); ; { // the primary may change between the two
			if primary, err = s.rejoined(ctx); err != nil {
				break
			}
			if missing, err = s.client.lost(ctx, s, primary); err == nil || time.Now().After(deadline) {
				break
			}
		}
		s.logf("%d: rejoined after %v, outage %v, %d lost", i+1, (time.Since(began) - lasts).Round(time.Millisecond),
			outage(s.client.since(began.Add(-500*time.Millisecond))).Round(time.Millisecond), missing)
		lost += missing
		total.mu.Lock()
		total.faults++
		total.kinds[f.name]++
		if err != nil && ctx.Err() == nil {
			total.stuck++
		} else if primary != before {
			total.moves++
		}
		total.mu.Unlock()
	}
	acks := s.client.since(time.Time{})
	twice := overlaps(acks)
	total.mu.Lock()
	defer total.mu.Unlock()
	total.acks, total.lost, total.overlaps = total.acks+len(acks), total.lost+lost, total.overlaps+twice
	if lost+twice > 0 {
		err = errors.Join(err, fmt.Errorf("%d commits lost, %d taken by a second writer", lost, twice))
	}
	if err != nil {
		why, _ := s.system.(gendac).order(ctx, s, "why", "db")
		s.logf("%s", why)
	}
	return err
}
