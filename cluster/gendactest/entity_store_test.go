package gendactest

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/actors/entity/storetest"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/cluster/model"
)

// A storeRoute is the way of one member to a store.
type storeRoute struct {
	entity.Store
	isCut atomic.Bool
}

func (r *storeRoute) pass(ctx context.Context) error {
	if r.isCut.Load() {
		<-ctx.Done()
	}
	return ctx.Err()
}

func (r *storeRoute) Open(ctx context.Context, owner storage.Owner) (string, error) {
	if err := r.pass(ctx); err != nil {
		return "", err
	}
	return r.Store.Open(ctx, owner)
}

func (r *storeRoute) Due(ctx context.Context, q storage.DueQuery) ([]storage.Wake, error) {
	if err := r.pass(ctx); err != nil {
		return nil, err
	}
	return r.Store.Due(ctx, q)
}

// byMember is another application on each member.
type byMember struct {
	app.App
	all map[string]func() app.App
}

func (b *byMember) Start(ctx *app.Context, s app.Start) error {
	b.App = b.all[ctx.Member()]()
	return b.App.Start(ctx, s)
}

func clerks(store entity.Store) func() app.App {
	return entity.OfProps("", genserver.Props(func() genserver.Server { return &officeClerk{mended: &atomic.Bool{}} }), entity.Config{Store: store}).App()
}

func (o office) places() (all string) {
	for i := range 6 {
		target, _ := o.Active(fmt.Sprint("clerks/", i+1))
		all += fmt.Sprint(target.Activation(), " ")
	}
	return all
}

func TestUnitsLeaveAMemberThatAloneHasLostTheStore(t *testing.T) {
	long.Test(t)
	const site = `{cluster: office, members: {m1: {}, m2: {}, m3: {}}, applications: {clerk: {}}, groups: [{name: clerks, copies: 6, run: [clerk]}]}`
	db, routes, all := storetest.NewMemory(), map[string]*storeRoute{}, map[string]func() app.App{}
	for _, name := range []string{"m1", "m2", "m3"} {
		routes[name] = &storeRoute{Store: db}
		all[name] = clerks(routes[name])
	}
	var done atomic.Bool
	apps := app.Registry{"clerk": func() app.App { return &byMember{all: all} }}
	Run(t, parse(t, site), apps, Replay("seed 1"), Within(3*time.Minute), oneClient(func(m *Member) {
		o := office{Member: m, t: t}
		countAll := func(want int64) {
			for i := range 30 {
				o.counts("clerks", fmt.Sprint(i), "add", want, time.Second)
			}
		}
		countAll(1)
		before := o.places()
		db.Stall()
		time.Sleep(time.Minute)
		if text := o.alarm(model.AlarmStoreFailing); !strings.Contains(text, "deadline exceeded") {
			t.Errorf("the alarm is %q", text)
		}
		db.Heal()
		time.Sleep(10 * time.Second)
		if countAll(2); o.places() != before || !strings.Contains(before, "m2") {
			t.Errorf("no member had the store, and the units have moved from %s to %s", before, o.places())
		}
		routes["m2"].isCut.Store(true)
		time.Sleep(45 * time.Second)
		if countAll(3); strings.Contains(o.places(), "m2") {
			t.Errorf("the units are at %s", o.places())
		}
		routes["m2"].isCut.Store(false)
		done.Store(true)
	}))
	if !done.Load() {
		t.Error("the client has not finished")
	}
}

func TestAMessageToAGroupWithoutEntitiesRaisesAnAlarm(t *testing.T) {
	const site = `{cluster: office, members: {m1: {}}, applications: {clerk: {}, web: {}}, groups: [{name: clerks, run: [clerk]}, {name: others, run: [web]}]}`
	var done atomic.Bool
	apps := app.Registry{"clerk": clerks(nil), "web": func() app.App { return service{} }}
	Run(t, parse(t, site), apps, Replay("seed 1"), Within(time.Minute), oneClient(func(m *Member) {
		o := office{Member: m, t: t}
		o.counts("clerks", "ann", "send bob", 1, time.Second)
		time.Sleep(31 * time.Second)
		if text := o.alarm(model.AlarmMessageStranded); !strings.HasPrefix(text, "others: ") || !strings.Contains(text, `"bob"`) {
			t.Errorf("the alarm is %q", text)
		}
		done.Store(true)
	}))
	if !done.Load() {
		t.Error("the client has not finished")
	}
}

// The first release of a program has these types. The second is in the external test package, whose import path is another.
type (
	firstPayment struct {
		entity.Returns[firstReceipt]
		Cents int64
	}
	firstReceipt struct{ Total int64 }
	firstPurse   struct {
		genserver.Defaults
		total int64
	}
)

func init() {
	entity.Register[firstPayment]("release.payment")
	entity.Register[firstReceipt]("release.receipt")
}

func (p *firstPurse) Init(ctx *genserver.Context) error { return entity.From(ctx).Keep(&p.total) }

func (p *firstPurse) HandleCall(_ *genserver.Context, _ genserver.From, req any) genserver.Return {
	p.total += req.(firstPayment).Cents
	return req.(firstPayment).Reply(firstReceipt{p.total})
}

// FirstRelease returns the applications and the client of the first release.
func FirstRelease() (app.Registry, func(context.Context, *entity.Group, string) (int64, error)) {
	apps := app.Registry{"purse": entity.OfProps("", genserver.Props(func() genserver.Server { return &firstPurse{} }), entity.Config{}).App()}
	return apps, func(ctx context.Context, g *entity.Group, id string) (int64, error) {
		receipt, err := entity.AskOnce(ctx, g, id, id, firstPayment{Cents: 5})
		return receipt.Total, err
	}
}
