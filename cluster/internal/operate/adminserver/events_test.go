package adminserver

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"reflect"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
	"github.com/gendac/gendac/cluster/model"
)

// collected reads a stream to its end.
func collected(ctx context.Context, c admin.Controls, since model.Since) (all []model.Occurrence, err error) {
	for o, failed := range c.Events(ctx, since) {
		if failed != nil {
			return all, failed
		}
		all = append(all, o)
	}
	return all, nil
}

// TestWhatHappensArrivesAsItWas, and what was asked for as well.
func TestWhatHappensArrivesAsItWas(t *testing.T) {
	d := &desk{occurred: []model.Occurrence{whole[model.Occurrence](), {Position: 9, Kind: model.Missed, At: time.Unix(1, 0).UTC()}}}
	c := serve(t, d).Controls()
	since := model.Since{Position: 3, At: time.Unix(2, 0).UTC(), Unit: model.Unit{Group: "billing", Copy: "3"}, Follow: true}
	got, err := collected(t.Context(), c, since)
	if err != nil || !reflect.DeepEqual(got, d.occurred) || d.since != since {
		t.Errorf("got %+v, %v of %+v\nwant %+v of %+v", got, err, d.since, d.occurred, since)
	}
	for o, err := range c.Events(t.Context(), since) {
		if err != nil || o.Position != got[0].Position {
			t.Errorf("the first is %+v, %v", o, err)
		}
		break // a reader may have enough
	}
	ending := serve(t, &desk{occurred: d.occurred, err: admin.ErrStopping}).Controls() // d may still answer the reader that had enough
	if got, err := collected(t.Context(), ending, since); len(got) != 2 || !errors.Is(err, admin.ErrStopping) {
		t.Errorf("of a member that ends: %d, %v", len(got), err)
	}
}

// TestEventsAreLinesForCurlAndEventsForABrowser, which says by itself where it goes on.
func TestEventsAreLinesForCurlAndEventsForABrowser(t *testing.T) {
	d := &desk{occurred: []model.Occurrence{{Position: 7, Kind: model.UnitsMoved, What: "failover from a1", Outage: 412}, {Position: 8, Kind: model.Missed}}}
	_, text := request(t, d, "GET", "/v1/events?since=5&unit=billing&follow=true", "")
	want := `{"position":"7","kind":"move","what":"failoverfroma1","outage_ms":412}` + "\n" + `{"position":"8","kind":"missed"}` + "\n"
	if dense(text) != want || !reflect.DeepEqual(d.since, model.Since{Position: 5, Unit: model.Unit{Group: "billing"}, Follow: true}) {
		t.Errorf("%+v: %s, want %s", d.since, text, want)
	}
	resp, text := request(t, d, "GET", "/v1/events?since=5", "", "Accept", "text/event-stream", "Last-Event-ID", "6")
	if !strings.HasPrefix(text, "id: 7\ndata: {") || !strings.Contains(text, "}\n\nid: 8\n") || resp.Header.Get("Content-Type") != "text/event-stream" {
		t.Errorf("a browser reads %v %q", resp.Header, text)
	}
	if !reflect.DeepEqual(d.since, model.Since{Position: 6, Follow: true}) {
		t.Errorf("a browser goes on at %+v", d.since)
	}
	for query, named := range map[string]string{"since=soon": "since", "unit=a/b/c": "unit", "follow=perhaps": "follow", "form=1": "form"} {
		resp, text := request(t, d, "GET", "/v1/events?"+query, "")
		if resp.StatusCode != http.StatusBadRequest || !strings.Contains(text, named) {
			t.Errorf("%s: %d %s", query, resp.StatusCode, text)
		}
	}
}

// TestSinceIsAPositionADurationOrATime.
func TestSinceIsAPositionADurationOrATime(t *testing.T) {
	now := time.Date(2026, 1, 2, 15, 4, 5, 0, time.UTC)
	for text, want := range map[string]model.Since{
		"": {}, "17": {Position: 17}, "10m": {At: now.Add(-10 * time.Minute)}, "2026-01-02T15:00:00Z": {At: now.Add(-4*time.Minute - 5*time.Second)},
	} {
		if got, err := ParseSince(text, now); err != nil || got != want {
			t.Errorf("%q: %+v, %v", text, got, err)
		}
	}
	for _, text := range []string{"-5m", "yesterday", "-1"} {
		if _, err := ParseSince(text, now); !errors.Is(err, admin.ErrBadRequest) {
			t.Errorf("%q: %v", text, err)
		}
	}
}

// TestAReaderThatReadsNothingIsToldNothing more than its connection takes, and then is cut off.
func TestAReaderThatReadsNothingIsToldNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := &desk{occurred: make([]model.Occurrence, 10_000)}
		server := newHTTPServer(newHandler(t.Context(), d, gate{}))
		pipes := &pipes{conns: make(chan net.Conn), closed: make(chan struct{})}
		go func() { _ = server.Serve(pipes) }()
		conn, err := pipes.dial(t.Context(), "", "")
		if err != nil {
			t.Fatal(err)
		}
		if _, err := io.WriteString(conn, "GET /v1/events HTTP/1.1\r\nHost: localhost\r\n\r\n"); err != nil {
			t.Fatal(err)
		}
		synctest.Wait()
		if d.told.Load() > 1000 {
			t.Errorf("%d were read from the member, and none by the reader", d.told.Load())
		}
		time.Sleep(2 * adminwire.StreamStall)
		_, err = io.Copy(io.Discard, conn)
		synctest.Wait()
		if err != nil || d.told.Load() > 1000 {
			t.Errorf("after the time for one piece: %v, %d were read", err, d.told.Load())
		}
		_ = conn.Close()
		if err := server.Close(); err != nil {
			t.Error(err)
		}
	})
}
