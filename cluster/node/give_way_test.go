package node

import (
	"context"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

// A probe is due for the first request after Protect, so that one passes the gate.
func TestGiveWaySkipsOnlyARequestThatHasEndedAtTheGate(t *testing.T) {
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	for name, c := range map[string]struct {
		ctx         context.Context
		isProtected bool
		want        int
	}{
		"at the gate":       {t.Context(), true, http.StatusNotFound},
		"ended at the gate": {ended, true, http.StatusServiceUnavailable},
		"without a gate":    {ended, false, http.StatusNotFound},
	} {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			if c.isProtected {
				process.GateOf(system).Protect(func() time.Duration { return time.Second })
			}
			answer := httptest.NewRecorder()
			GiveWay(system, http.NotFoundHandler()).ServeHTTP(answer, httptest.NewRequestWithContext(c.ctx, http.MethodGet, "/", nil))
			if answer.Code != c.want {
				t.Errorf("%s: status %d", name, answer.Code)
			}
		})
	}
}
