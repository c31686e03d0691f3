package entity

import (
	"context"
	"errors"
	"fmt"

	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/actors/entity/internal/metadata"
	"github.com/gendac/gendac/behaviours/plumbing/gotypes"
)

// Call asks the entity of a key, and returns its answer. It waits while the key moves, until ctx ends or for process.DefaultTimeout. The
// request takes effect at most once. Keys have up to 512 bytes. Requests and replies are protobuf messages, or nil.
//
// An error that the entity answers keeps its text, and what errors.Is finds of the sentinels of process.RegisterError. With
// active.ErrUncertain the call may have taken effect. With active.ErrNobody, process.ErrOverload and the errors of this package it has
// changed no state. That also holds if the entity passes on such an error from a call of its own: its change is then undone.
func Call[R any](ctx context.Context, g *Group, key string, req proto.Message) (R, error) {
	return call[R](ctx, g, key, "", req)
}

// CallOnce is Call for a request that has an id of up to 128 bytes. It goes on across one failover; a second is ErrOutlived. The reply is stored together with the
// state, and every call with the same key and id gets that reply for Config.Remember. So repeat it after active.ErrUncertain.
// The default is a day. If replies would then take over a quarter of the dictionary, the oldest go first, but none before five minutes.
// An outage of the key's unit or store does not use that time up. If ctx is the Entity.Context of a durable message, or of a call that
// such a message has caused, its later attempts get the reply for as long as the message is stored.
//
// The state changes once. The actor may see the request again if its first handling was not stored. An answer that says
// "try again", which is ErrTryAgain or an error such as active.ErrUncertain from a call of the entity's own, is not stored, and neither
// is the change. The same id with another request is ErrReusedID.
func CallOnce[R any](ctx context.Context, g *Group, key, id string, req proto.Message) (R, error) {
	if id == "" {
		var none R
		return none, errors.New("entity: CallOnce needs a request id; without one, use Call")
	}
	return call[R](ctx, g, key, id, req)
}

// Cast sends a message to the entity of a key. It returns when the unit has queued it, with the errors of Call. Messages of one goroutine
// are handled in order. A planned stop or move of the unit waits for the cast. It is lost if the unit or its member fails first.
func (g *Group) Cast(ctx context.Context, key string, msg proto.Message) error {
	return g.cast(ctx, key, msg)
}

// CallJSON is Call for an exposed request in JSON, or CallOnce if id is not empty. The admin API makes its calls with it. An empty body
// is the request's zero value. The reply is JSON too.
//
// An error of the entity's own matches ErrRejected. After active.ErrUncertain the call may have taken effect, and after ErrDeleted it has.
// After any other error it has changed no state.
func (g *Group) CallJSON(ctx context.Context, key, id, typeName string, body []byte) ([]byte, error) {
	switch {
	case len(typeName) > gotypes.MaxName:
		return nil, fmt.Errorf("%w: %.40q... has more than %d bytes", ErrNotExposed, typeName, gotypes.MaxName)
	case len(body) > MaxJSON:
		return nil, fmt.Errorf("%w: the JSON has more than %d bytes", ErrTooLarge, MaxJSON)
	}
	answer, err := call[jsonMessage](ctx, g, key, id, jsonMessage{name: jsonPrefix + typeName, body: body})
	return answer.body, err
}

// WithHeader returns a context whose calls and casts carry a header, in addition to those of ctx. The entity reads it with MessageHeader
// of its actor.Context. A header goes one hop: it is not stored, and the entity's own calls do not pass it on. For a value that should
// reach those too, use OpenTelemetry's baggage, which is in Entity.Context.
//
// Header and baggage may have 32 KiB together, or the call fails with ErrTooLarge.
func WithHeader(ctx context.Context, key, value string) context.Context {
	return metadata.WithHeader(ctx, key, value)
}
