package gendactest

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/process"
)

// The second release of a program adds a field to its record.
type (
	firstRecord  struct{ Visits int }
	secondRecord struct {
		Visits int
		Sales  map[string]bool
	}
)

var errOldRelease = errors.New("this release does not sell")

func (r *firstRecord) handle(any) (bool, error) {
	r.Visits++
	return false, errOldRelease
}

func (r *secondRecord) handle(req any) (bool, error) {
	if question, is := req.(*wrapperspb.BytesValue); is {
		return r.Sales[string(question.GetValue())], nil
	}
	if r.Sales == nil {
		r.Sales = map[string]bool{}
	}
	r.Sales[req.(*wrapperspb.StringValue).GetValue()] = true
	return true, nil
}

type salesRecord interface{ handle(req any) (bool, error) }

// A rewriter decodes and encodes its record by itself, and so drops the fields that it does not know.
type rewriter struct {
	app.Defaults
	newRecord func() salesRecord
}

func (rewriter) Start(*app.Context, app.Start) error { return nil }

func (a rewriter) Receive(ctx *app.Context, msg any) {
	call, is := msg.(*process.Request)
	if !is {
		return
	}
	record := a.newRecord()
	stored, _ := ctx.Dict().Find("till")
	_ = json.Unmarshal(stored.Value, record) // there is none at first
	answer, refusal := record.handle(call.Body)
	data, _ := json.Marshal(record)
	_, err := ctx.Dict().CompareAndStore(ctx, "till", stored.Rev, data)
	process.Respond(call.From, wrapperspb.Bool(answer), errors.Join(refusal, err))
}

func TestAnUpgradeFindsOldCodeThatDropsNewFields(t *testing.T) {
	old := func() app.App { return rewriter{newRecord: func() salesRecord { return &firstRecord{} }} }
	next := func() app.App { return rewriter{newRecord: func() salesRecord { return &secondRecord{} }} }
	for first, want := range map[string]string{"old": "lost", "next": ""} {
		apps := tills(map[string]func() app.App{"old": old, "next": next}[first])
		c, s := defaults([]Option{Seeds(1), Within(12 * time.Second), Every(6 * time.Second), sales(), Upgrade(tills(next))}), parse(t, pair)
		scripts, err := c.scripts(s, apps)
		if err != nil {
			t.Fatal(err)
		}
		out, found := play(t, c, s, apps, scripts[0]), ""
		if len(out.problems) > 0 {
			found = out.problems[0].kind
		}
		if found != want || out.tally.struck[downgrade] != 3 {
			t.Errorf("from the %s release: %v, wanted %q; %v", first, out.problems, want, out.tally)
		}
	}
	// A script that leaves members behind is read by the new release all the same.
	Run(t, parse(t, pair), tills(old), Replay("seed 1\n1s upgrade m3 for 200ms"), Within(2*time.Second), Upgrade(tills(next)),
		Invariant("all are upgraded", func(c *Cluster) error {
			if c.Rest && slices.ContainsFunc(c.Members(), func(m *Member) bool { return !m.Upgraded() }) {
				return errOldRelease
			}
			return nil
		}))
}

// A keeper is the same program as an entity.
type keeper struct {
	genserver.Defaults
	record salesRecord
}

func (k *keeper) Init(ctx *genserver.Context) error { return entity.From(ctx).Keep(k.record) }

func (k *keeper) HandleCall(_ *genserver.Context, _ genserver.From, req any) genserver.Return {
	answer, err := k.record.handle(req)
	if err != nil {
		return genserver.ReplyError(err)
	}
	return genserver.Reply(wrapperspb.Bool(answer))
}

func TestEntitiesKeepNewFieldsThroughARollback(t *testing.T) {
	release := func(newRecord func() salesRecord) app.Registry {
		return tills(entity.OfProps("", genserver.Props(func() genserver.Server { return &keeper{record: newRecord()} }), entity.Config{}).App())
	}
	soldThenRefused := 0
	var sold bool
	Run(t, parse(t, pair), release(func() salesRecord { return &firstRecord{} }), Seeds(1), Within(15*time.Second),
		Upgrade(release(func() salesRecord { return &secondRecord{} })),
		Before(func() { sold = false }),
		Writes(func(ctx context.Context, m *Member, key string) error {
			_, err := entity.Call[any](ctx, entity.In("till", m.Active), "shop", wrapperspb.String(key))
			m.run.kept.mu.Lock()
			defer m.run.kept.mu.Unlock()
			if sold = sold || err == nil; sold && err != nil && strings.Contains(err.Error(), errOldRelease.Error()) {
				soldThenRefused++
			}
			return err
		}, func(ctx context.Context, m *Member, key string) (bool, error) {
			there, err := entity.Call[*wrapperspb.BoolValue](ctx, entity.In("till", m.Active), "shop", wrapperspb.Bytes([]byte(key)))
			return there.GetValue(), err
		}))
	if soldThenRefused == 0 {
		t.Error("the old release has never written the record of the new one")
	}
}
