package vacancy

import (
	"cmp"
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// The end of a lease does not unmount a disk. So some activations stay in doubt until somebody confirms their end. Order.Stopped keeps
// the confirmation for the member's agent and for later leaders.

// A DoubtKind says why an activation is in doubt. The highest counts where a process has several.
type DoubtKind uint8

// The kinds of doubt.
const (
	Unreleased   DoubtKind = iota // the holder is lost, and its stop may still be running. This doubt also ends with time
	FenceMissing                  // the holder is lost, and the fence that its group requires has not succeeded
	FailedStop                    // an instance has failed to stop
	LeftActive                    // a service was left in a maintenance that is over, and its member cannot adopt it
)

// A Doubt is an activation that may still hold resources, whatever becomes of its lease.
type Doubt struct {
	Kind  DoubtKind
	Epoch uint64
	Process
	Until         time.Time      // with Unreleased, on the monotonic clock
	Instance      model.Instance // with FailedStop
	Err           string         // with FailedStop
	GuardDir      string         // directory in which a LeftActive service was left, if the member's latest process does not look there
	OnlyProcesses bool           // with FailedStop: the instance holds nothing once its processes have ended
}

// Unstopped reports whether r tells of a failed stop that the order does not confirm. A member that has left has stopped everything.
func Unstopped(r *record.Report, o *record.Order, state model.MemberState) bool {
	return r.StopFailed && o.Epoch > 0 && r.Epoch > o.Stopped[r.Member.Name].Epoch && state != model.Left
}

// OnlyProcesses reports whether an application is a command without a hook, a probe or an address. An application with a driver has
// no command here.
func OnlyProcesses(a spec.Application) bool {
	hooks := len(a.OnStart) + len(a.OnStop) + len(a.OnLost)
	return len(a.Command) > 0 && hooks == 0 && a.VIP == nil && !a.HasRoles() && a.Probe == nil
}

// EndsWithProcesses reports whether an instance holds nothing once the processes of its member have ended, as Go code and a bare command.
// Unless it ran by the current definition, only the member's program, which may be nil, tells that it was code.
func EndsWithProcesses(name string, a spec.Application, current bool, program *record.Program) bool {
	if a.Guarded() {
		return current && OnlyProcesses(a)
	}
	return current || (program != nil && slices.Contains(program.Apps, name))
}

// Merge reduces doubts to one for each process, in the order of the processes. It reuses the slice.
func Merge(doubts []Doubt) []Doubt {
	slices.SortFunc(doubts, func(a, b Doubt) int {
		return cmp.Or(a.Member.Compare(b.Member), cmp.Compare(b.Epoch, a.Epoch), cmp.Compare(b.Kind, a.Kind), cmp.Compare(a.Instance.App, b.Instance.App))
	})
	merged := doubts[:0]
	for _, d := range doubts {
		last := len(merged) - 1
		if last < 0 || merged[last].Member != d.Member {
			merged = append(merged, d)
		} else if d.Kind == FailedStop && !d.OnlyProcesses {
			merged[last].OnlyProcesses = false
		}
	}
	return merged
}

// A Proof is what has settled a doubt.
type Proof uint8

// The proofs.
const (
	NoProof Proof = iota
	ByFence
	ByGuard
	ByOperator
)

// A Settlement is the verdict on a doubt.
type Settlement struct {
	Proof        Proof
	Confirmation record.Confirmation // to store for the member
	Wish         *model.Wish         // with ByOperator
}

// Settle looks for the proof that ends a doubt of a unit. o is the order before any doubt of this turn was settled, so that one wish
// counts for all processes of a member.
func Settle(d Doubt, o *record.Order, wishes []model.Wish) Settlement {
	known := o.Stopped[d.Member.Name]
	s := Settlement{Confirmation: record.Confirmation{Epoch: max(d.Epoch, known.Epoch), Wish: known.Wish}}
	guarded := o.Maintenance == nil || o.Maintenance.Unguarded == ""
	switch {
	case d.Fenced:
		s.Proof = ByFence
	case d.OnlyProcesses && d.Ended && guarded:
		s.Proof = ByGuard
	}
	for i := range wishes {
		w := &wishes[i]
		if Confirms(w, o.Unit) && w.Member == d.Member.Name && w.ID > known.Wish {
			s.Proof, s.Wish, s.Confirmation.Wish = ByOperator, w, w.ID
		}
	}
	return s
}

// Confirms reports whether a wish is an operator's confirmation for a unit.
func Confirms(w *model.Wish, unit model.Unit) bool {
	return w.What == model.ConfirmStopped && w.Covers(unit)
}
