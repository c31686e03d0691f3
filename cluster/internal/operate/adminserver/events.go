package adminserver

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/encoding/protojson"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
	"github.com/gendac/gendac/cluster/model"
)

// Events implements the procedure of that name.
func (a *controlAPI) Events(ctx context.Context, r *adminv1.EventsRequest, to adminv1.ControlEventsServerStream) error {
	unit, err := adminwire.UnitIn(r.GetUnit())
	if err != nil {
		return err
	}
	if err := to.Send(&adminv1.Occurrence{}); err != nil {
		return err
	}
	since := model.Since{Position: r.GetPosition(), At: adminwire.TimeOf(r.GetAt()), Unit: unit, Follow: r.GetFollow()}
	for o, err := range a.backend.Controls().Events(ctx, since) {
		if err != nil {
			return err
		}
		if err := to.Send(occurrenceOut(o)); err != nil {
			return err
		}
	}
	return context.Cause(ctx)
}

func occurrenceOut(o model.Occurrence) *adminv1.Occurrence {
	out := &adminv1.Occurrence{
		Position: o.Position, At: adminwire.Moment(o.At), Kind: string(o.Kind), Count: uint32(o.Count), Member: o.Member, Wish: o.Wish, What: o.What, Why: o.Why,
		OutageMs: uint32(o.Outage), MedianMs: uint32(o.Median),
	}
	for _, u := range o.Units {
		out.Units = append(out.Units, u.String())
	}
	return out
}

// ParseSince parses the start of a stream of events: the position of an event, an age (10m), or a time (2026-01-02T15:04:05Z). An
// empty text means all events.
func ParseSince(text string, now time.Time) (since model.Since, err error) {
	if text == "" {
		return since, nil
	}
	if since.Position, err = strconv.ParseUint(text, 10, 64); err == nil {
		return since, nil
	}
	if ago, bad := time.ParseDuration(text); bad == nil && ago >= 0 {
		return model.Since{At: now.Add(-ago)}, nil
	}
	if since.At, err = time.Parse(time.RFC3339, text); err == nil {
		return since, nil
	}
	return since, fmt.Errorf("%w: since: %q: want a position, a duration such as 10m, or a time such as 2026-01-02T15:04:05Z", admin.ErrBadRequest, text)
}

// An eventPage answers GET /v1/events: the same as the call, for what has no client for it. Each occurrence is a line of JSON, or an event as
// browsers read them.
type eventPage struct {
	backend Backend
	running *streams
}

// ServeHTTP implements http.Handler.
func (p *eventPage) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	browser := strings.Contains(r.Header.Get("Accept"), "text/event-stream")
	since, err := sinceOf(r, browser)
	if err != nil {
		refuse(w, err)
		return
	}
	ctx, leave, err := p.running.enter(r.Context())
	if err != nil {
		refuse(w, err)
		return
	}
	defer leave()
	out := steady(w)
	out.Header().Set("Content-Type", "application/x-ndjson")
	if browser {
		out.Header().Set("Content-Type", "text/event-stream")
	}
	out.Header().Set("Cache-Control", "no-store")
	out.Flush() // the reader knows that it has begun
	for o, err := range p.backend.Controls().Events(ctx, since) {
		if err != nil || identityOf(ctx).revoked() != nil || writeOccurrence(out, o, browser) != nil {
			return // it goes on after the latest one
		}
		out.Flush()
	}
}

// sinceOf reads the parameters since, unit and follow. A browser that was cut off says itself after which event it goes on.
func sinceOf(r *http.Request, browser bool) (model.Since, error) {
	q := r.URL.Query()
	for name := range q {
		if name != "since" && name != "unit" && name != "follow" {
			return model.Since{}, fmt.Errorf("%w: %q: there are since, unit and follow", admin.ErrBadRequest, name)
		}
	}
	text := q.Get("since")
	if latest := r.Header.Get("Last-Event-ID"); latest != "" {
		text = latest
	}
	since, err := ParseSince(text, time.Now())
	if err != nil {
		return since, err
	}
	if since.Unit, err = adminwire.UnitIn(q.Get("unit")); err != nil {
		return since, err
	}
	if since.Follow = browser; q.Has("follow") && !browser {
		if since.Follow, err = strconv.ParseBool(q.Get("follow")); err != nil {
			return since, fmt.Errorf("%w: follow: %q: want true or false", admin.ErrBadRequest, q.Get("follow"))
		}
	}
	return since, nil
}

func writeOccurrence(w http.ResponseWriter, o model.Occurrence, browser bool) error {
	text, err := protojson.MarshalOptions{UseProtoNames: true}.Marshal(occurrenceOut(o))
	if err != nil {
		return err
	}
	if browser {
		_, err = fmt.Fprintf(w, "id: %d\ndata: %s\n\n", o.Position, text)
	} else {
		_, err = fmt.Fprintf(w, "%s\n", text)
	}
	return err
}
