package protocol

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/buffers"
	"github.com/gendac/gendac/behaviours/plumbing/quota"
	"github.com/gendac/gendac/behaviours/plumbing/reasons"
)

// A Caller waits for the answers to calls, which it tells apart by their numbers.
type Caller interface {
	Answered(seq uint64, reply Payload) // does not keep the bytes of reply
	Failed(seq uint64, err error)
}

// An outgoingCall is a call from here to another member.
type outgoingCall struct {
	caller Caller
	to     *actor.PID
}

// An UnsentError says that a call has never left this member: no connection to the member of its target was there or could be made, or that
// member is stopping. It wraps ErrNodeDown.
type UnsentError struct {
	To    *actor.PID
	cause error // wraps ErrNodeDown, or is nil
}

func (e *UnsentError) Error() string {
	return fmt.Sprintf("%v: call to %s: not sent", e.Unwrap(), e.To)
}

// Unwrap returns an error that is ErrNodeDown.
func (e *UnsentError) Unwrap() error { return cmp.Or(e.cause, reasons.ErrNodeDown) }

// Call sends a call, whose Caller gets one outcome unless Forget comes first.
func (t *Port) Call(caller Caller, seq uint64, to *actor.PID, req Payload, within time.Duration) {
	err := errParted
	if t.await(seq, outgoingCall{caller, to}) {
		err = t.sendCall(Ref{t.incarnation, seq}, to, req, within)
	}
	if err == nil {
		return
	}
	if _, waits := t.takeCall(seq); !waits && !errors.Is(err, errParted) { // Down has told the caller
		return
	}
	if errors.Is(err, reasons.ErrNodeDown) {
		caller.Failed(seq, &UnsentError{To: to, cause: err})
		return
	}
	caller.Failed(seq, fmt.Errorf("call of %s to %s: %w", req.Body.Type, to, err))
}

// Forget ends the wait for the answer to a call.
func (t *Port) Forget(seq uint64) { t.takeCall(seq) }

// await is false if the member of the target has parted.
func (t *Port) await(seq uint64, c outgoingCall) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.hasParted(c.to.GetAddress()) {
		return false
	}
	t.calls[seq] = c
	return true
}

func (t *Port) takeCall(seq uint64) (outgoingCall, bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	c, ok := t.calls[seq]
	delete(t.calls, seq)
	return c, ok
}

func (t *Port) sendCall(ref Ref, to *actor.PID, req Payload, within time.Duration) error {
	head := buffers.Get(0)
	defer buffers.Put(head)
	*head = appendCallHead(*head, ref, within, to.GetId(), req)
	return t.carry(to.GetAddress(), quota.Flow{Kind: quota.Calls, To: to.GetId()}, *head, req.Body.Data)
}

// answered takes the answer to a call, unless the call was of a former incarnation or has been given up.
func (t *Port) answered(ref Ref, reply Payload, failure error) {
	if ref.Incarnation != t.incarnation {
		return
	}
	c, ok := t.takeCall(ref.Seq)
	switch {
	case !ok:
	case failure != nil:
		c.caller.Failed(ref.Seq, failure)
	default:
		c.caller.Answered(ref.Seq, reply)
	}
}

// ErrDropped ends the calls that Unreached finds. One whose frame had yet to reach the carrier may still be sent: see Drops.
var ErrDropped = fmt.Errorf("%w", reasons.ErrNodeDown)

// Drops counts the calls of Unreached. A call that fails with ErrDropped was not sent, if this number has not changed during its Call.
func (t *Port) Drops() uint64 { return t.dropped.Load() }

// Unreached is Down for a carrier that has dropped, unsent, the frames of all calls to address that are under way. process.Call and CallEncoded
// then fail with an *UnsentError.
func (t *Port) Unreached(address string) {
	unsent := map[uint64]outgoingCall{}
	t.mu.Lock()
	t.dropped.Add(1)
	for seq, c := range t.calls {
		if c.to.GetAddress() == address {
			delete(t.calls, seq)
			unsent[seq] = c
		}
	}
	t.mu.Unlock()
	for seq, c := range unsent {
		c.caller.Failed(seq, fmt.Errorf("%w: call to %s", ErrDropped, c.to))
	}
	t.Down(address)
}
