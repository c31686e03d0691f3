package program

import (
	"reflect"
	"time"

	"github.com/gendac/gendac/cluster/spec"
)

// checkOf07 is the check that release 0.7 has derived for a func() app.App.
var checkOf07 = spec.Check{
	Interval: spec.Duration(5 * time.Second), Timeout: spec.Duration(2 * time.Second), Failures: 3, Grace: spec.Duration(10 * time.Second),
}

// edit returns nil without Edit. Otherwise it returns a function that lets Edit find the checks of release 0.7, and then drops those that
// Edit has left alone.
func (p Program) edit() func(*spec.Spec) {
	if p.Edit == nil {
		return nil
	}
	return func(s *spec.Spec) {
		offered := p.offerChecks(s)
		p.Edit(s)
		for name, check := range offered {
			if a := s.Applications[name]; a.Check == check && reflect.DeepEqual(*check, checkOf07) {
				a.Check = nil
				s.Applications[name] = a
			}
		}
	}
}

// offerChecks adds the checks of release 0.7 to a specification, and returns them by application.
func (p Program) offerChecks(s *spec.Spec) map[string]*spec.Check {
	offered := map[string]*spec.Check{}
	for _, g := range p.Groups {
		for _, declared := range g.layout.apps {
			if a, exists := s.Applications[declared.name]; exists && a.Check == nil && declared.limits.hadCheckIn07() {
				a.Check = new(checkOf07)
				s.Applications[declared.name], offered[declared.name] = a, a.Check
			}
		}
	}
	return offered
}
