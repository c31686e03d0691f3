package entity

import (
	"context"
	"errors"
	"fmt"
	"reflect"

	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/process"
)

// Returns declares the reply of a request. Embed it in the request's struct, and the compiler checks the reply on both sides:
//
//	type Deposit struct {
//		entity.Returns[int64]
//		Cents int64
//	}
//
//	return req.Reply(w.balance)                                        // in the handler of Deposit
//	balance, err := entity.Ask(ctx, wallets, "ann", Deposit{Cents: 50}) // an int64
type Returns[R any] struct{}

// Reply answers the request in a genserver.
func (Returns[R]) Reply(value R) genserver.Return { return genserver.Reply(value) }

// Answer answers the request in a genstatem, or later than its callback. It reports whether the caller could still be told.
func (Returns[R]) Answer(from process.From, value R) bool { return process.Respond(from, value, nil) }

func (Returns[R]) returns(R) {}

// A Request is a struct that embeds Returns[R].
type Request[R any] interface{ returns(R) }

// Ask is Call for a request that declares its reply.
func Ask[R any](ctx context.Context, g *Group, key string, req Request[R]) (R, error) {
	return ask(ctx, g, key, "", req)
}

// AskOnce is CallOnce for a request that declares its reply. In a handler, give it Entity.Context and Entity.Group. With neither, an id
// without Delivery.ID in it lasts only for Config.Remember, and a later attempt at a durable message makes the request take effect again.
func AskOnce[R any](ctx context.Context, g *Group, key, id string, req Request[R]) (R, error) {
	if id == "" {
		var none R
		return none, errors.New("entity: AskOnce needs a request id; without one, use Ask")
	}
	return ask(ctx, g, key, id, req)
}

// ask sends nothing if the reply could not come back.
func ask[R any](ctx context.Context, g *Group, key, id string, req Request[R]) (R, error) {
	var none R
	t := reflect.TypeFor[R]()
	if _, is := any(none).(proto.Message); !is && t.Kind() != reflect.Interface {
		if _, err := findType(t); err != nil {
			return none, fmt.Errorf("%w: the reply to %T: %w", process.ErrUnsupported, req, err)
		}
	}
	return call[R](ctx, g, key, id, req)
}

// Tell is Cast for a message of any registered type.
func (g *Group) Tell(ctx context.Context, key string, msg any) error {
	return g.cast(ctx, key, msg)
}
