package entity

import (
	"cmp"
	"fmt"
	"runtime"
	"strings"
	"sync"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/internal/storeconn"
	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/behaviours/process"
)

// A Config bounds the entities of a group. A field that is zero has its default.
type Config struct {
	Idle     time.Duration // an entity without a call, cast or durable message for so long is passivated, even if it has timers; default 2 minutes
	Max      int           // entities of one unit: a further one passivates the least recently used; default 100,000
	Queue    int           // messages that may wait for one entity; default 1,024
	Timeout  time.Duration // an entity that takes longer for a message is replaced; default 30 seconds
	Remember time.Duration // the reply to CallOnce is kept for so long at least, not counting outages: see CallOnce; default 5 minutes
	Store    Store         // keeps state, replies and durable messages; default the cluster's dictionary
	Movable  bool          // a group that has run stays in the dictionary or in Store until a Move; a new one begins in Store

	Attempts   int // a durable message that its receiver has failed to handle so often is parked; default 25, which take about 15 minutes
	Deliveries int // keys that handle durable messages at once on one member; default 1,024

	Exposed *Exposure // the requests that callers over HTTP may make, from Expose; default none

	// Batch lets an entity handle its waiting messages before the earlier ones are stored, and stores them in one commit. Replies and
	// durable messages still wait for that commit. But a callback may see state that is never stored, and runs again if the store refuses
	// an earlier turn, also for Call and Cast. So leave it off if callbacks have outside effects that are not idempotent.
	Batch bool
}

func (c Config) filled() Config {
	if c.Idle < 0 || c.Max < 0 || c.Queue < 0 || c.Timeout < 0 || c.Remember < 0 || c.Attempts < 0 || c.Deliveries < 0 {
		c.Store = nil // it may show a password
		panic(fmt.Sprintf("entity: Config%+v: no field may be negative; leave it zero for its default", c))
	}
	return Config{
		Idle: cmp.Or(c.Idle, 2*time.Minute), Max: cmp.Or(c.Max, 100_000), Queue: cmp.Or(c.Queue, 1024),
		Timeout: cmp.Or(c.Timeout, 30*time.Second), Remember: cmp.Or(c.Remember, 5*time.Minute), Store: c.Store, Movable: c.Movable,
		Attempts: cmp.Or(c.Attempts, 25), Deliveries: cmp.Or(c.Deliveries, 1024), Exposed: c.Exposed, Batch: c.Batch,
	}
}

// App makes an application whose active instance spawns one actor of props for each key. It has to be the only application of its group.
// The name of the group is part of the stored keys: under another name the entities begin without state.
//
//	app.Registry{"account": entity.App(genserver.Props(newAccount), entity.Config{})}
//
// A genserver or genstatem gets calls and casts as such. A plain actor gets both as they were sent, and answers a call with ctx.Respond,
// also after ReenterAfter or Forward; an error that it answers is the error of the call. From gives the actor its key. A panic ends that
// actor alone. A dispatcher of props is not used.
//
// App panics if props is nil, or a field of c is negative.
func App(props *actor.Props, c Config) func() app.App {
	if props == nil {
		panic("entity: App(nil, ...): give the Props of one entity")
	}
	a := &application{props: props, config: c.filled(), release: callingPackage()}
	return func() app.App { return &host{application: a} }
}

// callingPackage returns the import path of the package that has called its caller.
func callingPackage() string {
	var pcs [1]uintptr
	runtime.Callers(3, pcs[:])
	frame, _ := runtime.CallersFrames(pcs[:]).Next()
	name, _, _ := strings.Cut(frame.Function, "[")
	folders := strings.LastIndexByte(name, '/') + 1
	last, _, _ := strings.Cut(name[folders:], ".")
	return name[:folders] + last
}

// An application is what all instances of one App share.
type application struct {
	props   *actor.Props
	config  Config
	release string             // the import path of the package that has called App
	handled map[string]*goType // by name, the messages of a Kind's handlers
	tooNew  sync.Once          // logs ErrTooNew
	givenUp sync.Map           // a departure for each activeOn whose unit was given up for want of its store
}

// activeOn names an instance on one member.
type activeOn struct {
	system   *actor.ActorSystem
	instance string
}

// A departure keeps a unit from being restarted in place.
type departure struct {
	at  time.Time
	why error
}

// A host is one instance of an application. A standby runs nothing.
type host struct {
	*application
	unit *unit // nil unless it is active
}

// Start implements app.App.
func (h *host) Start(ctx *app.Context, s app.Start) (err error) {
	if s.Role != app.Active {
		return nil
	}
	left, _ := h.givenUp.LoadAndDelete(activeOn{ctx.System(), ctx.Instance()})
	if left, has := left.(departure); has && s.Kind == app.Restart && time.Since(left.at) < restartWithin {
		return fmt.Errorf("%w: %w", left.why, app.ErrCannotStart)
	}
	h.unit, err = startUnit(ctx, s, h.application)
	return err
}

// restartWithin is how soon after a failure the restart of an instance follows.
const restartWithin = 20 * time.Second

// Stop implements app.App.
func (h *host) Stop(*app.Context) ([]byte, error) {
	if u := h.unit; u != nil {
		h.unit = nil
		u.stop()
	}
	return nil, nil
}

// Receive implements app.App. Most calls do not come this way: see unit.HandleEncoded.
func (h *host) Receive(_ *app.Context, msg any) {
	switch msg := msg.(type) {
	case *process.Request:
		h.called(msg)
	case *wire.Nudge:
		due := timing.FromMicros(uint64(max(0, msg.GetDue())))
		if h.unit != nil && len(msg.GetKey()) <= maxKey && delivery.IsNear(due) {
			h.unit.wakeWhenDue(string(msg.GetKey()), due, msg.GetRev())
		}
	}
}

func (h *host) called(call *process.Request) {
	if inspect, is := call.Body.(*wire.Inspect); is && h.unit != nil {
		h.unit.inspect(call.From, string(inspect.GetKey()))
		return
	}
	if survey, is := call.Body.(*wire.Survey); is && h.unit != nil {
		h.unit.survey(call.From, survey)
		return
	}
	switch req, is := call.Body.(*wire.Request); {
	case !is:
		process.Respond(call.From, nil, fmt.Errorf("%w: call of %T to a unit of entities: use entity.Call", process.ErrUnsupported, call.Body))
	case h.unit == nil:
		respond(call.From, away(storeconn.ErrNotActive).reply())
	default:
		h.unit.take(call.From, &wire.LeanRequest[[]byte]{
			Key: req.GetKey(), Type: []byte(req.GetType()), ID: req.GetId(), Body: req.GetBody(), Trace: req.GetTrace(),
			Cast: req.GetCast(), Within: req.GetWithin(), Age: req.GetAge(), Tag: req.GetTag(),
		})
	}
}

// storeWithin bounds one request to the store.
func storeWithin(c Config) time.Duration { return min(c.Timeout, process.DefaultTimeout) }
