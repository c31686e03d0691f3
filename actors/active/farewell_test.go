package active_test

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/internal/departure"
	"github.com/gendac/gendac/actors/plumbing/doors"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

// A stallingLink holds frames back during a span of time, and loses those that it still has when one of its members ends.
type stallingLink struct {
	link
	from, until time.Time
	hasEnded    *atomic.Bool
}

func (l stallingLink) deliver(to *process.Port, from string) {
	for frame := range l.link {
		if time.Sleep(10 * time.Millisecond); time.Now().After(l.from) {
			time.Sleep(time.Until(l.until))
		}
		if !l.hasEnded.Load() {
			to.Arrived(from, frame)
		}
	}
}

// takesAll is an instance that handles each message by ignoring it.
var takesAll = actor.PropsFromFunc(func(ctx actor.Context) {
	if msg, is := ctx.Message().(*doors.Message); is {
		msg.Take()
	}
})

// The router's member learns of the successor only 20 s after the active's member has begun to stop.
func TestARouterThatLagsBehindAStopLosesNothing(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		isNew, hasRestarted bool
		sendsAt             time.Duration    // from the start of the stop, as all times here
		out, back           [2]time.Duration // when the link stalls
		endsBy              time.Duration
	}{
		"it sends after the end":       {sendsAt: 3000 * ms, endsBy: 1100 * ms},
		"the instance has restarted":   {hasRestarted: true, sendsAt: 3000 * ms, endsBy: 1100 * ms},
		"its message is slow":          {out: [2]time.Duration{0, 3000 * ms}, endsBy: 4100 * ms},
		"the way back is slow":         {back: [2]time.Duration{15 * ms, 3000 * ms}, endsBy: 4100 * ms},
		"its answer never comes":       {sendsAt: 3000 * ms, out: [2]time.Duration{0, 10000 * ms}, endsBy: 6000 * ms},
		"it knocks at the last moment": {isNew: true, endsBy: 25 * ms},
	} {
		t.Run(name, func(t *testing.T) {
			actorstest.Run(t, func(t *testing.T, here *actor.ActorSystem) {
				there, stop, hasEnded := actorstest.System(), time.Now().Add(2*time.Second), &atomic.Bool{}
				here.ProcessRegistry.Address, there.ProcessRegistry.Address = "here:1", "there:1"
				out := stallingLink{make(link, 256), stop.Add(c.out[0]), stop.Add(c.out[1]), hasEnded}
				back := stallingLink{make(link, 256), stop.Add(c.back[0]), stop.Add(c.back[1]), hasEnded}
				defer close(out.link)
				defer close(back.link)
				defer doors.RemoveClosed(there)
				go out.deliver(process.Connect(there, back), "here:1")
				go back.deliver(process.Connect(here, out), "there:1")
				view, routers, leaving := &cluster{system: here, next: make(chan struct{})}, &active.Routers{}, &departure.Departure{}
				defer routers.Close()
				role := leavingRole{context.WithValue(t.Context(), departure.Key{}, leaving)}
				instance := there.Root.Spawn(takesAll)
				shut := doors.Open(there, "till/app", 1, role, instance)
				view.choose(&activation{epoch: 1})
				router := active.New(here, "till/app", firstThere{view}, routers).Router()
				if !c.isNew {
					here.Root.Send(router, wrapperspb.Int64(0))
				}
				if actorstest.Sleep(time.Until(stop)); c.hasRestarted {
					shut()
					shut = doors.Open(there, "till/app", 1, role, instance)
				}
				leaving.BeginDrain()
				shut()

				time.AfterFunc(c.sendsAt, func() {
					here.Root.Send(router, wrapperspb.Int64(1))
					here.Root.Send(router, wrapperspb.Int64(2))
				})
				if new(active.Routers).Linger(t.Context(), there); c.isNew {
					actorstest.Sleep(c.endsBy)
				}
				hasEnded.Store(true)

				if took := time.Since(stop); took > c.endsBy {
					t.Errorf("the member has stayed for %v", took)
				}
				actorstest.Sleep(time.Until(stop.Add(20 * time.Second)))
				var got []int64
				view.receive(2, func(sent any) { got = append(got, sent.(*wrapperspb.Int64Value).GetValue()) })
				if actorstest.Sleep(10 * time.Second); !slices.Equal(got, []int64{1, 2}) {
					t.Errorf("arrived: %v", got)
				}
			})
		})
	}
}
