package spec

import (
	"time"

	"github.com/gendac/gendac/cluster/internal/driver"
)

// OnStopFailure says what follows when the stop of an active instance fails or takes too long.
type OnStopFailure string

const (
	// HoldUnit starts no successor until a retry of the stop or the group's fence succeeds, or an operator confirms the stop.
	HoldUnit OnStopFailure = "hold"
	// ContinueUnit reports the error and takes the instance for stopped.
	ContinueUnit OnStopFailure = "continue"
)

// HoldsFailedStop says whether a failed stop holds the unit. By default it does for safe processes and addresses, which cannot ask whether they
// are still active.
func (a Application) HoldsFailedStop() bool {
	return a.OnStopFailure == HoldUnit || a.OnStopFailure == "" && a.Guarded() && a.Failover != Fast
}

// endsByProbe reports whether a probe has to confirm the end of the application's command. A driver needs no such proof.
func (a Application) endsByProbe() bool {
	return a.Probe != nil && len(a.Command) > 0 && !driver.IsCommand(a.Command)
}

// StopWithin is how long a whole stop may take. Demote, the process and the hook that follows it get StopTimeout each. The rest is for the kill,
// which is slow on a busy machine and must not count as a failed stop.
func (a Application) StopWithin() time.Duration {
	const kill = 2 * time.Second
	var probe time.Duration
	if a.endsByProbe() {
		probe = a.Probe.Timeout.Std()
	}
	switch a = a.Expanded(); {
	case a.HasRoles():
		return 3*a.StopTimeout.Std() + kill
	case len(a.OnStop)+len(a.OnLost) > 0:
		return 2*a.StopTimeout.Std() + probe + kill
	case len(a.Command) > 0:
		return a.StopTimeout.Std() + probe + kill
	}
	return a.StopTimeout.Std()
}

func (a Application) checkStopFailure(field string) error {
	problem := ""
	switch a.OnStopFailure {
	case "", ContinueUnit:
	case HoldUnit:
		if a.Failover == Fast {
			problem = "does not go with failover: fast, which does not wait for a stop"
		}
	default:
		problem = "neither hold nor continue"
	}
	if problem == "" {
		return nil
	}
	return &Error{Field: field + ".on_stop_failure", Value: string(a.OnStopFailure), Problem: problem}
}

// FenceMember stands for the member's name in the arguments of a fence command.
const FenceMember = "${member}"

func (g *Group) checkFenceOptions() error {
	switch {
	case g.FenceRequired && len(g.Fence) == 0:
		return &Error{Field: "fence_required", Problem: "the group has no fence"}
	case g.FenceTimeout < 0 || g.FenceTimeout > Duration(time.Hour):
		return &Error{Field: "fence_timeout", Value: g.FenceTimeout.String(), Problem: "may not be negative or longer than an hour"}
	case g.FenceTimeout != 0 && len(g.Fence) == 0:
		return &Error{Field: "fence_timeout", Problem: "the group has no fence"}
	}
	return nil
}
