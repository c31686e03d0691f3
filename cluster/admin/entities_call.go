package admin

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"go.opentelemetry.io/otel/propagation"

	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
)

const (

	// MaxCallTimeout is the longest that a member waits for an entity on behalf of a caller.
	MaxCallTimeout = time.Minute
)

// ErrNotDone means that a call of an entity has changed nothing: no unit took it in time, the actor has failed, or its store is down or full.
var ErrNotDone = errors.New("admin: the call was not carried out")

// An EntityCall is a request in JSON to the entity of a key.
type EntityCall struct {
	Group, Key string
	Type       string // as entity.Expose names it
	ID         string // with an id the request takes effect once, as with entity.CallOnce
	Body       []byte
}

// maxCallReply is what a link between members carries.
const maxCallReply = 32 << 20

// CallEntity makes one call of an entity, with the deadline and the trace of ctx, and returns the reply in JSON. It needs caller access.
// Package entityclient has Go types, and goes on at another member.
//
// After ErrUncertain the call may have taken effect: repeat it with the same ID. With entity.ErrRejected the entity has answered with an
// error of its own, and with entity.ErrDeleted it has handled an earlier attempt. After any other error this call has changed nothing.
func (c Client) CallEntity(ctx context.Context, call EntityCall) ([]byte, error) {
	if !fitsHeader(call.ID) {
		return nil, fmt.Errorf("%w: request id %.200q: it may have no control characters, and no space at either end", ErrBadRequest, call.ID)
	}
	wait := process.DefaultTimeout
	if deadline, has := ctx.Deadline(); has {
		wait = min(time.Until(deadline), MaxCallTimeout)
	}
	if wait <= 0 || ctx.Err() != nil {
		return nil, fmt.Errorf("%w: its time was over before it was sent", ErrNotDone)
	}
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	client, base := c.http()
	path := adminwire.CallPath + url.PathEscape(call.Group) + "/" + url.PathEscape(call.Key) + "/" + url.PathEscape(call.Type)
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, base+path, bytes.NewReader(call.Body))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrBadRequest, err)
	}
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set(adminwire.HeaderTimeout, fmt.Sprint(max(1, (wait*9/10).Milliseconds()), "ms")) // a tenth is for the way of the answer
	if call.ID != "" {
		// Under its canonical name, net/http would repeat the request by itself, and report only the failure of the last attempt.
		r.Header[strings.ToLower(adminwire.HeaderRequestID)] = []string{call.ID}
	}
	adminwire.Tracing.Inject(ctx, propagation.HeaderCarrier(r.Header))
	answer, err := client.Do(r)
	if err != nil {
		return nil, c.unanswered(err, ErrUncertain)
	}
	defer answer.Body.Close()
	return c.replyOfCall(answer)
}

func fitsHeader(text string) bool {
	isControl := func(r rune) bool { return r < ' ' || r == 0x7f }
	return !strings.ContainsFunc(text, isControl) && strings.Trim(text, " ") == text
}

func (c Client) replyOfCall(answer *http.Response) ([]byte, error) {
	body, err := io.ReadAll(io.LimitReader(answer.Body, maxCallReply))
	if err != nil {
		return nil, c.unanswered(err, ErrUncertain)
	}
	if answer.StatusCode == http.StatusOK && json.Valid(body) {
		return bytes.TrimSuffix(body, []byte("\n")), nil
	}
	var refused Refusal
	if json.Unmarshal(body, &refused) != nil || refused.Code == "" { // a proxy may have passed the call on
		return nil, fmt.Errorf("%w: %s: %w: %s", ErrUncertain, c.Addr, ErrBadReply, answer.Status)
	}
	if refused.Text == "" {
		refused.Text = refused.Unwrap().Error()
	}
	return nil, &refused
}
