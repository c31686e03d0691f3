package gendactest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/supervisor"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

// books judges a pair whose persistent actor is restarted while it is busy, so that its supervisor abandons it.
type books struct {
	calls   atomic.Int64
	open    sync.Map // the *app.Context of each activation whose book has not ended
	problem atomic.Pointer[error]
}

// A persistentBook looks like an actor that embeds the Mixin of Proto.Actor's persistence.
type persistentBook struct{ *books }

func (persistentBook) PersistReceive(proto.Message) {}
func (persistentBook) Recovering() bool             { return false }

// playBooks plays one seed in sixteen.
func playBooks(t *testing.T, seed uint64, total tally) {
	if *onlySite != "books" && (*onlySite != "" || seed%16 != 11) {
		return
	}
	b := &books{}
	c := defaults([]Option{
		Operations(), Within(12 * time.Second), Every(1500 * time.Millisecond),
		Before(func() { *b = books{} }), Load(500*time.Millisecond, b.call), Invariant("one book", b.audit), atRest(b.outlastsAHang),
	})
	c.total = total
	using := func(next actor.ReceiverFunc) actor.ReceiverFunc { return next } // in the place of persistence.Using
	book := actor.PropsFromProducer(func() actor.Actor { return persistentBook{b} }, actor.WithReceiverMiddleware(using))
	apps := services()
	apps["web"] = app.Props("web", supervisor.Props(supervisor.Spec{Strategy: supervisor.OneForAll, MaxRestarts: 100, Children: []supervisor.Child{
		{ID: "book", Props: book, Shutdown: 100 * time.Millisecond},
		{ID: "front", Props: app.TakesCalls(actor.PropsFromFunc(passToBook))},
	}}))
	playSeed(t, seed, c, parse(t, treeSite), apps)
}

// passToBook crashes behind a call that keeps the book busy.
func passToBook(ctx actor.Context) {
	switch msg := ctx.Message().(type) {
	case *actor.Stopping:
		app.HandOver(ctx, fmt.Append(nil, "epoch ", app.StartOf(ctx).Epoch))
	case *durationpb.Duration:
		ctx.Forward(ctx.ActorSystem().NewLocalPID("web/book"))
		if msg.AsDuration() > 0 {
			time.Sleep(time.Millisecond)
			ctx.Stop(ctx.Self())
		}
	}
}

func (b persistentBook) Receive(ctx actor.Context) {
	switch msg := ctx.Message().(type) {
	case *actor.Started:
		if _, isSecond := b.open.Swap(app.From(ctx), true); isSecond || ctx.Self().GetId() != "web/book" {
			b.problem.Store(new(fmt.Errorf("a book has started as %s; beside its predecessor: %v", ctx.Self().GetId(), isSecond)))
		}
	case *actor.Stopped:
		time.Sleep(50 * time.Millisecond) // a last write
		b.open.Delete(app.From(ctx))
	case *durationpb.Duration:
		ctx.Respond(msg)
		time.Sleep(msg.AsDuration())
	}
}

func keepBookBusy(ctx context.Context, m *Member, busy time.Duration) error {
	target, err := m.Active("web")
	if err == nil {
		_, err = active.Call[any](ctx, target, durationpb.New(busy))
	}
	return err
}

func (b *books) call(ctx context.Context, m *Member) {
	var busy time.Duration
	if b.calls.Add(1)%3 == 0 {
		busy = 400 * time.Millisecond
	}
	_ = keepBookBusy(ctx, m, busy)
}

func (b *books) audit(*Cluster) error {
	if problem := b.problem.Load(); problem != nil {
		return *problem
	}
	return nil
}

// outlastsAHang wants an alarm while the book is down for long, and answers afterwards.
func (b *books) outlastsAHang(c *Cluster) error {
	stands := func() bool {
		return slices.ContainsFunc(c.Members(), func(m *Member) bool {
			return slices.ContainsFunc(m.core.Findings(), func(a admin.Alarm) bool { return a.Name == model.AlarmActorDown })
		})
	}
	time.Sleep(time.Second)
	if err := keepBookBusy(context.Background(), c.Members()[0], 30*time.Second); err != nil {
		return err
	}
	time.Sleep(27 * time.Second)
	soon, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	if keepBookBusy(soon, c.Members()[0], 0) != nil && !stands() { // a takeover may have given the unit another book
		return errors.New("the book is down without an alarm")
	}
	if time.Sleep(4 * time.Second); stands() {
		return errors.New("the alarm has outlasted the hang")
	}
	return errors.Join(keepBookBusy(context.Background(), c.Members()[0], 0), b.audit(c))
}
