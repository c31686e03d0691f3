// Command entities measures durable messages and the PostgreSQL store on three processes.
//
//	go run -C bench/entities . -pending 1000000 -due 10000
//	go run -C bench/entities . -postgres "host=/run/postgresql dbname=bench" -stored 1000000,10000000
//
// It reports the members' idle CPU without reminders, and with -pending reminders that are due tomorrow. Then it reports how late -due
// reminders fire within one second, and how long after a kill -9 the reminders of that moment have fired. With -postgres it does so on
// that store, in a new schema that it drops afterwards.
//
// With -stored it instead reports the members' heap with so many stored keys and -live entities, also after a kill -9, and how many
// records PostgreSQL has read for that.
//
// With -migrate it instead moves so many keys from PostgreSQL to the dictionary and back, and reports the longest call.
// With -calls it instead compares calls over HTTP with calls from Go. The command in ./rates measures the rates of stored calls.
package main

import (
	"errors"
	"flag"
	"fmt"
	"log"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/gendac/gendac/bench/internal/piped"
	"github.com/gendac/gendac/bench/rig/porttest"
)

var (
	pending  = flag.Int("pending", 1_000_000, "reminders that are not due")
	due      = flag.Int("due", 10_000, "reminders that are due within one second, each of another key")
	copies   = flag.Int("copies", 24, "units of the group")
	idle     = flag.Duration("idle", 10*time.Second, "for how long the idle CPU is measured")
	postgres = flag.String("postgres", "", "connection string of a database; default: the dictionary")
	stored   = flag.String("stored", "", "rising numbers of stored keys, with commas; needs -postgres")
	live     = flag.Int("live", 10_000, "entities that are started with -stored")
	asMember = flag.String("member", "", "internal: name, directory, schema and ports")
)

func main() {
	flag.Parse()
	run := measure
	if *asMember != "" {
		run = serve
	}
	if err := run(); err != nil {
		log.Fatal(err)
	}
}

func measure() (err error) {
	if (*stored != "" || *migrated > 0) && *postgres == "" {
		return errors.New("-stored and -migrate need -postgres")
	}
	schema := fmt.Sprint("gendac_bench_", os.Getpid())
	if *postgres != "" {
		if err := execute(schema, "CREATE SCHEMA "+schema); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, execute(schema, "DROP SCHEMA "+schema+" CASCADE")) }()
	}
	dir, err := os.MkdirTemp("", "entities")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	c, err := launch(dir, schema)
	defer c.stop()
	switch {
	case err != nil:
		return err
	case *migrated > 0:
		return c.measureMigration(schema)
	case *calls > 0:
		return c.measureCalls()
	case *stored != "":
		return c.measureMemory(schema)
	}
	return c.measureReminders()
}

// A cluster is the members that live.
type cluster []*piped.Member

func launch(dir, schema string) (c cluster, err error) {
	ports, err := porttest.Free(3)
	if err != nil {
		return nil, err
	}
	for i := range ports {
		as := fmt.Sprintf("-member=m%d %s %s %d %d %d", i+1, dir, schema, ports[0], ports[1], ports[2])
		m, err := piped.Self(append([]string{as}, os.Args[1:]...)...)
		if err != nil {
			return c, err
		}
		c = append(c, m)
	}
	if _, err = c.all(order{}); err == nil {
		_, err = c[:1].all(order{Spread: true})
	}
	return c, err
}

func (c cluster) stop() {
	for _, m := range c {
		m.Kill()
	}
}

// all gives each member its share of an order.
func (c cluster) all(o order) ([]report, error) {
	var (
		asking  sync.WaitGroup
		reports = make([]report, len(c))
		errs    = make([]error, len(c))
	)
	for i, m := range c {
		o := o
		o.Share, o.Shares = i, len(c)
		asking.Go(func() {
			errs[i] = m.Ask(o, &reports[i])
			if reports[i].Err != "" {
				errs[i] = errors.New(reports[i].Err)
			}
		})
	}
	asking.Wait()
	return reports, errors.Join(errs...)
}

// each joins one figure of all members.
func each(reports []report, figure func(i int, r report) string) string {
	var all []string
	for i, r := range reports {
		all = append(all, figure(i, r))
	}
	return strings.Join(all, ", ")
}

func heaps(reports []report) string {
	return each(reports, func(_ int, r report) string { return fmt.Sprintf("%.1f MB", float64(r.Heap)/1e6) })
}

// perKey is how many of the pending reminders one key has.
const perKey = 20

func (c cluster) measureReminders() error {
	baseline, err := c.measureIdle("no reminders")
	if err != nil {
		return err
	}
	began := time.Now()
	if _, err := c.all(order{Prefix: "pending", Keys: *pending / perKey, Each: perKey, From: began.Add(24 * time.Hour), Over: time.Hour}); err != nil {
		return err
	}
	fmt.Printf("%d reminders stored in %v\n", *pending/perKey*perKey, time.Since(began).Round(time.Second))
	loaded, err := c.measureIdle("none due")
	if err != nil {
		return err
	}
	fmt.Printf("the reminders add %.2f %% of a core between collections, and %.2f %% in all\n", loaded.between-baseline.between, loaded.whole()-baseline.whole())
	began = time.Now()
	if _, err := c.all(order{Prefix: "trial", Keys: *due, Each: 1, From: began.Add(24 * time.Hour)}); err != nil {
		return err
	}
	lead := 2*time.Since(began) + 2*idleAfter // to store as many, and to have their entities passivated

	from := time.Now().Add(lead)
	if _, err := c.all(order{Prefix: "due", Keys: *due, Each: 1, From: from, Over: time.Second}); err != nil {
		return err
	}
	late, err := c.collect(from, *due)
	if err != nil {
		return err
	}
	fmt.Printf("%d due in one second: late by %v (median), %v (p99), %v (most)\n", *due, late[len(late)/2], late[len(late)*99/100], late[len(late)-1])

	from = time.Now().Add(lead)
	atKill := max(1, *due/10)
	if _, err := c.all(order{Prefix: "kill", Keys: atKill, Each: 1, From: from}); err != nil {
		return err
	}
	time.Sleep(time.Until(from) - 10*time.Millisecond)
	if err := c[2].Process.Kill(); err != nil {
		return err
	}
	if late, err = c[:2].collect(from, atKill); err == nil {
		fmt.Printf("kill -9 just before %d are due: the last has fired after %v\n", atKill, late[len(late)-1])
	}
	return err
}

// collect returns how late each of so many keys has had its reminder, sorted.
func (c cluster) collect(from time.Time, keys int) ([]time.Duration, error) {
	if time.Now().After(from) {
		return nil, errors.New("the reminders were due before all were stored")
	}
	time.Sleep(time.Until(from))
	fired := map[string]time.Duration{}
	for len(fired) < keys {
		if time.Sleep(time.Second); time.Since(from) > time.Minute {
			return nil, fmt.Errorf("%d of %d reminders have fired within a minute", len(fired), keys)
		}
		reports, err := c.all(order{})
		if err != nil {
			return nil, err
		}
		for _, r := range reports {
			maps.Copy(fired, r.Late)
		}
	}
	return slices.Sorted(maps.Values(fired)), nil
}
