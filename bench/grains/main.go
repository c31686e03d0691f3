// Command grains measures package entity beside the grains of Proto.Actor's own cluster. Each has three processes on loopback, and the
// callers are in the first. Their rounds take turns, so that both meet the same load of the machine.
//
//	go run -C bench/grains .
//	go run -C bench/grains . -only calls -profile /tmp/profiles
//	go run -C bench/grains . -only calls,units,state -former 55c4398
//	taskset -c 0 go run -C bench/grains . -only overload
//
// The grains have the automanaged provider and the disthash lookup, and gendac has its data on disk and a guard. Both have their default
// timing, and both speak TLS if GENDAC_SECRET is set. BenchmarkManyMembers of cluster/gendactest measures large clusters in virtual time.
package main

import (
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"
)

var (
	only    = flag.String("only", "calls,units,state,kill,idle", "what is measured; there is also overload")
	callers = flag.String("callers", "1,64,256", "concurrent callers; each number has its own rounds")
	keys    = flag.Int("keys", 10_000, "keys that are called")
	copies  = flag.Int("copies", 64, "copies of gendac's group")
	idle    = flag.Int("idle", 1_000_000, "idle entities whose memory is measured")
	rounds  = flag.Int("rounds", 5, "rounds of each rate; the median counts")
	length  = flag.Duration("for", 2*time.Second, "length of a round")
	lease   = flag.Duration("lease", 0, "gendac's lease, for a busy machine; 0: the default")
	former  = flag.String("former", "", "a commit whose gendac is measured beside this one")
	built   = flag.String("built", "", "this program as built with that commit; default: it is built now")
	profile = flag.String("profile", "", "a directory for the profiles of all members, and the logs of overload")

	units        = flag.Int("units", 50_000, "overload: idle units")
	busy         = flag.Int("busy", 0, "overload: MiB of heap of a program in m2 that keeps all cores busy; 0: there is none")
	settleWithin = flag.Duration("settle", 5*time.Minute, "overload: how long the units may take to settle after each cause")

	as = flag.String("member", "", "internal: SYSTEM,NUMBER,DIRECTORY,ADDRESS...")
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
		if !slices.Contains([]string{"calls", "units", "state", "kill", "idle", "overload"}, what) {
			return fmt.Errorf("-only: %q: give calls, units, state, kill, idle or overload", what)
		}
	}
	if min(*keys, *copies, *idle, *rounds, *units) < 1 || *length <= 0 {
		return errors.New("-keys, -copies, -idle, -rounds, -units and -for must be positive")
	}
	programs := []program{{"gendac", os.Args[0]}}
	if *former != "" {
		path, err := buildFormer(*former)
		if err != nil {
			return err
		}
		programs = append(programs, program{*former, path})
	}
	has := func(what string) bool { return slices.Contains(wanted, what) }
	if has("calls") || has("units") || has("state") || has("kill") {
		if err := compare(has, programs); err != nil {
			return err
		}
	}
	if has("overload") {
		for _, p := range programs {
			if err := overload(p.name, p.path); err != nil {
				return err
			}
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

// A program is this command, built with one version of gendac.
type program struct{ name, path string }

func parseCallers() (counts []int, err error) {
	for text := range strings.SplitSeq(*callers, ",") {
		n, err := strconv.Atoi(text)
		if err != nil || n < 1 {
			return nil, fmt.Errorf("-callers: %q: give numbers from 1 on, with commas between them", *callers)
		}
		counts = append(counts, n)
	}
	return counts, nil
}

// warm launches a cluster and calls each key once.
func warm(path, system string, verbs ...string) (*cluster, error) {
	c, err := launch(path, system, 3)
	if err != nil {
		return nil, err
	}
	for _, verb := range verbs {
		if _, err := c.members[0].ask(verb, *keys); err != nil {
			c.stop()
			return nil, err
		}
	}
	return c, nil
}

func compare(has func(string) bool, programs []program) error {
	counts, err := parseCallers()
	if err != nil {
		return err
	}
	verbs := []string{"all"}
	if has("state") {
		verbs = append(verbs, "all-deposits")
	}
	var versions []load
	for _, p := range programs {
		c, err := warm(p.path, gendac, verbs...)
		if err != nil {
			return err
		}
		defer c.stop()
		versions = append(versions, load{name: p.name, cluster: c})
	}
	theirs, err := warm(os.Args[0], grains, "all")
	if err != nil {
		return err
	}
	defer theirs.stop()
	ours, peer := versions[0].cluster, load{"grains", theirs, "calls"}
	for _, table := range []struct {
		what, title, verb string
		beside            []load
	}{
		{"calls", "calls without state", "calls", []load{peer}},
		{"units", "calls that the unit answers itself", "echoes", []load{peer}},
		{"state", "calls that store state", "deposits", nil},
		{"state", "bare writes", "writes", nil},
	} {
		if !has(table.what) {
			continue
		}
		for i := range versions {
			versions[i].verb = table.verb
		}
		for _, callers := range counts {
			if err := rates(table.title, callers, slices.Concat(versions, table.beside)...); err != nil {
				return err
			}
		}
	}
	if has("kill") {
		return outages(ours, theirs)
	}
	return nil
}

func outages(ours, theirs *cluster) (err error) {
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

// weigh prints the live heap and stacks that an idle entity adds to its only member.
func weigh() error {
	c, err := launch(os.Args[0], gendac, 1)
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
