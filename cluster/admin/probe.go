package admin

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
)

// A Held is a role that a member has: what GET /active/UNIT and GET /standby/UNIT answer with status 200.
type Held struct {
	Unit   string    `json:"unit"`
	Role   string    `json:"role"`
	Member string    `json:"member"`
	Epoch  uint64    `json:"epoch"`
	Since  time.Time `json:"since,omitzero"`   // when the active came to run, by the member's clock
	Lag    int64     `json:"lag_ms,omitempty"` // of a standby: how far it is behind the active, about
	// LagUnknown says that no application of a standby reports a lag, or that a probe does not.
	LagUnknown bool `json:"lag_unknown,omitempty"`
}

// A Liveness answers GET /livez.
type Liveness struct {
	Alive bool `json:"alive"`
}

// A Readiness answers GET /readyz: with status 200 if the member is ready, and else with 503 and the reason.
type Readiness struct {
	Member string `json:"member"`
	Ready  bool   `json:"ready"`
	Reason string `json:"reason,omitempty"`
}

// Holds asks whether the member has a role for a unit, as a load balancer does. If not, the error matches ErrNotHeld.
func (c Client) Holds(ctx context.Context, unit string, role app.Role) (held Held, err error) {
	err = c.probe(ctx, "/"+role.String()+"/"+unit, &held)
	return held, err
}

// Alive returns nil if the member does not hang. Errors: ErrNotAlive, ErrUnreachable.
func (c Client) Alive(ctx context.Context) error { return c.probe(ctx, "/livez", new(Liveness)) }

func (c Client) probe(ctx context.Context, path string, into any) error {
	ctx, cancel := context.WithTimeout(ctx, RequestTimeout)
	defer cancel()
	client, base := c.http()
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, base+path, nil)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrBadRequest, err)
	}
	answer, err := client.Do(r)
	if err != nil {
		return c.unanswered(err, ErrUnreachable)
	}
	defer answer.Body.Close()
	body, err := io.ReadAll(io.LimitReader(answer.Body, adminwire.MaxHeaders))
	if err != nil {
		return c.unanswered(err, ErrUnreachable)
	}
	var refused Refusal
	switch {
	case answer.StatusCode == http.StatusOK && json.Unmarshal(body, into) == nil:
		return nil
	case json.Unmarshal(body, &refused) == nil && refused.Code != "":
		return &refused
	}
	return fmt.Errorf("%w: %s", ErrBadReply, c.Addr)
}
