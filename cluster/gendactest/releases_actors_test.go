package gendactest

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/gdict"
)

// A keepingServer keeps an S, and declares no type.
type keepingServer[S any] struct {
	genserver.Defaults
	state      S
	migrations []entity.Migration
}

func (s *keepingServer[S]) Init(ctx *genserver.Context) error {
	return entity.From(ctx).KeepVersion(&s.state, s.migrations...)
}

func (s *keepingServer[S]) HandleCall(ctx *genserver.Context, _ genserver.From, req any) genserver.Return {
	if _, is := req.(reading); is {
		return genserver.NoReply() // it stores no readings, so it acknowledges none
	}
	if m, is := any(&s.state).(*meter); is {
		m.Wh++
	}
	if self := entity.From(ctx); req == (keptCall{Nudges: true}) {
		self.Send(self.Address(), keptCall{})
	}
	return genserver.Reply([2]int64{})
}

func (*keepingServer[S]) HandleCast(*genserver.Context, any) genserver.Return {
	return genserver.NoReply()
}

type keptCall struct {
	entity.Returns[[2]int64]
	Nudges bool // the server sends itself a durable keptCall
}

func init() { entity.Register[keptCall]("keptCall") }

func serversOf[S any](y *yard, accept ...string) *entity.Kind {
	k := entity.OfProps("meters", genserver.Props(func() genserver.Server { return &keepingServer[S]{} }), entity.Config{Store: y.store})
	k.Accept = accept
	return k
}

// serversFrom returns servers that migrate their state from an Old.
func serversFrom[Old any](y *yard) *entity.Kind {
	migrations := []entity.Migration{entity.Migrate(func(old *Old) (*string, error) { return new(fmt.Sprint(*old)), nil })}
	props := genserver.Props(func() genserver.Server { return &keepingServer[string]{migrations: migrations} })
	return entity.OfProps("meters", props, entity.Config{Store: y.store})
}

func TestTheTypesOfAnActorAreComparedWhenItUsesThem(t *testing.T) {
	long.Test(t)
	inYard(t, 1, byForce, release{isQuiet: true}, func(y *yard) {
		callUnder := func(k *entity.Kind) error {
			y.force(false)
			y.next["meters"] = k.App()
			y.force(true)
			_, err := entity.Ask(context.Background(), y.meters(), "kept", keptCall{Nudges: true})
			y.pass(callTime)
			return err
		}
		y.want(callUnder(serversOf[meter](y)) == nil, "the first release fails")
		type gauge struct{ Energy, Later int64 }
		y.want(callUnder(serversOf[gauge](y)) != nil, "a renamed field of a renamed type is lost")
		y.wantAlarm("type-changed: .*state gendactest.gauge.Wh dropped")
		y.want(callUnder(serversFrom[gauge](y)) != nil, "a migration from the renamed type loses the field")
		y.want(callUnder(serversFrom[struct{ Later int64 }](y)) == nil, "a migration cannot drop a field")
		type meter struct{ WattHours, Later int64 }
		y.want(callUnder(serversFrom[meter](y)) != nil, "a migration loses a renamed field")
		const consent = "state gendactest.meter.Wh dropped"
		err := callUnder(serversOf[meter](y))
		y.want(strings.Contains(fmt.Sprint(err), consent), "with a renamed field: %v", err)
		y.wantAlarm("type-changed: .*" + consent)
		y.want(callUnder(serversOf[meter](y, consent)) == nil, "the consent is ignored")

		y.want(y.store.Purge(context.Background(), storage.Owner{}, "/types") == nil, "the store's copy would correct the planted record")
		dict := y.member("front").Dict()
		for e := range dict.View().Scan(gdict.Range{}) { // as if a former release had had another type
			if former := strings.Replace(string(e.Value), `".Nudges":"bool"`, `".Nudges":"string"`, 1); former != string(e.Value) {
				_, _ = dict.Store(context.Background(), e.Key, []byte(former))
			}
		}
		y.want(callUnder(serversOf[meter](y)) != nil, "a retyped message is sent")
		const retyped = "keptCall.Nudges bool"
		y.wantAlarm("type-changed: .*" + retyped)
		y.want(callUnder(serversOf[meter](y, retyped)) == nil, "a call is refused")
		y.pass(time.Minute)
		y.force(false)
	})
}

func TestANamedTypeWithoutFieldsIsComparedToo(t *testing.T) {
	long.Test(t)
	type token []byte
	releases := []func(*yard, ...string) *entity.Kind{serversOf[token]}
	{
		type token string // it would decode the stored bytes as their Base64
		releases = append(releases, serversOf[token])
	}
	inYard(t, 1, byForce, release{isQuiet: true}, func(y *yard) {
		for i, kind := range releases {
			y.next["meters"] = kind(y).App()
			y.force(true)
			_, err := entity.Ask(context.Background(), y.meters(), "kept", keptCall{})
			y.want(strings.Contains(fmt.Sprint(err), "was bytes and is string") == (i == 1), "release %d: %v", i, err)
			y.pass(callTime)
			y.force(false)
		}
	})
}

func TestAMessageWhoseCallEndsProcessesIsParked(t *testing.T) {
	long.Test(t)
	for _, hasID := range []bool{false, true} {
		var ended atomic.Int32
		kind := func(y *yard) *entity.Kind {
			k := entity.Of("meters", entity.OnCall(func(self *entity.Entity, _ *meter, r reading) (none [2]int64, _ error) {
				if r.Wh < 0 {
					ended.Add(1)
					return none, endProcess(y, self)
				}
				self.Send(self.Address(), laterReading{})
				return none, nil
			}), entity.OnMessage(func(self *entity.Entity, _ *meter, _ laterReading) error {
				if d, _ := self.Delivery(); hasID {
					_, _ = entity.AskOnce(self.Context(), self.Group("meters"), "poison", d.ID, reading{Wh: -1})
				} else {
					_, _ = entity.Ask(self.Context(), self.Group("meters"), "poison", reading{Wh: -1})
				}
				return entity.ErrTryAgain
			}))
			k.Config.Store = y.store
			return k
		}
		added := []string{"applications: {", "applications: {senders: {}, ", "groups:", "groups:\n  - {name: senders, types: [server], run: [senders]}"}
		inYard(t, 1, byForce, release{kind: kind, isQuiet: true, edit: added}, func(y *yard) {
			y.next["senders"] = kind(y).App()
			y.force(true)
			y.machines["front"].upgraded = true
			y.finishFile(true)
			y.pass(2 * callTime)
			_, err := entity.Ask(context.Background(), entity.In("senders", y.member("front").Active), "ann", reading{})
			y.pass(2 * time.Minute)
			y.want(err == nil && ended.Load() <= 4, "%d processes have ended: %v", ended.Load(), err)
			y.wantAlarm("message-parked: .*members keep dying")
			y.force(false)
			y.finishFile(false)
		})
	}
}
