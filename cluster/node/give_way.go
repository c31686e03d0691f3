package node

import (
	"net/http"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/sched"
	"github.com/gendac/gendac/behaviours/process"
)

// GiveWay returns a handler whose requests give way to the heartbeats of a member, as the messages of app actors do. While the member's own
// work is overdue, no request begins. So many clients slow the server down, and do not cost the member its lease.
//
// The system is Node.System, or the System of an application's role. Wrap a server's whole handler once: each result counts as one
// application. A request whose context has ended while it waited gets status 503, and does not reach next.
func GiveWay(system *actor.ActorSystem, next http.Handler) http.Handler {
	lane := &sched.Lane{Gate: process.GateOf(system)}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, isOpen := lane.Look(); !isOpen {
			lane.Wait()
			if r.Context().Err() != nil {
				http.Error(w, "the server is too busy", http.StatusServiceUnavailable)
				return
			}
		}
		lane.Run(func() { next.ServeHTTP(w, r) })
	})
}
