package process

import (
	"cmp"
	"fmt"

	"github.com/asynkron/protoactor-go/actor"
)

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
func (e *UnsentError) Unwrap() error { return cmp.Or(e.cause, ErrNodeDown) }

// The rest of this file is for carriers that make their connections on demand.

// errDropped ends the calls that Unreached finds. One whose frame had yet to reach the carrier may still be sent.
var errDropped = fmt.Errorf("%w", ErrNodeDown)

// Busy reports whether a call, a monitor or a link is under way between this member and the one at address, in either direction.
func (t *Port) Busy(address string) bool { return t.addresses()[address] }

// Unreached is Down for a carrier that has dropped, unsent, the frames of all calls to address that are under way. Call and CallEncoded
// then fail with an *UnsentError.
func (t *Port) Unreached(address string) {
	unsent := map[uint64]farCall{}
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
		c.caller.deliver(seq, outcome{err: fmt.Errorf("%w: call to %s", errDropped, c.to)})
	}
	t.Down(address)
}
