package page

import (
	"context"
	"fmt"
	"html/template"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/gdict"
)

const (
	// maxLive bounds the open pages. Each takes one of the streams of the API, and half of those stay for other callers.
	maxLive = 16
	// pulse is how often a stream looks who leads, and shows the browser that it is alive. Without a leader no record changes.
	pulse = 2 * time.Second
	// gather is how long a stream waits after a change for those that follow from it.
	gather = 100 * time.Millisecond
	// After a load that took d, a stream waits for spare times d, at most for a pulse. So a busy cluster keeps most of its CPU.
	spare = 10
	// While no record changes it waits for idleSpare times d at least, unless it follows a log.
	idleSpare = 300
)

// stream sends the view as server-sent events, each time that it has changed. It ends when the API refuses something; the browser then
// connects again.
func (v *visit) stream(ctx context.Context, w http.ResponseWriter) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	w.Header().Set("Content-Type", "text/event-stream")
	s := &screen{visit: v, w: w}
	changed := v.watch(ctx) // before the first load, so that no change is between the two
	tick := time.NewTicker(pulse)
	defer tick.Stop()
	for err := s.update(ctx); err == nil; {
		select {
		case _, open := <-changed:
			if !open {
				return
			}
			select {
			case <-time.After(max(gather, time.Until(s.notBefore))):
			case <-ctx.Done():
				return
			}
			select {
			case <-changed: // the load has this change, too
			default:
			}
			err = s.follow(ctx)
		case <-tick.C:
			err = s.check(ctx)
		}
	}
}

// watch tells that something has changed which the view may show. It closes the channel when the watch ends, at the latest with ctx.
func (v *visit) watch(ctx context.Context) <-chan struct{} {
	dict, prefix := v.Client.Dict(), admin.ReservedKeys
	if v.View == "dictionary" {
		dict, prefix = v.dictionary()
	}
	changed := make(chan struct{}, 1)
	rev, err := dict.List(ctx, gdict.Range{Prefix: prefix, Limit: 1}, gdict.Local, true, func(gdict.Entry) error { return nil })
	if err != nil {
		close(changed)
		return changed
	}
	go func() {
		defer close(changed)
		_ = dict.Watch(ctx, prefix, &rev, false, func(e gdict.Event) error { // whatever ends it, the browser begins anew
			if !e.Synced && len(changed) == 0 {
				changed <- struct{}{}
			}
			return nil
		})
	}()
	return changed
}

// A screen is what one browser shows.
type screen struct {
	*visit
	w         http.ResponseWriter
	shown     template.HTML
	notBefore time.Time // of the next load after a change
	due       time.Time // of the next load without one
}

// check updates the view if the leader or the voters have changed, or if the view is old.
func (s *screen) check(ctx context.Context) error {
	g, err := s.Client.RaftGroup(ctx, clusterGroup)
	switch {
	case err != nil:
		return err
	case g.Leader != s.Group.Leader || len(g.Problems) != len(s.Group.Problems) || !slices.EqualFunc(g.Members, s.Group.Members, sameVote):
		return s.follow(ctx)
	case time.Until(s.due) < pulse/2:
		return s.update(ctx)
	default:
		return s.alive()
	}
}

func sameVote(a, b admin.RaftMember) bool { return a.Name == b.Name && a.Voter == b.Voter }

// follow updates the view after a change, and once more soon: journals and elections settle without changing a record.
func (s *screen) follow(ctx context.Context) error {
	err := s.update(ctx)
	s.due = time.Now().Add(pulse)
	return err
}

// update loads the view, and sends it unless the browser has it.
func (s *screen) update(ctx context.Context) error {
	began := time.Now()
	s.load(ctx)
	text, err := s.Part("live")
	if err != nil {
		return err
	}
	took, again := time.Since(began), views[s.View].again
	if again > pulse && s.Err == nil {
		again = max(again, idleSpare*took)
	}
	s.notBefore, s.due = time.Now().Add(min(pulse, spare*took)), began.Add(again)
	if text != s.shown {
		s.shown = text
		lines := strings.NewReplacer("\r", "&#13;", "\n", "\ndata: ") // both end a line of an event
		fmt.Fprintf(s.w, "data: %s\n\n", lines.Replace(string(text)))
	}
	return s.alive()
}

// alive sends the member's clock, by which the browser says how long ago things were.
func (s *screen) alive() error {
	if _, err := fmt.Fprintf(s.w, "event: pulse\ndata: %d\n\n", time.Now().UnixMilli()); err != nil {
		return err
	}
	return http.NewResponseController(s.w).Flush()
}
