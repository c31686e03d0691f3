package appctrl

import (
	"context"
	"sync"
	"time"

	"github.com/gendac/gendac/actors/internal/departure"
)

// A heldRole is the controller's side of the latest app.Context. The zero value is no role.
type heldRole struct {
	departure *departure.Departure
	epoch     uint64
	end       func()  // ends the Context; any goroutine may call it, also again
	shut      func()  // shuts the door; nil if there is none, or it is shut
	armed     expired // the controller's latest timer
}

// leave ends the role at once. It may be called again.
func (r *heldRole) leave() {
	if r.end != nil {
		r.end()
	}
	r.shutDoor()
}

func (r *heldRole) shutDoor() {
	if r.shut != nil {
		r.shut()
		r.shut = nil
	}
}

// depart begins a stop. If the role drains, it ends after drainTime and the work on a backlog, or at the call of drained, which returns how
// many messages of the backlog are dropped. Otherwise it ends at once, and drained is nil.
func (r *heldRole) depart(m manner, limits *Limits) (drained func() (dropped int)) {
	r.departure.IsOrderly.Store(m == inGoodOrder || m == draining)
	if m != draining {
		r.leave()
		return nil
	}
	r.departure.Close()
	r.shutDoor()
	endRole, leaving, grace := r.end, r.departure, drainTime(limits)
	end := sync.OnceFunc(func() {
		leaving.EndDrain()
		endRole()
	})
	ctx, cancel := context.WithTimeout(context.Background(), backlogTime(limits))
	dropped := make(chan int, 1)
	timeout := time.AfterFunc(grace, func() {
		dropped <- leaving.WorkOff(ctx, grace)
		end()
	})
	return func() int {
		cancel()
		defer end()
		if timeout.Stop() {
			return 0
		}
		return <-dropped
	}
}

func (r *heldRole) isTree() bool { return r.departure != nil && r.departure.Tree() != nil }

// takeOvertime returns by how much the timer of a stop is put off. It does so once.
func (r *heldRole) takeOvertime(timer expired) time.Duration {
	if r.departure == nil || timer != r.armed || timer.What != stopDeadline {
		return 0
	}
	return time.Duration(r.departure.Overtime.Swap(0) + r.departure.DrainTime.Swap(0))
}
