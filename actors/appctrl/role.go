package appctrl

import (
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

// depart begins a stop. If the role drains, it ends after drainTime or at the call of drained. Otherwise it ends at once, and drained is nil.
func (r *heldRole) depart(m manner, drainTime time.Duration) (drained func()) {
	r.departure.IsOrderly.Store(m == inGoodOrder || m == draining)
	if m != draining {
		r.leave()
		return nil
	}
	r.departure.Close()
	r.shutDoor()
	end := r.end
	timeout := time.AfterFunc(drainTime, end)
	return func() {
		timeout.Stop()
		end()
	}
}

func (r *heldRole) isTree() bool { return r.departure != nil && r.departure.Tree() != nil }

// takeOvertime returns by how much the timer of a stop is put off. It does so once.
func (r *heldRole) takeOvertime(timer expired) time.Duration {
	if r.departure == nil || timer != r.armed || timer.What != stopDeadline {
		return 0
	}
	return time.Duration(r.departure.Overtime.Swap(0))
}
