package gendactest

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/assembly/usergroups"
	"github.com/gendac/gendac/cluster/internal/deep"
	"github.com/gendac/gendac/cluster/spec"
)

// These variables of the environment change every Run of a test without a change of its text.
const (
	seedVariable  = "GENDACTEST_SEED"  // one run, with this seed
	seedsVariable = "GENDACTEST_SEEDS" // how many runs there are
)

// turns has runs of one process take place one after the other.
var turns sync.Mutex

// Run runs apps on a simulated cluster under random faults, once for each seed. Use it with a specification of your own; otherwise prefer
// [RunProgram].
//
// It fails the test at the first run that breaks a
// rule of the package documentation, and prints the problem, a timeline and the shortest script that reproduces it. It also logs how
// many faults of each kind were injected ("struck"), and how many were skipped, for example because their member was down.
// And it logs how many writes and calls the checks have seen.
//
// The specification needs no addresses. An open type gets five processes in three zones; to choose your own, use Members or s.With.
// An application with a command needs a stand-in in apps.
//
// The runs of one process take turns on one processor, so t.Parallel gains nothing. Do not call Run in a bubble of testing/synctest.
func Run(t *testing.T, s *spec.Spec, apps app.Registry, options ...Option) {
	t.Helper()
	c := defaults(options)
	s, apps = c.withUnit(deep.Copy(s), apps) // Validate fills in defaults
	if len(c.counts) > 0 && s.Validate() == nil {
		if err := checkCounts(s, c.counts); err != nil {
			t.Fatal(err)
		}
		s = staffedWith(s, c.counts)
	}
	scripts, err := c.scripts(s, apps)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { t.Logf("gendactest: %v\n%v", c.total, c.seen) }()
	for _, script := range scripts {
		if testing.Verbose() { // a panic would hide it
			t.Logf("gendactest: seed %d", script.seed)
		}
		if f := search(t, c, s, apps, script); f != nil {
			t.Fatal(f)
		}
	}
}

func defaults(options []Option) *settings {
	c := &settings{seeds: 20, first: 1, within: 30 * time.Second, every: 3 * time.Second, patience: 3 * time.Minute, total: newTally()}
	c.seen = &evidence{}
	c.counts = map[string]int{}
	for _, option := range options {
		option(c)
	}
	return c
}

// scripts are what will be played.
func (c *settings) scripts(s *spec.Spec, apps app.Registry) (scripts []script, err error) {
	if err := s.Validate(); err != nil {
		return nil, err
	}
	if err := s.Registered(func(name string) bool { return apps[name] != nil }); err != nil {
		return nil, err
	}
	if err := s.Registered(func(name string) bool { return c.next == nil || c.next[name] != nil }); err != nil {
		return nil, fmt.Errorf("gendactest: Upgrade: %w", err)
	}
	for _, declared := range [][]genleader.Declaration{c.leaders, c.nextLeaders} {
		if name, err := usergroups.Check(declared); err != nil {
			return nil, fmt.Errorf("gendactest: Leaders: %q: %w", name, err)
		}
	}
	for _, g := range s.Groups {
		if g.Placement != "" && c.placement[g.Placement] == nil && c.setUp == nil {
			return nil, fmt.Errorf("gendactest: group %s: placement: %q: give Run this function with the option Placement", g.Name, g.Placement)
		}
	}
	if c.replay != nil {
		one, err := parseScript(*c.replay)
		if err == nil {
			err = one.fits(s)
		}
		return []script{one}, err
	}
	if err := c.environment(); err != nil {
		return nil, err
	}
	s = staffed(s)
	var units []string
	for _, u := range s.Units().All {
		units = append(units, u.Name.String())
	}
	if len(units) == 0 {
		return nil, errors.New("gendactest: the specification has no groups, so there is nothing to test")
	}
	members := slices.Sorted(maps.Keys(s.Members))
	for i := range uint64(max(c.seeds, 1)) {
		if c.operations {
			scripts = append(scripts, drawOperations(c.first+i, c, s))
		} else {
			scripts = append(scripts, draw(c.first+i, c.within, c.every, members, units))
		}
		if c.hasRealTiming {
			scripts[i] = stretched(scripts[i], s)
		}
		if c.next != nil {
			scripts[i] = withRollouts(scripts[i], c.within, s)
		}
	}
	return scripts, nil
}

// environment takes over what the variables say.
func (c *settings) environment() error {
	for _, variable := range []string{seedsVariable, seedVariable} {
		text := os.Getenv(variable)
		if text == "" {
			continue
		}
		n, err := strconv.ParseUint(text, 10, 31)
		if err != nil {
			return fmt.Errorf("gendactest: %s: %q: give a number", variable, text)
		}
		if variable == seedsVariable {
			c.seeds = int(n)
		} else {
			c.first, c.seeds = n, 1
		}
	}
	return nil
}

// A failure is a run in which something was wrong, as short as could be found.
type failure struct {
	script script
	found  problem
	outcome
}

// search plays a script. If something is wrong, it looks for a shorter one that shows the same; nil: all was right.
func search(t *testing.T, c *settings, s *spec.Spec, apps app.Registry, full script) *failure {
	t.Helper()
	turns.Lock()
	defer turns.Unlock()
	out := play(t, c, s, apps, full)
	if runsOut(t, c, s, apps, full.seed, out) {
		t.Logf("seed %d: the writes end without faults too, so none is demanded after the recovery: %s", full.seed, out.problems[0].text)
		c = new(*c)
		c.mayRunOut = true
		out = play(t, c, s, apps, full)
	}
	c.total.add(out.tally)
	if len(out.problems) == 0 {
		return nil
	}
	f := &failure{full, out.problems[0], out}
	if f.found.kind == missed {
		return f
	}
	shrink(full.faults, func(faults []fault) bool {
		shorter := script{full.seed, faults}
		if shorter.fits(s) != nil { // it names a member that it no longer adds
			return false
		}
		out := play(t, c, s, apps, shorter)
		i := slices.IndexFunc(out.problems, func(p problem) bool { return p.kind == f.found.kind })
		if i >= 0 {
			f = &failure{shorter, out.problems[i], out}
		}
		return i >= 0
	})
	return f
}

// String is what a user reads.
func (f *failure) String() string {
	script := strings.ReplaceAll(f.script.String(), "\n", "\n\t\t")
	return fmt.Sprintf("gendactest: seed %d, after %.3fs: %s\n\nWhat has happened:\n\n%s\nTo run this again, give Run this option:\n\n\tgendactest.Replay(`\n\t\t%s`)\n",
		f.script.seed, f.found.at.Seconds(), f.found.text, f.timeline(), script)
}
