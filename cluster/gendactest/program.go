package gendactest

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/internal/assembly"
	"github.com/gendac/gendac/cluster/internal/assembly/fitness"
	"github.com/gendac/gendac/cluster/program"
	"github.com/gendac/gendac/cluster/spec"
)

// RunProgram is Run for a Program: its derived specification, its applications, entities and leader behaviours. Choose the size of the
// cluster with Members.
//
// Setup is called once for each run, after Before. All members get the Apps, Leaders and Placement that it leaves in the configuration.
// Program.Run is not called: use Load. The timing is the short one, unless Edit or RealTiming chooses another.
func RunProgram(t *testing.T, p program.Program, options ...Option) {
	t.Helper()
	s, err := p.Spec()
	if err != nil {
		t.Fatal(err)
	}
	if defaults(options).hasRealTiming && isLenient(p) {
		if lenient := fitness.WithLenientTimings(s); len(lenient) > 0 {
			s = lenient[0]
		}
	}
	setUp := func(r *run) error {
		member, err := p.Config(context.Background())
		r.apps = maps.Clone(r.apps)
		maps.Copy(r.apps, member.Apps)
		r.leaders, r.placement = member.Leaders, member.Placement
		return err
	}
	Run(t, s, p.Registry(), append([]Option{Leaders(p.Leaders...), func(c *settings) { c.setUp = setUp }}, options...)...)
}

// RealTiming makes RunProgram play the timing that a new cluster of the program gets: the lenient one, unless Edit sets another. Drawn faults
// then last long enough for a failover, and the calls of Load and Writes wait as long as calls without a deadline.
func RealTiming() Option { return func(c *settings) { c.hasRealTiming = true } }

// isLenient reports whether a new cluster of a program gets the lenient timing.
func isLenient(p program.Program) bool {
	p.Setup = nil
	member, _ := p.Config(context.Background()) // each run reports the error
	return member.LenientIfNew
}

// stretched returns a drawn script whose longest faults outlast a failover of the specification's timing.
func stretched(s script, in *spec.Spec) script {
	const longestDrawn = 8 * time.Second
	for i, f := range s.faults {
		if f.last > time.Second {
			s.faults[i].last *= 1 + assembly.Waits(in).Failover/longestDrawn
		}
	}
	return s
}

// clientTime is how long a call of Load or Writes may take.
func (r *run) clientTime() time.Duration {
	if r.hasRealTiming {
		return assembly.Waits(r.first).Call
	}
	return callTime
}

// Members sets how many processes of an open type there are at the start. They are named TYPE1, TYPE2 and so on. The default is three
// servers, five of a type that runs groups, and one of any other.
//
// As with --type, "server,bill" is a server that runs the groups of bill too. Such members are named server-bill1 and so on, and both types
// then have no other members by default.
func Members(memberType string, n int) Option {
	return func(c *settings) { c.counts[memberType] = n }
}

// checkCounts checks the options Members.
func checkCounts(s *spec.Spec, counts map[string]int) error {
	for _, memberType := range slices.Sorted(maps.Keys(counts)) {
		if strings.Contains(memberType, ",") {
			if err := s.Admits(fleetName(memberType, 0), described(s, memberType, 0)); err != nil {
				return fmt.Errorf("gendactest: Members(%q, %d): %w", memberType, counts[memberType], err)
			}
			continue
		}
		least, most := 0, s.MemberTypes[memberType].Limit()
		if memberType == s.ServerType() || len(s.OpenTypes())+len(s.Members) == 1 {
			least = 1
		}
		switch n := counts[memberType]; {
		case !slices.Contains(s.OpenTypes(), memberType):
			return fmt.Errorf("gendactest: Members(%q, %d): the open types are %q", memberType, n, s.OpenTypes())
		case s.Declared() != s:
			return fmt.Errorf("gendactest: Members(%q, %d): the specification has its members from With already", memberType, n)
		case n < least || n > most:
			return fmt.Errorf("gendactest: Members(%q, %d): want %d to %d", memberType, n, least, most)
		}
	}
	return nil
}
