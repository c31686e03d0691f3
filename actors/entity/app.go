package entity

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/behaviours/process"
)

// A Config bounds the entities of a group. A field that is zero has its default.
type Config struct {
	Idle     time.Duration // an entity that has had no call or cast for so long is passivated; default 2 minutes
	Max      int           // entities of one unit: a further one passivates the least recently used; default 100,000
	Queue    int           // messages that may wait for one entity; default 1,024
	Timeout  time.Duration // an entity that takes longer for a message is stopped; default 30 seconds
	Remember time.Duration // the reply to CallOnce is kept for so long at least, and usually up to twice as long; default 5 minutes
}

func (c Config) filled() Config {
	if c.Idle < 0 || c.Max < 0 || c.Queue < 0 || c.Timeout < 0 || c.Remember < 0 {
		panic(fmt.Sprintf("entity: Config%+v: no field may be negative; leave it zero for its default", c))
	}
	return Config{
		Idle: cmp.Or(c.Idle, 2*time.Minute), Max: cmp.Or(c.Max, 100_000), Queue: cmp.Or(c.Queue, 1024),
		Timeout: cmp.Or(c.Timeout, 30*time.Second), Remember: cmp.Or(c.Remember, 5*time.Minute),
	}
}

// App makes an application whose active instance spawns one actor of props for each key. It has to be the only application of its group.
// The name of the group is part of the stored keys: under another name the entities begin without state.
//
//	app.Registry{"account": entity.App(genserver.Props(newAccount), entity.Config{})}
//
// A genserver or genstatem gets calls and casts as such. A plain actor gets both as they were sent, and answers a call with ctx.Respond
// before it returns; an error that it answers is the error of the call. From gives the actor its key. A panic ends that actor alone.
//
// App panics if props is nil, or a field of c is negative.
func App(props *actor.Props, c Config) func() app.App {
	if props == nil {
		panic("entity: App(nil, ...): give the Props of one entity")
	}
	c = c.filled()
	return func() app.App { return &host{props: props, config: c} }
}

// A host is one instance of such an application. A standby runs nothing.
type host struct {
	props  *actor.Props
	config Config
	unit   *unit // nil unless it is active
}

// Start implements app.App.
func (h *host) Start(ctx *app.Context, s app.Start) (err error) {
	if s.Role == app.Active {
		h.unit, err = startUnit(ctx, h.props, h.config)
	}
	return err
}

// Stop implements app.App.
func (h *host) Stop(*app.Context) ([]byte, error) {
	u := h.unit
	if h.unit = nil; u == nil {
		return nil, nil
	}
	return nil, u.stop()
}

var errNotActive = errors.New("entity: the unit is not active there")

// Receive implements app.App.
func (h *host) Receive(_ *app.Context, msg any) {
	call, is := msg.(*process.Request)
	if !is {
		return
	}
	switch req, is := call.Body.(*wire.Request); {
	case !is:
		process.Respond(call.From, nil, fmt.Errorf("%w: call of %T to a unit of entities: use entity.Call", process.ErrUnsupported, call.Body))
	case h.unit == nil:
		process.Respond(call.From, away(errNotActive), nil)
	default:
		if reply := h.unit.admit(&job{Request: req, from: call.From, came: time.Now()}); reply != nil {
			process.Respond(call.From, reply, nil)
		}
	}
}
