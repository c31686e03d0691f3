package main

import (
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/gendac/gendac/bench/internal/piped"
	"github.com/gendac/gendac/bench/rig/porttest"
)

const (
	gendac     = "gendac"
	grains     = "grains"
	overloaded = "overloaded" // gendac with very many idle units
)

// An order is a line to a member, and a result the line that it answers.
type (
	order struct {
		Verb          string
		Keys, Callers int
	}
	result struct {
		Done, Failed, Seconds, Bytes                float64
		Allocations                                 float64
		Median, P99                                 float64 // seconds
		Active, Standby, Activations, Lapses, Lines float64
		Err                                         string
	}
)

// A cluster is the processes of one system.
type cluster struct {
	dir     string
	members []*member
}

type member struct{ *piped.Member }

// launch returns when each member has seen all others.
func launch(program, system string, members int) (_ *cluster, err error) {
	c := &cluster{}
	if c.dir, err = os.MkdirTemp("", "grains"); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			c.stop()
		}
	}()
	addrs, err := freeAddresses(2 * members) // the grains need two each
	if err != nil {
		return nil, err
	}
	for i := range members {
		as := fmt.Sprintf("-member=%s,%d,%s,%s", system, i, c.dir, strings.Join(addrs, ","))
		args := append([]string{as}, os.Args[1:]...)
		if program != os.Args[0] {
			args = append(args, "-profile=") // the former program's profiles would overwrite ours
		}
		m, err := piped.Start(program, args...)
		if err != nil {
			return nil, err
		}
		c.members = append(c.members, &member{m})
	}
	_, err = c.total("usage")
	return c, err
}

func freeAddresses(n int) (addrs []string, err error) {
	ports, err := porttest.Free(n)
	for _, port := range ports {
		addrs = append(addrs, fmt.Sprint("127.0.0.1:", port))
	}
	return addrs, err
}

func (m *member) ask(verb string, keys int) (result, error) {
	return m.carryOut(order{Verb: verb, Keys: keys})
}

func (m *member) carryOut(o order) (r result, err error) {
	if err := m.Ask(o, &r); err != nil {
		return r, fmt.Errorf("%s: %w", o.Verb, err)
	}
	if r.Err != "" {
		return r, fmt.Errorf("%s: %s", o.Verb, r.Err)
	}
	return r, nil
}

// total adds up the counters with which all members answer a verb.
func (c *cluster) total(verb string) (sum result, err error) {
	for _, m := range c.members {
		r, err := m.ask(verb, 0)
		if err != nil {
			return result{}, err
		}
		sum.Seconds += r.Seconds
		sum.Allocations += r.Allocations
		sum.Active += r.Active
		sum.Standby += r.Standby
		sum.Activations += r.Activations
		sum.Lapses += r.Lapses
		sum.Lines += r.Lines
	}
	return sum, nil
}

// outage kills the last member, and returns how long it takes until each key has answered a call.
func (c *cluster) outage() (time.Duration, error) {
	began := time.Now()
	if err := c.members[len(c.members)-1].Process.Kill(); err != nil {
		return 0, err
	}
	_, err := c.members[0].ask("all", *keys)
	return time.Since(began), err
}

// stop ends the members, which exit at the end of their input.
func (c *cluster) stop() {
	for _, m := range c.members {
		_ = m.In.Close()
	}
	for _, m := range c.members {
		_ = m.Wait() // a member may have been killed
	}
	_ = os.RemoveAll(c.dir)
}
