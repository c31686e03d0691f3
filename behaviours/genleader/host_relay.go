package genleader

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/genleader/internal/farerror"
	"github.com/gendac/gendac/behaviours/genleader/internal/ledger"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
	"github.com/gendac/gendac/behaviours/process"
)

// relayName is that of the actor which answers other hosts. It must not change.
const relayName = "gendac-leaders"

// callsOnly is a machine whose only effects are the calls that it gets. Other messages go to receive.
func callsOnly(serve func(process.Request), receive func(actor.Context)) process.Machine[struct{}, process.Request, process.Request] {
	return process.Machine[struct{}, process.Request, process.Request]{
		Lift: func(ctx actor.Context) (process.Request, bool) {
			if call, is := ctx.Message().(*process.Request); is {
				return *call, true
			}
			receive(ctx)
			return process.Request{}, false
		},
		Step: func(s struct{}, call process.Request) (struct{}, []process.Request) {
			return s, []process.Request{call}
		},
		Perform: func(_ actor.Context, call process.Request) { serve(call) },
	}
}

func (h *Host) relayProps() *actor.Props {
	return process.Props(func(actor.Context) process.Machine[struct{}, process.Request, process.Request] {
		return callsOnly(h.answer, func(actor.Context) {})
	})
}

func (h *Host) answer(call process.Request) {
	switch request := call.Body.(type) {
	case *wire.Survey:
		process.Respond(call.From, h.ownReplicas(), nil)
	case *wire.Relay:
		go func() { process.Respond(call.From, serveRelay(h.cfg.Find(string(request.GetGroup())), request), nil) }()
	default:
		process.Respond(call.From, nil, process.ErrUnsupported)
	}
}

// serveRelay does what another member asks of a group, if this member leads it. A call is bound to the term, so only this leader's
// behaviour sees it, and learns who has called.
func serveRelay(g *Group, r *wire.Relay) *wire.Relayed {
	if g == nil || g.Stuck() != nil {
		return &wire.Relayed{}
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Duration(r.GetWithin()))
	defer cancel()
	defer g.awaitRelayedCasts(ctx)
	view := g.View()
	if view.Phase != Leading && r.GetVerb() != wire.Relay_ADOPT {
		return &wire.Relayed{}
	}
	if g.cfg.Host == nil {
		return &wire.Relayed{Leads: true, Failure: farerror.Pack(fmt.Errorf("%w: the group serves only members that have a replica", ErrUnsupported))}
	}
	answer, err := &wire.Relayed{}, error(nil)
	switch r.GetVerb() {
	case wire.Relay_FIND:
		err = g.Diverged()
	case wire.Relay_CALL:
		answer.TellsNoReply = true // a thin member of 0.8 reads it
		answer.Data, err = g.callFor(ctx, callSource{identityOf(r.GetCaller()), r.GetSession()}, Bounds{Term: view.Term}, bytes.Join(r.GetRequests(), nil))
	case wire.Relay_CAST:
		for _, request := range r.GetRequests() {
			g.castFor(identityOf(r.GetCaller()), request)
		}
	case wire.Relay_READ, wire.Relay_BACKUP:
		err = readForRelay(ctx, g, r, answer)
	case wire.Relay_CONSULT:
		answer.Data, err = g.consultHere(ctx, bytes.Join(r.GetRequests(), nil))
	case wire.Relay_SESSION:
		answer.Index, err = g.sessionOf(ctx, identityOf(r.GetCaller()), r.GetHas())
	case wire.Relay_VERSION:
		err = g.setVersion(ctx, int(r.GetHas()))
	case wire.Relay_ADOPT:
		err = g.order(ctx, (*steward).replaceState)
	default:
		err = ErrUnsupported
	}
	anotherMayServe := errors.Is(err, ErrNoLeader) || errors.Is(err, ErrStopped) || errors.Is(err, ErrDiverged) || errors.Is(err, ErrNotAsked)
	answer.Leads, answer.Failure = !anotherMayServe || errors.Is(err, ErrUncertain), farerror.Pack(err)
	return answer
}

// readForRelay puts a state with every acknowledged broadcast into the answer, unless the caller has one.
func readForRelay(ctx context.Context, g *Group, r *wire.Relay, answer *wire.Relayed) error {
	if err := g.CatchUp(ctx); err != nil || g.Applied() <= r.GetHas() {
		answer.Index = r.GetHas()
		return err
	}
	taken, err := g.capture(ctx)
	if err != nil {
		return err
	}
	image := taken.image
	if r.GetVerb() == wire.Relay_BACKUP {
		image = taken
	}
	if answer.Data, err = bytesOf(image); err == nil && len(answer.GetData()) > maxMessage {
		err = fmt.Errorf("%w: the state has %d bytes, and a member without a replica can read %d", ErrTooLarge, len(answer.GetData()), maxMessage)
		answer.Data = nil
	}
	answer.Index, answer.Version = taken.index, uint32(taken.ledger.Version())
	if typed, is := g.cfg.Behaviour.(ledger.Typed); is {
		answer.Types = typed.Types()
	}
	return err
}

func bytesOf(image Image) (_ []byte, err error) {
	defer recoverInto(&err) // an image is the behaviour's code
	var data bytes.Buffer
	if _, err := image.WriteTo(&data); err != nil {
		return nil, err
	}
	return data.Bytes(), nil
}
