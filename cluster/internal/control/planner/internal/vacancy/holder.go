package vacancy

import (
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/model"
)

// A Process is what the leader knows of one member incarnation. Its times are on the monotonic clock.
type Process struct {
	Member   model.Member
	State    model.MemberState // Unknown: the leader no longer lists the process
	SafeAt   time.Time         // the end of its lease; zero: unknown
	Expected time.Time         // until when a new leader waits for its first answer
	Ended    bool              // its guard has shown that nothing of it runs
	Fenced   bool              // the fence of the unit's group has succeeded since the process was last up
	Latest   model.Member      // the member's latest process in contact; zero: none
}

func (p *Process) leaseOver(now time.Time) bool { return !p.SafeAt.IsZero() && !now.Before(p.SafeAt) }

// A Holder is an activation of a unit and the evidence of its end.
type Holder struct {
	Process
	Epoch         uint64
	Stopped       bool // every application has reported that it no longer acts under Epoch
	StopFailed    bool // the process has an unconfirmed failed stop, of any epoch
	Confirmed     bool // a fence, a guard or an operator has confirmed the end of Epoch
	Fast          bool // nothing of the activation outlives its process
	FenceRequired bool // the end of the lease is no substitute for the fence
	SeenStopped   bool // a later process of the member has probed all that outlives a kill, and found it stopped

	Release time.Duration // how long after the end of the lease its stop may still be giving up something that outlives a kill
}

// A Code says why a holder is gone, or what is missing.
type Code uint8

// The holder may still act.
const (
	Unconfirmed Code = iota // its stop has failed, or its required fence has not succeeded
	Stopping                // it is in contact and has not reported its stop
	LeaseRuns               // it is out of contact and its lease may run on
	Releasing               // its lease is over, and its stop may still be running
)

// The holder is gone.
const (
	Stopped     Code = iota + Releasing + 1 // it has reported its stop
	Left                                    // its member has said goodbye
	DeadAndFast                             // its process is dead, and nothing of it outlives that
	GuardProof                              // its guard has shown that nothing of it runs
	Fenced                                  // the fence has succeeded
	LeaseOver                               // its lease has run out
)

// A Verdict answers whether a holder is gone.
type Verdict struct {
	Code  Code
	Until time.Time // with LeaseRuns and Releasing: when the verdict changes by itself; zero: unknown
}

// Gone reports whether a successor may start.
func (v Verdict) Gone() bool { return v.Code >= Stopped }

// Judge reports whether anything of a holder can still act. now is on the monotonic clock, which nobody can set forward.
func Judge(h Holder, now time.Time) Verdict {
	switch {
	case h.StopFailed, h.LacksFence(now):
		return Verdict{Code: Unconfirmed}
	case h.Stopped:
		return Verdict{Code: Stopped}
	case h.State == model.Up:
		return Verdict{Code: Stopping}
	case h.State == model.Left:
		return Verdict{Code: Left}
	case h.State == model.Dead && h.Fast:
		return Verdict{Code: DeadAndFast}
	case h.Ended:
		return Verdict{Code: GuardProof}
	case h.Fenced:
		return Verdict{Code: Fenced}
	case h.MayBeReleasing(now):
		return Verdict{Code: Releasing, Until: h.SafeAt.Add(h.Release)}
	case h.leaseOver(now):
		return Verdict{Code: LeaseOver}
	default:
		return Verdict{Code: LeaseRuns, Until: h.SafeAt}
	}
}

// LacksFence reports whether a lost holder whose lease is over still needs its fence. A later process of the member shows that the
// machine is not frozen.
func (h *Holder) LacksFence(now time.Time) bool {
	lost := h.State != model.Up && h.State != model.Left
	proven := h.Confirmed || h.Stopped || h.Ended || h.Latest != (model.Member{})
	return h.FenceRequired && lost && !proven && h.leaseOver(now)
}

// MayBeReleasing reports whether nobody can be asked about a holder whose lease is over, and the time that its release may take has not passed.
func (h *Holder) MayBeReleasing(now time.Time) bool {
	lost := h.State != model.Up && h.State != model.Left
	proven := h.Confirmed || h.Stopped || h.Ended || h.Fenced || h.SeenStopped
	return lost && !proven && h.leaseOver(now) && now.Before(h.SafeAt.Add(h.Release))
}

// SuccessorKind tells a failover from a takeover. A holder that has reported its stop is not lost while a new leader waits for its
// first answer.
func (h *Holder) SuccessorKind(now time.Time) app.Kind {
	awaited := h.State == model.Suspect && now.Before(h.Expected)
	if h.State == model.Up || (awaited && h.Stopped) {
		return app.Takeover
	}
	return app.Failover
}

// IgnoresStop reports whether a holder whose time to stop is over has to lose its lease. The end of the lease would prove nothing after
// a failed stop.
func (h *Holder) IgnoresStop() bool { return !h.Stopped && !h.StopFailed && !h.Confirmed }
