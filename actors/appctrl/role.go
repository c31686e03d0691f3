package appctrl

import (
	"context"
	"errors"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/internal/departure"
	"github.com/gendac/gendac/actors/plumbing/doors"
	"github.com/gendac/gendac/behaviours/process"
)

// A heldRole is the controller's side of the latest app.Context. The zero value is no role.
type heldRole struct {
	departure *departure.Departure
	context   *app.Context
	end       func() // ends the Context; any goroutine may call it, also again
	shut      func() // shuts the door; nil if there is none, or it is shut

	armed   arm       // the controller's latest timer
	armedAt time.Time // when that timer was set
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

// depart begins a stop. If the role drains, depart returns the function that waits for the accepted work in the instance's turn, and then
// ends the role. The drain timeout ends it also if the instance never comes to that. Otherwise the role ends at once, and drain is nil.
func (r *heldRole) depart(m manner) (drain func(role context.Context)) {
	leaving, end := r.departure, r.end
	leaving.IsOrderly.Store(m == inGoodOrder || m == draining)
	if m != draining {
		r.leave()
		return nil
	}
	leaving.BeginDrain()
	r.shutDoor()
	began, timeout := time.Now(), time.AfterFunc(leaving.DrainTimeout, end)
	return func(role context.Context) {
		timeout.Stop() // so the tree counts what is left before any handler sees the role end
		defer end()
		work, cancelWork := context.WithDeadline(role, began.Add(leaving.DrainTimeout))
		defer cancelWork()
		calls, cancelCalls := context.WithDeadline(work, began.Add(leaving.CallGrace))
		defer cancelCalls()
		leaving.AwaitCalls(calls)
		if tree := leaving.Tree(); tree != nil {
			tree.Drain(work)
		}
	}
}

var errEndedFirst = errors.New("the instance has ended before it answered")

// endCalls ends the calls that an instance has left open, whose callers would otherwise wait for their deadlines.
func endCalls(role *app.Context) {
	door := role.System().NewLocalPID(doors.ID(role.Instance(), role.Epoch()))
	departure.Of(role).EndCalls(&process.ExitError{Who: door, Reason: errEndedFirst, Taken: true})
}

// fenceJournals refuses further writes of the role's persistent actors, and reports whether one is in flight.
func (r *heldRole) fenceJournals() (isWriting bool) {
	r.departure.Journals.Close()
	return r.isWriting()
}

func (r *heldRole) isWriting() bool { return r.departure != nil && r.departure.Journals.IsWriting() }

func (r *heldRole) isTree() bool { return r.departure != nil && r.departure.Tree() != nil }

func (r *heldRole) isDraining() bool {
	return r.departure != nil && r.departure.Phase() == departure.Draining
}

// overtime returns by how much the timer of a stop is put off. The drain and the wait for the functions of Go come on top of its time.
func (r *heldRole) overtime(timer expired) time.Duration {
	if r.departure == nil || timer != (expired{Gen: r.armed.Gen, What: r.armed.What}) || timer.What != stopDeadline {
		return 0
	}
	began := r.armedAt
	if drained := r.departure.DrainEnded(); drained.After(began) {
		began = drained
	}
	return time.Until(began.Add(r.armed.After + time.Duration(r.departure.Overtime.Load())))
}

// restarts has the Succession of the role that was entered last.
type restarts struct {
	succession *departure.Succession // nil if no restart can follow
	epoch      uint64                // the epoch of an active role; zero for a standby
}

// of returns the Succession for an entry.
func (r *restarts) of(start app.Start) *departure.Succession {
	var epoch uint64
	if start.Role == app.Active {
		epoch = start.Epoch
	}
	if r.succession == nil || r.epoch != epoch {
		r.end()
		r.succession, r.epoch = &departure.Succession{}, epoch
	}
	return r.succession
}

// note takes each phase that is reported. During a restart in place, the instance rests in none.
func (r *restarts) note(phase Phase) {
	if phase.rests() {
		r.end()
	}
}

func (r *restarts) end() {
	r.succession.End()
	r.succession = nil
}
