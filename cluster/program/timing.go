package program

import (
	"fmt"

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

// mayReplaceFounded is mayReplace for a cluster whose timing is no obstacle: the program keeps it, or it is the lenient one, which nobody has
// written.
func (p Program) mayReplaceFounded(current *spec.Spec) error {
	err := p.mayReplace(current)
	derived := *current.Declared()
	derived.Timing = spec.DefaultTiming()
	derived.Timing.Settle = current.Timing.Settle
	switch {
	case err == nil:
		return nil
	case p.leavesTiming():
		if _, err := parse(p.derived(current.Cluster), func(s *spec.Spec) {
			if p.Edit != nil {
				p.Edit(s)
			}
			s.Timing = current.Timing
		}); err != nil {
			return fmt.Errorf("the program does not fit the cluster's timing, so change it, or set a timing in Edit: %w", err)
		}
	case current.Timing.OfLeases() == spec.LenientTiming().OfLeases():
		derived.Timing.Heartbeat = current.Timing.Heartbeat
	default:
		return err
	}
	return p.mayReplace(&derived)
}
