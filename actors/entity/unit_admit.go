package entity

import (
	"fmt"

	"github.com/gendac/gendac/actors/entity/internal/turn"
	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/behaviours/process"
)

// HandleEncoded implements doors.Handler.
func (u *unit) HandleEncoded(from process.From, req process.Encoded) bool {
	return u.takeEncoded(from, req, false)
}

// takeEncoded returns false for anything but a request to an entity.
func (u *unit) takeEncoded(from process.From, req process.Encoded, isLate bool) bool {
	if req.Type != wire.RequestType {
		return false
	}
	r, err := wire.ParseRequest(req.Data)
	if err != nil {
		return false
	}
	u.take(from, &r, isLate)
	return true
}

// take queues a request for its entity, or refuses it.
func (u *unit) take(from process.From, r *wire.LeanRequest[[]byte], isLate bool) {
	j := newJob(from, r, u.clock())
	j.isLate = isLate
	switch refusal := u.admit(r.Key, j); {
	case refusal != nil:
		if refusal.outcome == wire.Outcome_OUTCOME_FAILED {
			countOutcome(u, string(r.Key), j, kindOf(refusal.why), refusal.why)
		}
		respond(from, refusal.reply())
	case r.Cast:
		respond(from, reply{})
	}
}

func (u *unit) admit(key []byte, j *job) *refusal {
	if len(key) > maxKey || len(j.id) > maxID {
		return failed(checkKey(string(key), j.id))
	}
	treatment := treatmentIn(j)
	u.mu.Lock()
	defer u.mu.Unlock()
	s := u.slots[string(key)]
	var r *refusal
	if treatment == nil && !j.isLate && j.name != operationType {
		r = u.checkRoom(s)
	}
	switch {
	case r != nil:
	case j.isLate:
		s, r = u.lateSlotOf(string(key))
	case s == nil || s.leaving.Load():
		s, r = u.slotOf(string(key))
	}
	if r != nil {
		return r
	}
	if treatment != nil {
		s.admitTreatment(j, treatment)
		return nil
	}
	u.busiest.Add(s.key, &s.messages, j.came)
	// Calls that wait for a later answer count too, but never keep out the cast that may release them.
	waiting := len(s.queue)
	if j.kind == turn.Call {
		waiting += max(0, len(s.open)-1)
	}
	if waiting >= u.Queue {
		return failed(fmt.Errorf("%w: the queue of the entity is full (Config.Queue is %d)", process.ErrOverload, waiting))
	}
	j.slot = s
	s.charge(j)
	s.queue, s.at = append(s.queue, j), j.came
	u.use(s)
	s.wake()
	return nil
}
