package gendactest

import (
	"cmp"
	"context"
	"errors"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/process"
)

var errClosed = errors.New("the till is closed")

// A closingTill refuses sales for some time after a failover.
type closingTill struct {
	till
	closesFor time.Duration
	opensAt   time.Time
}

func (c *closingTill) Start(_ *app.Context, s app.Start) error {
	if s.Kind == app.Failover {
		c.opensAt = time.Now().Add(c.closesFor)
	}
	return nil
}

func (c *closingTill) Receive(ctx *app.Context, msg any) {
	if call, is := msg.(*process.Request); is && time.Now().Before(c.opensAt) {
		if _, isSale := call.Body.(*wrapperspb.StringValue); isSale {
			process.Respond(call.From, nil, errClosed)
			return
		}
	}
	c.till.Receive(ctx, msg)
}

// A startsBy is an application with a function for its Start.
type startsBy struct {
	app.Defaults
	start func(*app.Context) error
}

func (s startsBy) Start(ctx *app.Context, _ app.Start) error { return s.start(ctx) }

func TestADeadServicePassesNoCheck(t *testing.T) {
	closes := func(d time.Duration) func() app.App { return func() app.App { return &closingTill{closesFor: d} } }
	starts := func(f func(*app.Context) error) func() app.App { return func() app.App { return startsBy{start: f} } }
	completes := starts(func(ctx *app.Context) error {
		time.AfterFunc(100*time.Millisecond, ctx.End)
		return nil
	})
	refused := Writes(func(context.Context, *Member, string) error { return errClosed }, nil)
	site := strings.Replace(shopOf(tillGroup, reportGroup), "till: {}, report: {}", "till: {restart: transient}, report: {restart: transient}", 1)
	for name, c := range map[string]struct {
		till, report func() app.App
		options      []Option
		want         string // a pattern of the problem; empty: there is none
	}{
		"dead since its failover":       {closes(time.Hour), newTill, []Option{sales()}, `[1-9] of \d\d were acknowledged.*the till is closed`},
		"dead beside a completed job":   {closes(time.Hour), completes, []Option{sales()}, "the till is closed"},
		"no write has ever succeeded":   {newTill, newTill, []Option{refused}, " 0 of "},
		"the first of two Writes fails": {newTill, newTill, []Option{refused, sales()}, "the till is closed"},
		"it never starts, and no calls": {starts(func(*app.Context) error { return errClosed }), newTill, nil, "after the start"},
		"it warms up slowly":            {closes(8 * time.Second), newTill, []Option{sales()}, ""},
		"it has completed on purpose":   {completes, newTill, []Option{sales()}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			s := script{1, []fault{{at: time.Second, what: "kill", on: []string{"m2"}, last: 5 * time.Second}}}
			settings := defaults(append(c.options, Within(time.Second), Patience(10*time.Second)))
			out, got := play(t, settings, parse(t, site), app.Registry{"till": c.till, "report": c.report}, s), ""
			if len(out.problems) > 0 {
				got = out.problems[0].text
			}
			if (got == "") != (c.want == "") || !regexp.MustCompile(c.want).MatchString(got) {
				t.Errorf("found %q, want %q:\n%s", got, c.want, out.timeline())
			}
		})
	}
}

func TestAShopMaySellOut(t *testing.T) {
	for name, c := range map[string]struct {
		stock     int64
		closesFor time.Duration
		isMute    bool
		err       error
		fails     bool
	}{
		"before the fault":           {stock: 2},
		"after the time without one": {stock: 50},
		"it is dead, with stock":     {stock: 1000, closesFor: time.Hour, fails: true},
		"it stops answering":         {stock: 2, isMute: true, fails: true},
		"its futures time out":       {stock: 2, err: actor.ErrTimeout, fails: true},
		"it has never had any":       {fails: true},
	} {
		var sold atomic.Int64
		limited := func(settings *settings) {
			sales()(settings)
			sell := settings.writes[0].write
			settings.writes[0].write = func(ctx context.Context, m *Member, key string) error {
				if sold.Add(1) > c.stock {
					if c.isMute {
						<-ctx.Done()
					}
					return cmp.Or(c.err, errors.New("sold out"))
				}
				return sell(ctx, m, key)
			}
		}
		s := script{1, []fault{{at: time.Second, what: "kill", on: []string{"m2"}, last: 15 * time.Second}}}
		settings := defaults([]Option{limited, Before(func() { sold.Store(0) }), Within(time.Second), Patience(10 * time.Second)})
		apps := app.Registry{"till": func() app.App { return &closingTill{closesFor: c.closesFor} }, "report": newTill}
		if f := search(t, settings, parse(t, shopOf(tillGroup, reportGroup)), apps, s); (f != nil) != c.fails {
			t.Errorf("%s: %v", name, f)
		}
	}
}

func TestARunCountsWhatItsChecksHaveSeen(t *testing.T) {
	var seen string
	passes(t, pair, "", sales(), Load(time.Minute, func(context.Context, *Member) {}), atRest(func(c *Cluster) error {
		seen = c.run.seen.String()
		return nil
	}))
	if !regexp.MustCompile(`\d\d of \d\d writes acknowledged, 0 calls of Load, [1-9]\d+ calls of Act`).MatchString(seen) {
		t.Error(seen)
	}
}
