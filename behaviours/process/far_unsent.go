package process

import (
	"fmt"

	"github.com/asynkron/protoactor-go/actor"
)

// This file is for carriers that make their connections on demand.

// An UnsentError says that a call has never left this member, because no connection to that of its target could be made. It wraps
// ErrNodeDown.
type UnsentError struct{ To *actor.PID }

func (e *UnsentError) Error() string {
	return fmt.Sprintf("%v: call to %s: not sent", ErrNodeDown, e.To)
}

// Unwrap returns ErrNodeDown.
func (e *UnsentError) Unwrap() error { return ErrNodeDown }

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
