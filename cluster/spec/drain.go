package spec

import (
	"time"

	"github.com/gendac/gendac/actors/plumbing/drain"
)

// DrainWithin is how long a planned stop may keep the role for the work that the application has accepted. StopWithin follows it.
func (a Application) DrainWithin() time.Duration {
	if a.Guarded() {
		return 0
	}
	timeout, _ := drain.Times(a.DrainTimeout.Std(), a.CallGrace.Std())
	return timeout
}

func (a Application) checkDrain(field string) error {
	const onlyGo = "is only for Go code: a process finishes its work within stop_timeout"
	switch {
	case a.Guarded() && a.DrainTimeout != 0:
		return &Error{Field: field + ".drain_timeout", Value: a.DrainTimeout.String(), Problem: onlyGo}
	case a.Guarded() && a.CallGrace != 0:
		return &Error{Field: field + ".call_grace", Value: a.CallGrace.String(), Problem: onlyGo}
	case a.DrainTimeout != 0 && a.CallGrace > a.DrainTimeout:
		return &Error{Field: field + ".call_grace", Value: a.CallGrace.String(), Problem: "may not be longer than drain_timeout, " + a.DrainTimeout.String()}
	}
	return nil
}
