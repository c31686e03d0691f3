package process_test

import (
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

type (
	deposit struct {
		Cents int64
		Notes map[string][]string
		Extra any
	}
	receipt       struct{ Number int }
	reason        string
	page[T any]   struct{ Items []T }
	subscription  struct{ ReplyTo *actor.PID }
	neverDeclared struct{}
)

func init() {
	process.RegisterTypes(deposit{}, &receipt{}, reason(""), page[receipt]{}, subscription{})
}

// An echoServer answers with what it gets, and passes a cast on.
type echoServer struct {
	genserver.Defaults
	casts chan any
}

func (echoServer) HandleCall(_ *genserver.Context, _ genserver.From, req any) genserver.Return {
	return genserver.Reply(req)
}

func (s echoServer) HandleCast(_ *genserver.Context, msg any) genserver.Return {
	s.casts <- msg
	return genserver.NoReply()
}

func TestDeclaredTypesCrossMembersAsWhatTheyWere(t *testing.T) {
	runFar(t, func(t *testing.T, _ *world, a, b *actor.ActorSystem) {
		casts := make(chan any, 1)
		server := b.Root.Spawn(genserver.Props(func() genserver.Server { return echoServer{casts: casts} }))
		to := actor.NewPID("b:1", server.GetId())
		for _, msg := range []any{
			deposit{Cents: 1 << 60, Notes: map[string][]string{"ä": {"<b>"}}, Extra: "text"},
			&deposit{Cents: 5},
			receipt{1},
			&receipt{2}, (*receipt)(nil),
			reason("late"),
			page[receipt]{Items: []receipt{{3}}},
			"text", 7,
			[]byte{0, 255},
		} {
			called, callErr := process.Call[any](t.Context(), a, to, msg)
			asked, askErr := a.Root.RequestFuture(to, msg, time.Second).Result()
			genserver.Cast(a.Root, to, msg)
			for way, got := range map[string]any{"call": called, "future": asked, "cast": <-casts} {
				if !reflect.DeepEqual(got, msg) {
					t.Errorf("%s of %#v: %#v; %v", way, msg, got, errors.Join(callErr, askErr))
				}
			}
		}
		for msg, want := range map[any]string{neverDeclared{}: "process.RegisterTypes", &deposit{Extra: 1}: "would come back as a float64", "\xff": "string"} {
			if _, err := process.Call[any](t.Context(), a, to, msg); !errors.Is(err, process.ErrUnsupported) || !strings.Contains(err.Error(), want) {
				t.Errorf("%#v: %v", msg, err)
			}
		}
	})
}

func TestAPIDInADeclaredTypeLeadsBack(t *testing.T) {
	runFar(t, func(t *testing.T, _ *world, a, b *actor.ActorSystem) {
		topic := b.Root.Spawn(actor.PropsFromFunc(func(c actor.Context) {
			if msg, is := c.Message().(subscription); is {
				c.Send(msg.ReplyTo, receipt{9})
			}
		}))
		var got any
		subscriber := a.Root.Spawn(actor.PropsFromFunc(func(c actor.Context) { got = c.Message() }))
		a.Root.Send(subscriber, "the PID now has its process")
		a.Root.Send(actor.NewPID("b:1", topic.GetId()), subscription{subscriber})
		if actorstest.Sleep(time.Second); got != (receipt{9}) {
			t.Errorf("got %#v", got)
		}
	})
}

func TestATypeThatWouldArriveChangedIsRefusedWhereItIsDeclared(t *testing.T) {
	type (
		hidden   struct{ cents int }
		nested   struct{ All []hidden }
		channel  struct{ Done chan struct{} }
		callback struct{ Steps map[string]func() }
		failure  struct{ Err error }
		cached   struct {
			Done  chan struct{} `json:"-"`
			Since time.Time
		}
	)
	for _, c := range []struct {
		example any
		want    string
	}{
		{hidden{cents: 1}, "hidden.cents"},
		{&nested{}, "hidden.cents"},
		{channel{}, "channel.Done"},
		{callback{}, "callback.Steps"},
		{failure{}, "failure.Err"},
		{nil, "argument 1 is nil"},
		{cached{}, "<nil>"},
		{text("protobuf"), "<nil>"},
	} {
		func() {
			defer func() {
				if got := fmt.Sprint(recover()); !strings.Contains(got, c.want) {
					t.Errorf("%T: %s", c.example, got)
				}
			}()
			process.RegisterTypes(c.example)
		}()
	}
}
