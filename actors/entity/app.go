package entity

import (
	"fmt"
	"runtime"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity/internal/storeconn"
	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/behaviours/process"
)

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
	if left, has := left.(surrender); has && s.Kind == app.Restart && time.Since(left.at) < restartWithin {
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
		if h.unit != nil && len(msg.GetKey()) <= maxKey && h.unit.isNear(due) {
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
		}, false)
	}
}
