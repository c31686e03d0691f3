package program

import "github.com/gendac/gendac/cluster/spec"

// leavesTiming reports whether Edit says nothing about leases and elections.
func (p Program) leavesTiming() bool {
	if p.Edit == nil {
		return true
	}
	var chosen spec.Timing
	_, _ = parse(p.derived("any"), func(s *spec.Spec) { // whoever needs the specification reports its error
		p.edit()(s)
		chosen = s.Timing
	})
	chosen.Settle = 0
	return chosen == spec.Timing{}
}

// mayReplaceFounded is mayReplace for a cluster that may have got the lenient timing at its bootstrap, which nobody has written.
func (p Program) mayReplaceFounded(current *spec.Spec) error {
	err := p.mayReplace(current)
	if err == nil || current.Timing.OfLeases() != spec.LenientTiming().OfLeases() {
		return err
	}
	derived := *current.Declared()
	derived.Timing = spec.DefaultTiming()
	derived.Timing.Heartbeat, derived.Timing.Settle = current.Timing.Heartbeat, current.Timing.Settle
	return p.mayReplace(&derived)
}
