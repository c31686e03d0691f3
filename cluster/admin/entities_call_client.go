package admin

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"go.opentelemetry.io/otel/propagation"

	"github.com/gendac/gendac/behaviours/process"
)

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
	path := callPath + url.PathEscape(call.Group) + "/" + url.PathEscape(call.Key) + "/" + url.PathEscape(call.Type)
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, base+path, bytes.NewReader(call.Body))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrBadRequest, err)
	}
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set(headerTimeout, fmt.Sprint(max(1, (wait*9/10).Milliseconds()), "ms")) // a tenth is for the way of the answer
	if call.ID != "" {
		// Under its canonical name, net/http would repeat the request by itself, and report only the failure of the last attempt.
		r.Header[strings.ToLower(headerRequestID)] = []string{call.ID}
	}
	tracing.Inject(ctx, propagation.HeaderCarrier(r.Header))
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
