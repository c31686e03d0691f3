package main

import (
	"bytes"
	"context"
	"fmt"
	"iter"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
	"github.com/gendac/gendac/cluster/model"
)

// desk is a member that takes wishes, and does what the transcript says with them.
type desk struct {
	window
	purse  purse
	wishes []model.Wish // mu guards them: the member may still answer a command that was interrupted when the next one asks
	events []model.Event
	state  model.WishState // that the next wish ends in; open: it does not
	reason string
	err    error

	known     uint64 // the open wish of which the command knows how far it has come
	interrupt func() // ends the command, as its user can
}

func (d *desk) Controls() admin.Controls   { return d }
func (d *desk) Tokens() adminserver.Tokens { return &d.purse }

func (d *desk) OkToStop(context.Context, string) ([]admin.Loss, error) { return nil, nil }
func (d *desk) Ready(context.Context) error                            { return nil }

func (d *desk) Ask(_ context.Context, w model.Wish) (model.Wish, error) {
	if d.err != nil {
		return w, d.err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	w.ID, w.At = uint64(len(d.wishes))+1, time.Now()
	d.wishes = append(d.wishes, w)
	return w, nil
}

func (d *desk) Await(ctx context.Context, id uint64) (model.Wish, error) {
	d.mu.Lock()
	d.wishes[id-1].State, d.wishes[id-1].Reason = d.state, d.reason
	w, again := d.wishes[id-1], d.known == id
	d.known = id
	d.mu.Unlock()
	if d.state == model.Open && again { // it asks again, so it has the first answer
		d.interrupt()
		<-ctx.Done()
		return w, ctx.Err()
	}
	return w, nil
}

func (d *desk) Withdraw(_ context.Context, id uint64, _ string) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if id == 0 || id > uint64(len(d.wishes)) {
		return fmt.Errorf("%w: %d", admin.ErrUnknownWish, id)
	}
	d.wishes[id-1].State = model.Withdrawn
	return d.err
}

func (d *desk) Why(_ context.Context, unit model.Unit) (model.Explanation, error) {
	if unit.Group != "billing" {
		return model.Explanation{}, fmt.Errorf("%w: %q", admin.ErrUnknownGroup, unit)
	}
	return model.Explanation{
		Unit: unit, Active: "a1", Why: "first start", Awaits: "b1 to stand by", Member: "w1", AsOf: d.events[0].At,
		Others: []model.Elsewhere{
			{Member: "b1", Code: model.HasFailed, Why: "it failed there: no disk", Until: d.events[0].At},
			{Member: "c1", Code: model.IsBlocked, Why: "ann blocks it: upgrade", Wish: 7},
		},
	}, d.err
}

func (d *desk) Wishes(context.Context) ([]model.Wish, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Clone(d.wishes), d.err
}

func (d *desk) History(context.Context) ([]model.Event, error) { return d.events, d.err }

// Events tells of each event, and of a reader that was too slow.
func (d *desk) Events(_ context.Context, since model.Since) iter.Seq2[model.Occurrence, error] {
	return func(yield func(model.Occurrence, error) bool) {
		for _, e := range d.events {
			o := model.Occurrence{
				Position: 10 * e.ID, At: e.At, Kind: model.UnitsMoved, Units: e.Units, Count: e.Count, Member: e.From.Name, What: e.Kind.String() + " from " + e.From.Name,
				Why: e.Cause, Outage: e.Longest.Milliseconds(), Median: e.Median.Milliseconds(),
			}
			if o.Position > since.Position && o.Concerns(since.Unit) && !yield(o, nil) {
				return
			}
		}
		at := d.events[1].At
		for _, o := range []model.Occurrence{
			{Position: 30, At: at, Kind: model.Missed, Count: 12, What: "the reader was too slow"},
			{Position: 31, At: at, Kind: model.MemberChanged, Member: "b1", What: "suspect"},
			{Position: 32, At: at, Kind: model.UnitChanged, Member: "a1", Units: []model.Unit{{Group: "pair"}}, What: "is to be active on a1: failover(b1)", Why: "b1 is silent"},
			{Position: 33, At: at, Kind: model.Wished, Wish: 7, What: "block b1: asked by ann", Why: "upgrade"},
		} {
			if o.Concerns(since.Unit) && !yield(o, nil) {
				return
			}
		}
		if since.Follow {
			yield(model.Occurrence{}, admin.ErrStopping)
		}
	}
}

