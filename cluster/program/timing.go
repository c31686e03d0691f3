package program

import (
	"fmt"
	"slices"

	"github.com/gendac/gendac/cluster/internal/assembly/fitness"
	"github.com/gendac/gendac/cluster/spec"
)

// leavesTiming reports whether Edit says nothing about leases and elections.
func (p Program) leavesTiming() bool {
	if p.Edit == nil {
		return true
	}
	var chosen spec.Timing
	_, _ = parse(p.derived("any"), func(s *spec.Spec) { // whoever needs the specification reports its error
		p.Edit(s)
		chosen = s.Timing
	})
	chosen.Settle = 0
	return chosen == spec.Timing{}
}

// mayReplaceFounded is mayReplace for a cluster that may have got the lenient timing at its bootstrap, which nobody has written.
// A longer one that cpu-starved has suggested is no obstacle either, if the program keeps it.
func (p Program) mayReplaceFounded(current *spec.Spec) error {
	err := p.mayReplace(current)
	step := slices.IndexFunc(fitness.LenientTimings(), func(t spec.Timing) bool { return t.OfLeases() == current.Timing.OfLeases() })
	switch {
	case err == nil || step < 0:
		return err
	case p.leavesTiming():
		if _, err := parse(p.derived(current.Cluster), func(s *spec.Spec) {
			if p.Edit != nil {
				p.Edit(s)
			}
			s.Timing = current.Timing
		}); err != nil {
			return fmt.Errorf("the program does not fit the cluster's timing, so change it, or set a timing in Edit: %w", err)
		}
	case step > 0:
		return err
	}
	derived := *current.Declared()
	derived.Timing = spec.DefaultTiming()
	derived.Timing.Heartbeat, derived.Timing.Settle = current.Timing.Heartbeat, current.Timing.Settle
	return p.mayReplace(&derived)
}
