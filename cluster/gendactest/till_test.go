package gendactest

import (
	"context"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/cluster/spec"
)

func parse(t testing.TB, text string) *spec.Spec {
	t.Helper()
	s, err := spec.Parse([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

const pair = `
cluster: shop
members: {m1: {}, m2: {}, m3: {}}
applications: {till: {}}
groups:
  - {name: till, members: [m1, m2], pair: {active: [till]}}
`

// A till keeps its sales in the dictionary, and prints while it is active.
type till struct{ app.Defaults }

func (a *till) Start(ctx *app.Context, s app.Start) error {
	if s.Role == app.Active {
		ctx.Go(func() error {
			for ctx.Err() == nil {
				if ctx.Active() {
					Act(ctx)
				}
				time.Sleep(20 * time.Millisecond)
			}
			return nil
		})
	}
	return nil
}

func (a *till) Receive(ctx *app.Context, msg any) {
	call, is := msg.(*process.Request)
	if !is {
		return
	}
	switch body := call.Body.(type) {
	case *wrapperspb.StringValue: // a sale
		go func() {
			within, cancel := context.WithTimeout(context.Background(), 2*time.Second)
			defer cancel()
			_, err := ctx.Dict().Store(within, "sale/"+body.Value, nil)
			process.Respond(call.From, wrapperspb.Bool(true), err)
		}()
	case *wrapperspb.BytesValue: // whether it is known
		_, there := ctx.Dict().Find("sale/" + string(body.Value))
		process.Respond(call.From, wrapperspb.Bool(there), nil)
	}
}

// sales has clients sell, and ask for what they have sold.
func sales() Option {
	return Writes(
		func(ctx context.Context, m *Member, key string) error {
			till, err := m.Active("till")
			if err != nil {
				return err
			}
			_, err = active.Call[*wrapperspb.BoolValue](ctx, till, wrapperspb.String(key))
			return err
		},
		func(ctx context.Context, m *Member, key string) (bool, error) {
			till, err := m.Active("till")
			if err != nil {
				return false, err
			}
			there, err := active.Call[*wrapperspb.BoolValue](ctx, till, wrapperspb.Bytes([]byte(key)))
			return there.GetValue(), err
		},
	)
}

func tills(newTill func() app.App) app.Registry { return app.Registry{"till": newTill} }

func TestARightApplicationPasses(t *testing.T) {
	long.Test(t)
	Run(t, parse(t, pair), tills(func() app.App { return &till{} }), Seeds(6), sales())
}

func newTill() app.App { return &till{} }