// TestTranscripts runs the command lines of testdata against a member that takes wishes.
//
//	gendac ARGS...               run the program, and show its exit status if it is not 0, and what it printed
//	member state=... reason=...  how the next wish ends. While it is open the user waits for one answer, and interrupts the command
//	member error=no-leader       what the member answers from now on
func TestTranscripts(t *testing.T) {
	t.Setenv("TZ", "UTC")
	datadriven.Walk(t, "testdata/wishes", func(t *testing.T, path string) {
		at := time.Date(2026, 1, 2, 3, 4, 5, 0, time.Local)
		d := &desk{state: model.Done, events: []model.Event{
			{
				ID: 1, At: at, From: model.Member{Name: "a1", Incarnation: 3}, Kind: app.Failover, Cause: "a1 is dead", Count: 1,
				Units: []model.Unit{{Group: "billing", Copy: "3"}}, Median: 7 * time.Millisecond, Longest: 7 * time.Millisecond,
			},
			{
				ID: 2, At: at.Add(time.Hour), From: model.Member{Name: "b1", Incarnation: 1}, Kind: app.Takeover, Cause: "ann wants b1 empty", Count: 5,
				Units: []model.Unit{{Group: "pair"}, {Group: "stock"}, {Group: "till"}, {Group: "sales"}}, Median: 3 * time.Millisecond, Longest: 4210 * time.Microsecond,
			},
		}}
		d.status = shop
		d.moves = map[string]*admin.UnitMove{"stock": {At: demoTime, Kind: "takeover", Outage: 3}}
		addr := serve(t, d)
		t.Setenv("GENDAC_ADMIN", addr)
		datadriven.RunTest(t, path, func(t *testing.T, td *datadriven.TestData) string {
			if td.Cmd == "member" {
				return d.behave(t, td)
			}
			var out bytes.Buffer
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			d.interrupt = cancel
			status := run(ctx, strings.Fields(td.Input), strings.NewReader(""), &out, &out)
			text := strings.NewReplacer(addr, "ADDR", whoAsks(), "ann@host").Replace(out.String())
			wishes, _ := d.Wishes(t.Context())
			for _, w := range wishes {
				text = strings.ReplaceAll(text, clock(w.At), "2026-01-02 03:04:05")
			}
			calls, _ := d.Calls(t.Context())
			for _, c := range calls {
				text = strings.ReplaceAll(text, clock(c.At), "2026-01-02 03:04:05")
			}
			tokens, _ := d.purse.List()
			for _, t := range tokens {
				text = strings.ReplaceAll(text, clock(t.Until), "2026-02-01 03:04:05")
			}
			text = newSecret.ReplaceAllString(text, "$1.SECRET")
			if status != exitOK {
				text += fmt.Sprintf("exit status %d\n", status)
			}
			return text
		})
	})
	if _, err := os.Stat("testdata/wishes"); err != nil {
		t.Fatal(err)
	}
}

func (d *desk) behave(t *testing.T, td *datadriven.TestData) string {
	d.reason, d.err = "", nil
	for _, arg := range td.CmdArgs {
		switch value := arg.Vals[0]; arg.Key {
		case "state":
			if err := d.state.UnmarshalText([]byte(value)); err != nil {
				td.Fatalf(t, "%v", err)
			}
		case "reason":
			d.reason = strings.ReplaceAll(value, "-", " ")
		case "error":
			d.err = map[string]error{"no-leader": fmt.Errorf("%w: nothing was ordered", admin.ErrNoLeader)}[value]
		}
	}
	return ""
}
