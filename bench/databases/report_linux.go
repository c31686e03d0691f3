package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"runtime"
	"slices"
	"sync"
	"text/tabwriter"
	"time"
)

type report struct {
	series map[string]*series
	random *shaken // nil: it has not run
	load   func() string
}

// watchLoad samples the load average. The function that it returns says what that has been.
func watchLoad(ctx context.Context) func() string {
	var mu sync.Mutex
	samples := []float64{}
	sample := func() {
		var load float64
		text, _ := os.ReadFile("/proc/loadavg")
		_, _ = fmt.Sscan(string(text), &load) // unknown is zero
		mu.Lock()
		defer mu.Unlock()
		samples = append(samples, load)
	}
	sample()
	go func() {
		for ; ctx.Err() == nil; sample() {
			pause(ctx, 5*time.Second)
		}
	}()
	return func() string {
		mu.Lock()
		defer mu.Unlock()
		return fmt.Sprintf("%d cores; load average %.1f at the median, from %.1f to %.1f", runtime.NumCPU(), median(samples), slices.Min(samples), slices.Max(samples))
	}
}

func median[T float64 | time.Duration](values []T) T {
	sorted := slices.Sorted(slices.Values(values))
	return (sorted[len(sorted)/2] + sorted[(len(sorted)-1)/2]) / 2
}

func (e event) String() string {
	if len(e.outages) == 0 {
		return "-"
	}
	return fmt.Sprintf("%.2f s (%.2f to %.2f, n=%d), %d lost", median(e.outages).Seconds(), slices.Min(e.outages).Seconds(), slices.Max(e.outages).Seconds(), len(e.outages), e.lost)
}

// print returns an error that names the missed targets.
func (r report) print(to io.Writer, o options) error {
	table := tabwriter.NewWriter(to, 0, 0, 2, ' ', 0)
	var missed []string
	row := func(event, ours, theirs, target string, judged, met bool) {
		result := map[bool]string{true: "met", false: "MISSED"}[met]
		if !judged {
			result = "-"
		} else if !met {
			missed = append(missed, event)
		}
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\n", event, cmp.Or(ours, "-"), cmp.Or(theirs, "-"), target, result)
	}
	compare := func(name string, ours, theirs event, most float64, lossless bool) {
		target, judged, met := "", lossless && len(ours.outages) > 0, !lossless || ours.lost == 0
		if lossless {
			target = "none lost; "
		}
		if len(ours.outages) > 0 && len(theirs.outages) > 0 {
			ratio := float64(median(ours.outages)) / float64(median(theirs.outages))
			if target += fmt.Sprintf("ratio %.2f", ratio); most > 0 {
				target, judged, met = target+fmt.Sprintf(", at most %v", most), true, met && ratio <= most
			}
		} else if most > 0 && met {
			judged = false
		}
		row(name, ours.String(), theirs.String(), target, judged, met)
	}
	fmt.Fprintln(table, "event\tgendac\tpeer\ttarget\t")
	for _, p := range []struct {
		title, ours, theirs string
		lost, switchover    float64
	}{{"PostgreSQL, Patroni: ", "postgres", "patroni", 0.1, 0.5}, {"Redis, Sentinel: ", "redis", "sentinel", 0.7, 0}} {
		if r.series[p.ours] == nil && r.series[p.theirs] == nil {
			continue
		}
		ours, theirs := cmp.Or(r.series[p.ours], &series{}), cmp.Or(r.series[p.theirs], &series{})
		compare(p.title+"machine lost", ours.machineLost, theirs.machineLost, p.lost, p.ours == "postgres")
		compare(p.title+"switchover", ours.switchover, theirs.switchover, p.switchover, true)
		row(p.title+"gendac upgraded", ours.upgrade.text, "", "no failed request, same process", ours.upgrade.text != "", ours.upgrade.met)
		row(p.title+"stale replica", ours.stale.text, theirs.stale.text, "not promoted unless forced", ours.stale.text != "", ours.stale.met)
	}
	if s := r.random; s != nil {
		row(fmt.Sprintf("PostgreSQL: %d of %d random faults", s.faults, o.faults),
			fmt.Sprintf("%d of %d commits lost, %d by a second writer, %d failed rejoins", s.lost, s.acks, s.overlaps, s.stuck), "",
			"none of these", true, s.faults == o.faults && s.lost+s.overlaps+s.stuck == 0)
	}
	if err := table.Flush(); err != nil {
		return err
	}
	fmt.Fprintf(to, "\nAn outage is the longest time between two acknowledged writes, which are %v apart: the median, and the range.\n", writeEvery)
	if s := r.random; s != nil {
		fmt.Fprintf(to, "Random faults, with seed %d on %d clusters, moved the primary %d times: %v\n", o.seed, o.lanes, s.moves, s.kinds)
	}
	fmt.Fprintln(to, r.load())
	if len(missed) > 0 {
		return fmt.Errorf("missed: %q", missed)
	}
	return nil
}
