package gendactest

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// mostExcused is the percentage of its time in which a healthy active may have an excuse to stop, in TestOperations.
const mostExcused = 20

// excused is the measure of the runs of TestOperations.
var excused excusedShare

// An excusedShare measures how blind the judge is. Twice a second, from the beginning of each script until all is well again, it asks of
// every active on a member without a fault: would the judge accept an order that moves it now?
type excusedShare struct {
	moments int
	by      map[excuse]int
	lapses  int // further moments at which only the end of the lease would be accepted
}

func (e *excusedShare) measure(c *Cluster) error {
	r, j := c.run, c.run.judge
	if e.by == nil {
		e.by = map[excuse]int{}
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	j.needlessStops() // for the vouchers that real stops have used
	end := r.opened
	for _, event := range j.events {
		if event.text == allIsWell {
			end = event.at
		}
	}
	for _, s := range slices.Concat(slices.Collect(maps.Values(j.activations))...) {
		for at := r.opened; at < min(end, s.until()); at += time.Second / 2 {
			if at >= s.began && !r.causes.has(cause{impaired | down, s.member.Name(), "", at, at}) {
				e.count(j.stopAt(s, at))
			}
		}
	}
	return nil
}

func (e *excusedShare) count(s stop) {
	why, _ := s.excuse()
	e.moments++
	e.by[why]++
	s.lapsed = true
	if why == noExcuse && s.couldNotRenew() {
		e.lapses++
	}
}

func (e *excusedShare) percentOf(n int) float64 { return 100 * float64(n) / float64(max(e.moments, 1)) }

func (e *excusedShare) percent() float64 { return e.percentOf(e.moments - e.by[noExcuse]) }

func (e *excusedShare) String() string {
	var parts []string
	for _, why := range slices.Sorted(maps.Keys(e.by)) {
		if why != noExcuse {
			parts = append(parts, fmt.Sprintf("%.1f by %s", e.percentOf(e.by[why]), why))
		}
	}
	return fmt.Sprintf("excused: %.1f %% of %d moments (%s); only if the lease runs out: %.1f %% more",
		e.percent(), e.moments, strings.Join(parts, ", "), e.percentOf(e.lapses))
}
