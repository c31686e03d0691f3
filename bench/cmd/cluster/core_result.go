package main

import (
	"cmp"
	"slices"
	"time"
)

// A result is what one run of one system came to. Times are in milliseconds.
type result struct {
	System  string `json:"system"`
	Units   int    `json:"units"`
	Members int    `json:"members"`

	FirstStart float64 `json:"first_start_ms"` // the median time from the start of the processes until every unit was active
	Actives    []int   `json:"actives"`        // units that were active on each member then
	Uneven     bool    `json:"uneven"`         // though each member was to have its share
	Causes     []moved `json:"causes"`
	Missing    int     `json:"missing"` // outages without an end
	Needless   int     `json:"needless_outages"`
	Lapses     int     `json:"leases_lost"` // also those under which nothing ran
	Overlaps   int     `json:"overlaps"`    // times that two members were active for one unit
	Longest    float64 `json:"longest_overlap_ms"`

	IdleCPU     float64 `json:"idle_cpu_percent"` // of one core, per member, with nothing to do
	BusyCPU     float64 `json:"busy_cpu_percent"` // the same from the first fault to the last recovery
	HeapPerUnit float64 `json:"heap_per_unit"`    // bytes, all members together
	Heap        float64 `json:"heap_per_member"`
	HostedHeap  float64 `json:"heap_per_hosted_instance,omitzero"` // an instance with its controller, and nothing else; measured apart
	Instances   int     `json:"instances"`                         // on all members together
	Writes      float64 `json:"writes_per_moved_unit,omitzero"`

	Gaps  []gapped `json:"gaps,omitempty"`
	Churn *churned `json:"churn,omitempty"`

	seen *activity // what the members said
}

// moved is what one cause came to, over all its faults.
type moved struct {
	Cause string  `json:"cause"`
	Times int     `json:"times"`   // that it hit any unit
	Units int     `json:"outages"` // that are over
	P50   float64 `json:"p50_ms"`
	P90   float64 `json:"p90_ms"`
	P99   float64 `json:"p99_ms"`
	Max   float64 `json:"max_ms"`
	All   float64 `json:"all_elsewhere_ms"`         // from what happened until the last unit that it hit was active elsewhere; the longest
	Whole float64 `json:"all_standbys_ms,omitzero"` // from the fault until all units had their standbys again too; the longest
}

// judge fills in what follows from what the members said each time that they were started.
func (r *result) judge(times []*activity) {
	var outages []outage
	var faults []fault
	for _, a := range times {
		outages, faults = append(outages, a.outages()...), append(faults, a.faults...)
		for _, p := range a.processes {
			r.Lapses += p.lapses
		}
		for _, o := range a.overlaps() {
			r.Overlaps++
			r.Longest = max(r.Longest, milliseconds(o.length))
		}
	}
	for _, cause := range append(slices.Clone(causes), causeReturn, causeMove, causeLease, causeRestart) {
		if g := gappedBy(cause, times); g.Callers > 0 {
			r.Gaps = append(r.Gaps, g)
		}
		if m := movedBy(cause, outages); m.Units > 0 {
			for _, f := range faults {
				if f.cause == cause && r.Instances > r.Units {
					m.Whole = max(m.Whole, milliseconds(f.whole-f.at))
				}
			}
			r.Causes = append(r.Causes, m)
		}
	}
	for _, o := range outages {
		if o.over == 0 {
			r.Missing++
		}
		if o.needless() {
			r.Needless++
		}
	}
}

func movedBy(cause string, outages []outage) moved {
	m := moved{Cause: cause}
	times := map[int64]bool{}
	var lengths []int64
	for _, o := range outages {
		if o.cause == cause && o.over != 0 {
			times[o.since] = true
			lengths = append(lengths, o.over-o.began)
			m.All = max(m.All, milliseconds(o.over-o.since))
		}
	}
	m.Times = len(times)
	slices.Sort(lengths)
	m.Units = len(lengths)
	m.P50, m.P90 = milliseconds(quantile(lengths, 50)), milliseconds(quantile(lengths, 90))
	m.P99, m.Max = milliseconds(quantile(lengths, 99)), milliseconds(quantile(lengths, 100))
	return m
}

// quantile is the least value that percent of all do not exceed; zero of nothing.
func quantile[T cmp.Ordered](sorted []T, percent int) T {
	if len(sorted) == 0 {
		return *new(T)
	}
	return sorted[max(0, (len(sorted)*percent+99)/100-1)]
}

func milliseconds(nanoseconds int64) float64 {
	return float64(time.Duration(nanoseconds).Round(10*time.Microsecond)) / float64(time.Millisecond)
}
