package gendactest

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/process"
)

// forwarders judges two pairs. One charges each call, and forwards it to the other's router or to a child that has ended.
type forwarders struct {
	lastID, answered atomic.Int64
	// fates has "db ID" and "web ID" for each call that these have handled. A caller that hears "not done" enters "db ID" too.
	fates   sync.Map
	problem atomic.Pointer[error]
}

// playForwarders plays one seed in sixteen.
func playForwarders(t *testing.T, seed uint64, total tally) {
	if *onlySite != "forwarders" && (*onlySite != "" || seed%16 != 3) {
		return
	}
	f := &forwarders{}
	c := defaults([]Option{
		Operations(), Within(12 * time.Second), Every(1500 * time.Millisecond),
		Before(func() { *f = forwarders{} }), Load(200*time.Millisecond, f.call), Invariant("once", f.audit),
	})
	c.total = total
	apps := services()
	for _, name := range []string{"db", "web"} {
		apps[name] = app.Props(name, actor.PropsFromFunc(func(ctx actor.Context) { f.receive(name, ctx) }))
	}
	playSeed(t, seed, c, parse(t, treeSite), apps)
}

func (f *forwarders) note(name string, id int64, fate string) {
	if former, isKnown := f.fates.Swap(fmt.Sprint(name, " ", id), fate); isKnown {
		f.problem.Store(new(fmt.Errorf("at %s, call %d was %s and then %s", name, id, former, fate)))
	}
}

func (f *forwarders) receive(name string, ctx actor.Context) {
	switch msg := ctx.Message().(type) {
	case *actor.Stopping:
		app.HandOver(ctx, fmt.Append(nil, "epoch ", app.StartOf(ctx).Epoch))
	case *wrapperspb.Int64Value:
		f.note(name, msg.GetValue(), "handled")
		switch web, err := app.From(ctx).Group("web"); {
		case name == "web" || err != nil:
			ctx.Respond(msg)
		case msg.GetValue()%16 == 0:
			ctx.Forward(ctx.ActorSystem().NewLocalPID("db/child"))
		default:
			ctx.Forward(web.Router())
		}
	}
}

func (f *forwarders) call(ctx context.Context, m *Member) {
	target, err := m.Active("db")
	if err != nil {
		return
	}
	id := f.lastID.Add(1)
	switch _, err := active.Call[any](ctx, target, wrapperspb.Int64(id)); {
	case err == nil:
		f.answered.Add(1)
	case errors.Is(err, active.ErrNobody), errors.Is(err, process.ErrNoProc):
		f.note("db", id, "reported as not done")
	}
}

func (f *forwarders) audit(c *Cluster) error {
	if problem := f.problem.Load(); problem != nil {
		return *problem
	}
	if c.Rest && f.answered.Load() == 0 {
		return errors.New("no call was answered")
	}
	return nil
}
