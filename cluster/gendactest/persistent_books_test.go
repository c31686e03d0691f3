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
	"github.com/asynkron/protoactor-go/persistence" //nolint:depguard // package persistence is used only to guard the journals of users' actors
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/supervisor"
)

// books is the provider of a pair whose persistent actor is restarted while it is busy, so that its supervisor abandons it. It judges that no
// write replaces another.
type books struct {
	persistence.ProviderState
	calls   atomic.Int64
	problem atomic.Pointer[error]

	mu     sync.Mutex
	events int
}

func (b *books) GetState() persistence.ProviderState { return b }

func (b *books) GetSnapshotInterval() int { return 1000 }

func (b *books) Restart() {}

// GetSnapshot leaves no event to replay.
func (b *books) GetSnapshot(string) (any, int, bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return struct{}{}, b.events, true
}

func (b *books) GetEvents(string, int, int, func(any)) {}

func (b *books) PersistEvent(name string, index int, _ proto.Message) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if name != "web/book" || index != b.events {
		b.problem.Store(new(fmt.Errorf("%s has written event %d of a journal that has %d", name, index, b.events)))
	}
	b.events++
}

// A persistentBook writes after each call, and in its stop.
type persistentBook struct{ persistence.Mixin }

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
	book := actor.PropsFromProducer(func() actor.Actor { return &persistentBook{} }, actor.WithReceiverMiddleware(persistence.Using(b)))
	apps := services()
	apps["web"] = app.Props("web", supervisor.Props(supervisor.Spec{Strategy: supervisor.OneForAll, MaxRestarts: 100, Children: []supervisor.Child{
		{ID: "book", Props: book, Shutdown: 100 * time.Millisecond},
		{ID: "front", Props: app.TakesCalls(actor.PropsFromFunc(passToBook))},
	}}))
	playSeed(t, seed, c, parse(t, treeSite), apps)
}

// latestBooks has the PID of each book, by that of its supervisor.
var latestBooks sync.Map

// passToBook crashes behind a call that keeps the book busy.
func passToBook(ctx actor.Context) {
	switch msg := ctx.Message().(type) {
	case *actor.Stopping:
		app.HandOver(ctx, fmt.Append(nil, "epoch ", app.StartOf(ctx).Epoch))
	case *durationpb.Duration:
		book, _ := latestBooks.Load(ctx.Parent())
		ctx.Forward(book.(*actor.PID))
		if msg.AsDuration() > 0 {
			time.Sleep(time.Millisecond)
			ctx.Stop(ctx.Self())
		}
	}
}

func (b *persistentBook) Receive(ctx actor.Context) {
	write := func(after time.Duration) {
		time.Sleep(after)
		if own, is := acting.Load(app.From(ctx)); !is || !own.(*stay).member.dead.Load() { // only in the simulation does a killed process run on
			b.PersistReceive(durationpb.New(after))
		}
	}
	switch msg := ctx.Message().(type) {
	case *actor.Started:
		latestBooks.Store(ctx.Parent(), ctx.Self())
	case *actor.Stopped:
		write(50 * time.Millisecond)
	case *durationpb.Duration:
		ctx.Respond(msg)
		write(msg.AsDuration())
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

// outlastsAHang wants answers while a book hangs.
func (b *books) outlastsAHang(c *Cluster) error {
	time.Sleep(time.Second)
	if err := keepBookBusy(context.Background(), c.Members()[0], 3*time.Second); err != nil {
		return err
	}
	time.Sleep(time.Second)
	soon, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	during := keepBookBusy(soon, c.Members()[0], 0)
	time.Sleep(3 * time.Second)
	return errors.Join(during, b.audit(c))
}

// slowBooks is a provider whose second write takes twelve seconds.
type slowBooks struct{ *books }

func (b slowBooks) GetState() persistence.ProviderState { return b }

func (b slowBooks) PersistEvent(_ string, index int, event proto.Message) {
	if b.calls.Add(1) == 2 {
		time.Sleep(12 * time.Second)
	}
	b.books.PersistEvent("web/book", index, event)
}

// The entity is abandoned in its write before the copies change.
func TestAKeyMovesToAnotherUnitOnlyAfterItsWriteInFlight(t *testing.T) {
	s := parse(t, "cluster: c\nmembers: {m1: {}, m2: {}, m3: {}}\napplications: {book: {}}\ngroups: [{name: books, copies: 2, exclusive: true, run: [book]}]")
	b := &books{}
	props := actor.PropsFromProducer(func() actor.Actor { return &persistentBook{} }, actor.WithReceiverMiddleware(persistence.Using(slowBooks{b})))
	key := "a/"
	for entity.Unit("books", key, 3) != "books/3" {
		key += "a"
	}
	var hasBegun atomic.Bool
	Run(t, s, app.Registry{"book": entity.OfProps("", props, entity.Config{Timeout: time.Second}).App()}, Replay("seed 1\n"), Within(25*time.Second),
		Load(100*time.Millisecond, func(_ context.Context, m *Member) {
			if m.Name() != "m1" || hasBegun.Swap(true) {
				return
			}
			for step := range 10 {
				ctx, cancel := context.WithTimeout(context.Background(), time.Second)
				_, _ = entity.Call[any](ctx, entity.In("books", m.Active), key, durationpb.New(0))
				cancel()
				if time.Sleep(time.Second); step == 2 {
					_ = setCopies(context.Background(), m, 3)
				}
			}
		}))
	if err := b.audit(nil); err != nil || b.calls.Load() < 3 {
		t.Errorf("after %d writes: %v", b.calls.Load(), err)
	}
}
