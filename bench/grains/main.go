// Command grains measures package entity beside the grains of Proto.Actor's own cluster. Each has three processes on loopback, and the
// callers are in the first. Their rounds take turns, so that both meet the same load of the machine.
//
//	go run -C bench/grains .
//	go run -C bench/grains . -only calls -profile /tmp/profiles
//
// The grains have the automanaged provider and the disthash lookup, and gendac has its data on disk and a guard. Both have their default
// timing. BenchmarkManyMembers of cluster/gendactest measures large clusters in virtual time.
package main

import (
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"slices"
	"strings"
	"time"
)

var (
	only    = flag.String("only", "calls,units,state,kill,idle", "what is measured")
	callers = flag.Int("callers", 64, "concurrent callers")
	keys    = flag.Int("keys", 10_000, "keys that are called")
	copies  = flag.Int("copies", 64, "copies of gendac's group")
	idle    = flag.Int("idle", 1_000_000, "idle entities whose memory is measured")
	rounds  = flag.Int("rounds", 5, "rounds of each rate; the median counts")
	length  = flag.Duration("for", 2*time.Second, "length of a round")
	lease   = flag.Duration("lease", 0, "gendac's lease, for a busy machine; 0: the default")
	profile = flag.String("profile", "", "a directory for the CPU profiles of all members")
	as      = flag.String("member", "", "internal: SYSTEM,NUMBER,DIRECTORY,ADDRESS...")
)

func main() {
	log.SetFlags(0)
	flag.Parse()
	run := measure
	if *as != "" {
		run = serve
	}
	if err := run(); err != nil {
		log.Fatal(err)
	}
}

func measure() error {
	wanted := strings.Split(*only, ",")
	for _, what := range wanted {
		if !slices.Contains([]string{"calls", "units", "state", "kill", "idle"}, what) {
			return fmt.Errorf("-only: %q: give calls, units, state, kill or idle", what)
		}
	}
	if min(*callers, *keys, *copies, *idle, *rounds) < 1 || *length <= 0 {
		return errors.New("-callers, -keys, -copies, -idle, -rounds and -for must be positive")
	}
	has := func(what string) bool { return slices.Contains(wanted, what) }
	if has("calls") || has("units") || has("state") || has("kill") {
		if err := compare(has); err != nil {
			return err
		}
	}
	if has("idle") {
		if err := weigh(); err != nil {
			return err
		}
	}
	if load, err := os.ReadFile("/proc/loadavg"); err == nil {
		fmt.Printf("load of the machine: %s\n", strings.Fields(string(load))[0])
	}
	return nil
}

func compare(has func(string) bool) error {
	ours, err := launch(gendac, 3)
	if err != nil {
		return err
	}
	defer ours.stop()
	theirs, err := launch(grains, 3)
	if err != nil {
		return err
	}
	defer theirs.stop()
	for _, c := range []*cluster{ours, theirs} {
		if _, err := c.members[0].ask("all", *keys); err != nil {
			return err
		}
	}
	if has("calls") {
		if err := rates("calls without state", load{"entities", ours, "calls"}, load{"grains", theirs, "calls"}); err != nil {
			return err
		}
	}
	if has("units") {
		if err := rates("calls that the unit answers itself", load{"units", ours, "echoes"}, load{"grains", theirs, "calls"}); err != nil {
			return err
		}
	}
	if has("state") {
		if _, err := ours.members[0].ask("all-deposits", *keys); err != nil {
			return err
		}
		if err := rates("calls that store state", load{"entities", ours, "deposits"}, load{"bare writes", ours, "writes"}); err != nil {
			return err
		}
	}
	if !has("kill") {
		return nil
	}
	fmt.Printf("kill -9 until all %d keys have answered\n", *keys)
	var took [2]time.Duration
	for i, l := range []load{{name: "entities", cluster: ours}, {name: "grains", cluster: theirs}} {
		began := time.Now()
		if _, err := l.cluster.members[0].ask("all", *keys); err != nil {
			return err
		}
		calm := time.Since(began)
		if took[i], err = l.cluster.outage(); err != nil {
			return err
		}
		fmt.Printf("  %-12s %8d ms; the calls alone take %d ms\n", l.name, took[i].Milliseconds(), calm.Milliseconds())
	}
	fmt.Printf("  ratio        %8.2f\n", took[0].Seconds()/took[1].Seconds())
	return nil
}

// A load is one kind of operation on one cluster.
type load struct {
	name    string
	cluster *cluster
	verb    string
}

// rates prints operations a second, and the processor time of all members for each. The second says more on a busy machine.
func rates(title string, a, b load) error {
	var perSecond, micros [2][]float64
	var failed [2]float64
	for range *rounds {
		for i, l := range []load{a, b} {
			before, err1 := l.cluster.cpu()
			said, err2 := l.cluster.members[0].ask(l.verb, 0)
			after, err3 := l.cluster.cpu()
			if err := errors.Join(err1, err2, err3); err != nil {
				return err
			}
			perSecond[i], micros[i] = append(perSecond[i], said.Done/said.Seconds), append(micros[i], (after-before)*1e6/said.Done)
			failed[i] += said.Failed
		}
	}
	fmt.Printf("%s, %d callers, %d keys\n", title, *callers, *keys)
	for i, l := range []load{a, b} {
		fmt.Printf("  %-12s %8.0f a second (%.0f to %.0f), %5.1f µs of CPU each, %.0f failed\n",
			l.name, median(perSecond[i]), slices.Min(perSecond[i]), slices.Max(perSecond[i]), median(micros[i]), failed[i])
	}
	fmt.Printf("  ratio        %8.2f by rate, %.2f by CPU\n", median(perSecond[0])/median(perSecond[1]), median(micros[1])/median(micros[0]))
	return nil
}

func median(all []float64) float64 { return slices.Sorted(slices.Values(all))[len(all)/2] }

// weigh prints the live heap and stacks that an idle entity adds to its only member.
func weigh() error {
	c, err := launch(gendac, 1)
	if err != nil {
		return err
	}
	defer c.stop()
	m := c.members[0]
	_, err1 := m.ask("all", 1)
	before, err2 := m.ask("memory", 0)
	_, err3 := m.ask("all", *idle+1)
	after, err4 := m.ask("memory", 0)
	if err := errors.Join(err1, err2, err3, err4); err != nil {
		return err
	}
	if live := after.Done - before.Done; live != float64(*idle) {
		return fmt.Errorf("%.0f of %d entities live", live, *idle)
	}
	fmt.Printf("%d idle genservers\n  entities     %8.0f bytes each\n", *idle, (after.Bytes-before.Bytes)/float64(*idle))
	return nil
}
