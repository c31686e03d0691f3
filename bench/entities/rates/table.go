package main

import (
	"fmt"
	"math"
	"os"
	"regexp"
	"slices"
	"text/tabwriter"
	"time"
)

// A sample is one round of a cell.
type sample struct {
	operations  int64
	bytes       int64 // that the members have read
	took        time.Duration
	cpu, server time.Duration // of all processes, and of PostgreSQL among them
	failure     string        // of a call
}

func (s sample) rate() float64 { return float64(s.operations) / s.took.Seconds() }

// cost and serverCost return the microseconds of CPU for an operation.
func (s sample) cost() float64 { return float64(s.cpu.Microseconds()) / float64(s.operations) }

func (s sample) serverCost() float64 { return float64(s.server.Microseconds()) / float64(s.operations) }

func (s sample) traffic() float64 { return float64(s.bytes) / float64(s.operations) }

// A cell is one measure of one system.
type cell struct {
	measure, system string
	rounds          int
	run             func() (sample, error)
	samples         []sample
	failure         string
}

func (c *cell) play() error {
	if len(c.samples) >= c.rounds || c.failure != "" {
		return nil
	}
	s, err := c.run()
	if err != nil {
		return fmt.Errorf("%s/%s: %w", c.measure, c.system, err)
	}
	c.samples, c.failure = append(c.samples, s), s.failure
	return nil
}

func (c *cell) median(figure func(sample) float64) float64 {
	if c.failure != "" {
		return math.NaN()
	}
	all := c.sorted(figure)
	return (all[(len(all)-1)/2] + all[len(all)/2]) / 2
}

func (c *cell) sorted(figure func(sample) float64) (all []float64) {
	for _, s := range c.samples {
		all = append(all, figure(s))
	}
	slices.Sort(all)
	return all
}

// withRange returns the median of a figure, followed by its lowest and highest value.
func (c *cell) withRange(figure func(sample) float64) string {
	all := c.sorted(figure)
	return fmt.Sprintf("%.0f (%.0f to %.0f)", c.median(figure), all[0], all[len(all)-1])
}

type table []*cell

func (t table) matching(wanted *regexp.Regexp) table {
	return slices.DeleteFunc(t, func(c *cell) bool { return !wanted.MatchString(c.measure + "/" + c.system) })
}

// median is NaN for a cell that was not measured.
func (t table) median(measure, system string, figure func(sample) float64) float64 {
	for _, c := range t {
		if c.measure == measure && c.system == system {
			return c.median(figure)
		}
	}
	return math.NaN()
}

func (t table) print() {
	out := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
	defer func() { _ = out.Flush() }() // nothing is left to tell of a closed output
	fmt.Fprintln(out, "measure\tsystem\ta second\tµs of CPU\tof that in PostgreSQL\tbytes read")
	var names []string
	for _, c := range t {
		if !slices.Contains(names, c.measure) {
			names = append(names, c.measure)
		}
	}
	for _, name := range names {
		for _, c := range t {
			switch {
			case c.measure != name:
			case c.failure != "":
				fmt.Fprintf(out, "%s\t%s\tfails\t\t%.120s\n", c.measure, c.system, c.failure)
			default:
				fmt.Fprintf(out, "%s\t%s\t%s\t%s\t%.0f\t%s\n", c.measure, c.system,
					c.withRange(sample.rate), c.withRange(sample.cost), c.median(sample.serverCost), c.withRange(sample.traffic))
			}
		}
	}
	fmt.Fprintf(out, "\nratio\tnow\t%s\n", *former)
	for _, r := range ratios() {
		if now := t.ratio(r, ""); !math.IsNaN(now) {
			fmt.Fprintf(out, "%s\t%.2f\t%.2f\n", r.name, now, t.ratio(r, " "+*former))
		}
	}
}

// A ratio compares two cells of one version, or one of those with a cell that is the same for all versions.
type ratio struct {
	name                    string
	measure, system         string
	overMeasure, overSystem string
	isFixed                 bool // overSystem has no version
	figure                  func(sample) float64
}

func (t table) ratio(r ratio, suffix string) float64 {
	over := r.overSystem
	if !r.isFixed {
		over += suffix
	}
	return t.median(r.measure, r.system+suffix, r.figure) / t.median(r.overMeasure, over, r.figure)
}

func ratios() (all []ratio) {
	stores := []string{onDictionary, onPostgres}
	within := func(what string, figure func(sample) float64, measure, over string) {
		for _, store := range stores {
			all = append(all, ratio{fmt.Sprintf("%s: %s of %s, over %s", store, what, measure, over), measure, store, over, store, false, figure})
		}
	}
	across := func(measure, system, over string, isFixed bool) {
		all = append(all, ratio{fmt.Sprintf("%s: %s over %s", measure, system, over), measure, system, measure, over, isFixed, sample.rate})
	}
	within("rate", sample.rate, hotKey, lone)
	within("rate", sample.rate, hotInbox, lone)
	for _, byHand := range []string{plainUpdate, batchedUpdate} {
		across(callers64, onPostgres, byHand, true)
		across(callers256, onPostgres, byHand, true)
	}
	across(callers64, onBarePool, onPostgres, false)
	within("CPU", sample.cost, largeBurst, smallBurst)
	within("CPU", sample.cost, largePile, smallPile)
	within("CPU", sample.cost, manyNamed, fewNamed)
	within("CPU", sample.cost, hotKeyIDs, hotKey)
	within("rate", sample.rate, withIDs, callers64)
	all = append(all, ratio{"CPU of a rejected call, over a read", rejected, withHandlers, typedReads, withHandlers, false, sample.cost})
	across(storedCalls, manyWorkers, fewWorkers, false)
	across(storedCalls, manyWorkers, manyWorkers+" "+*former, true)
	for _, measure := range []string{storedCalls, durableMessages} {
		all = append(all, ratio{measure + ": bytes on 12 workers, over 3", measure, manyWorkers, measure, fewWorkers, false, sample.traffic})
	}
	for _, measure := range []string{transfers, lone, withoutState, largeReads} {
		for _, store := range stores {
			across(measure, store, store+" "+*former, true)
		}
	}
	return all
}
