package entity_test

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"go.opentelemetry.io/otel/codes"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"
	"go.opentelemetry.io/otel/trace"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/actors/entity/storetest"
	"github.com/gendac/gendac/actors/plumbing/entityhost"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

// A tardy takes 200 ms to start and 30 ms for a message. The message "pass" sends a durable one, which fails at first.
type tardy struct {
	genserver.Defaults
	count int
}

func (d *tardy) Init(ctx *genserver.Context) error {
	time.Sleep(200 * time.Millisecond)
	return entity.From(ctx).Keep(&d.count)
}

func (d *tardy) HandleCall(ctx *genserver.Context, _ genserver.From, req any) genserver.Return {
	time.Sleep(30 * time.Millisecond)
	d.count++
	if req.(*wrapperspb.StringValue).GetValue() == "pass" {
		entity.From(ctx).Send(entity.Address{Group: "notes", Key: "bob"}, wrapperspb.String("passed"))
	}
	return genserver.Reply(wrapperspb.String(""))
}

func (d *tardy) HandleCast(ctx *genserver.Context, _ any) genserver.Return {
	if delivery, _ := entity.From(ctx).Delivery(); delivery.Attempt == 1 {
		return genserver.ReplyError(errRefused)
	}
	return genserver.NoReply()
}

// A tardyStore takes 4 ms for a commit.
type tardyStore struct{ entity.Store }

func (s tardyStore) Commit(ctx context.Context, o storage.Owner, c storage.Change) (uint64, error) {
	time.Sleep(4 * time.Millisecond)
	return s.Store.Commit(ctx, o, c)
}

// observed is a site of tardy entities with an observer.
type observed struct {
	*site
	tracer trace.Tracer
	spans  *tracetest.SpanRecorder
	lock   sync.Mutex
	sums   map[entityhost.Stage]time.Duration
}

func runObserved(t *testing.T, f func(*testing.T, *observed)) {
	props := genserver.Props(func() genserver.Server { return &tardy{} })
	runProps(t, props, entity.Config{Store: tardyStore{storetest.NewMemory()}}, func(t *testing.T, s *site) {
		o := &observed{site: s, spans: tracetest.NewSpanRecorder(), sums: map[entityhost.Stage]time.Duration{}}
		o.tracer = sdktrace.NewTracerProvider(sdktrace.WithSpanProcessor(o.spans)).Tracer("test")
		actorstest.Sleep(time.Second) // the unit claims its keys
		defer entityhost.Observe(s.system, entityhost.Observer{Tracer: o.tracer, Staged: func(_ string, stage entityhost.Stage, took time.Duration) {
			o.lock.Lock()
			defer o.lock.Unlock()
			o.sums[stage] += took
		}})()
		f(t, o)
	})
}

func (o *observed) took(want string) {
	o.t.Helper()
	actorstest.Sleep(0)
	o.lock.Lock()
	defer o.lock.Unlock()
	maps.DeleteFunc(o.sums, func(_ entityhost.Stage, d time.Duration) bool { return d == 0 })
	if got := fmt.Sprint(o.sums); got != "map["+want+"]" {
		o.t.Errorf("the stages took %s, want %s", got, want)
	}
	clear(o.sums)
}

func TestStagesTellWhereTheTimeGoes(t *testing.T) {
	runObserved(t, func(t *testing.T, o *observed) {
		o.says("ann", "", "add", "")
		o.took("handler:30ms start:200ms store:4ms")

		var both sync.WaitGroup
		for range 2 {
			both.Go(func() { o.says("ann", "", "add", "") })
		}
		both.Wait()
		o.took("handler:60ms queue:34ms store:8ms")

		epoch := o.epoch
		o.activate(0)
		time.AfterFunc(time.Second, func() { o.activate(epoch) })
		began := time.Now()
		o.says("ann", "", "add", "")
		o.took(fmt.Sprintf("handler:30ms routing:%v store:4ms", time.Since(began)-34*time.Millisecond))
		if spans := o.spans.Ended(); len(spans) > 0 {
			t.Errorf("calls without a trace have %d spans", len(spans))
		}
	})
}

func TestADurableMessageContinuesTheTraceOfItsSender(t *testing.T) {
	runObserved(t, func(t *testing.T, o *observed) {
		ctx, root := o.tracer.Start(actorstest.Context(t), "shop")
		if _, err := entity.Call[any](ctx, o.Group, "ann", wrapperspb.String("pass")); err != nil {
			t.Fatal(err)
		}
		actorstest.Sleep(5 * time.Second)
		paths := map[trace.SpanID]string{root.SpanContext().SpanID(): "shop"}
		var got []string
		for _, s := range o.spans.Started() {
			path := paths[s.Parent().SpanID()] + "/" + strings.TrimSuffix(s.Name(), " notes")
			if s.Status().Code == codes.Error {
				path += "!"
			}
			if s.Parent().IsValid() && !s.EndTime().IsZero() && s.SpanContext().TraceID() == root.SpanContext().TraceID() {
				paths[s.SpanContext().SpanID()] = path
				got = append(got, strings.TrimPrefix(path, "shop/call/")+" "+s.EndTime().Sub(s.StartTime()).String())
			}
		}
		for _, want := range []string{
			"shop/call 234ms", "routing 0s", "handle 234ms", "handle/queue 0s", "handle/start 200ms", "handle/handler 30ms", "handle/store 4ms",
			"handle/deliver! 200ms", "handle/deliver!/start 200ms", "handle/deliver/store 4ms",
		} {
			if !slices.Contains(got, want) {
				t.Errorf("no span %q among\n%s", want, strings.Join(got, "\n"))
			}
		}
	})
}

func TestActivityNamesTheHotKeyAndItsQueue(t *testing.T) {
	run(t, entity.Config{}, func(t *testing.T, s *site) {
		for i := range 500 {
			s.says(fmt.Sprint("cold", i), "", "add", "")
		}
		for range 100 {
			s.says("quick", "", "add", "")
		}
		for range 40 {
			if err := s.Cast(actorstest.Context(t), "hot", wrapperspb.String("slow")); err != nil {
				t.Fatal(err)
			}
		}
		actorstest.Sleep(2500 * time.Millisecond)
		a := entity.Activities(s.system)[0]
		if len(a.Busiest) != entity.MaxHotKeys || a.Busiest[0].Key != "quick" || a.Busiest[1].Key != "hot" || a.Busiest[1].Queued != 37 {
			t.Errorf("the busiest keys are %+v", a.Busiest)
		}
		if share := a.Busiest[0].Rate / a.Rate; share < 99.0/640 || share > 101.0/640 {
			t.Errorf("the group has %v messages a second, and the busiest key %v", a.Rate, a.Busiest[0].Rate)
		}
		if len(a.Longest) != 1 || a.Longest[0] != a.Busiest[1] || a.Longest[0].Waited != 2500*time.Millisecond || a.Longest[0].Unit != "notes" {
			t.Errorf("the longest queues are %+v", a.Longest)
		}
		actorstest.Sleep(time.Minute)
		if a := entity.Activities(s.system)[0]; a.Rate != 0 || len(a.Busiest)+len(a.Longest) > 0 {
			t.Errorf("an idle group has %+v", a)
		}
	})
}
