package hostapi

import (
	"time"

	"github.com/asynkron/protoactor-go/actor"
)

// StartTouch asks an actor whether it has started. Its sender waits only briefly for room in a primed mailbox: other senders may have filled
// that already, and an actor that has panicked waits for its supervisor.
var StartTouch = &actor.Touch{}

// IsStartTouch reports whether a message or envelope is StartTouch.
func IsStartTouch(envelope any) bool {
	touch, _ := actor.UnwrapEnvelopeMessage(envelope).(*actor.Touch)
	return touch == StartTouch
}

// postLimit is ample for a mailbox that has room, on a busy processor too.
const postLimit = 100 * time.Millisecond

// PostWithinLimit waits up to postLimit for a post. A slower post goes on in the background.
func PostWithinLimit(post func()) {
	posted := make(chan struct{})
	go func() {
		defer close(posted)
		post()
	}()
	select {
	case <-posted:
	case <-time.After(postLimit):
	}
}
