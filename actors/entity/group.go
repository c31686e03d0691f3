package entity

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/entity/internal/ownership"
)

// A Group is the way to the entities of a group, from one member. It is for any goroutine. Make it once and keep it.
type Group struct {
	name    string
	find    func(unit string) (*active.Target, error)
	routes  atomic.Pointer[routes]
	waiting atomic.Int32
	system  atomic.Pointer[actor.ActorSystem] // of its targets; nil until an observer is looked for
}

// routes are the units of one version of the specification.
type routes struct {
	copies  int
	changed <-chan struct{}
	units   []atomic.Pointer[active.Target] // by copy; nil until it is needed
}

// In returns the way to the entities of a group. Find is the method Active of a node.Node or a gendactest.Member, or the method Group of
// an app.Context.
//
//	accounts := entity.In("accounts", n.Active)
func In(group string, find func(unit string) (*active.Target, error)) *Group {
	return &Group{name: group, find: find}
}

// copiesOf finds a group by its first unit, whose name depends on the number of copies. That may change between two looks.
func copiesOf(find func(string) (*active.Target, error), group string) (active.Copies, error) {
	var errs []error
	for _, number := range []int{1, ownership.OnlyCopy, 1} {
		target, err := find(ownership.UnitName(group, number))
		if err == nil && target.Copies() == nil {
			err = errors.New("its source does not know the copies")
		}
		if err == nil {
			return target.Copies(), nil
		}
		errs = append(errs, err)
	}
	return nil, fmt.Errorf("entity: the specification has no group %q of entities: %w; %w", group, errs[0], errs[1])
}

// route returns the unit of a key as this member knows it; nil if the specification is changing.
func (g *Group) route(h uint64) (*active.Target, error) {
	r := g.routes.Load()
	if r == nil || r.outdated() {
		copies, err := copiesOf(g.find, g.name)
		if err != nil {
			return nil, err
		}
		r = &routes{}
		r.copies, r.changed = copies.Count()
		if r.copies == 0 {
			return nil, fmt.Errorf("entity: %q is not a group with copies", g.name)
		}
		r.units = make([]atomic.Pointer[active.Target], r.copies+1)
		g.routes.Store(r)
	}
	number := ownership.CopyOfHash(h, r.copies)
	if target := r.units[number].Load(); target != nil {
		return target, nil
	}
	target, err := g.find(ownership.UnitName(g.name, number))
	if err != nil {
		return nil, nil
	}
	r.units[number].Store(target)
	return target, nil
}

func (r *routes) outdated() bool {
	select {
	case <-r.changed:
		return true
	default:
		return false
	}
}

// Call asks the entity of a key, and returns its answer. It waits while the key moves, until ctx ends or for process.DefaultTimeout. The
// request is handled at most once. Keys have up to 512 bytes. Requests and replies are protobuf messages, or nil.
//
// An error that the entity answers keeps its text, and what errors.Is finds of the sentinels of process.RegisterError. With
// active.ErrUncertain the call may have taken effect. With active.ErrNobody, process.ErrOverload and the errors of this package it has
// changed no state. That also holds if the entity passes on such an error from a call of its own: its change is then undone.
func Call[R any](ctx context.Context, g *Group, key string, req proto.Message) (R, error) {
	return call[R](ctx, g, key, "", req)
}

// CallOnce is Call for a request that has an id of up to 128 bytes. It goes on across a failover. The reply is stored together with the
// state, and every call with the same key and id gets that reply for Config.Remember. So repeat it after active.ErrUncertain.
// An outage of the key's unit or store does not use that time up. If ctx is the Entity.Context of a durable message, or of a call that
// such a message has caused, its later attempts get the reply for as long as the message is stored.
//
// The state changes once. The actor may see the request again if its first handling was not stored. An answer that says
// "try again", such as active.ErrUncertain from a call of the entity's own, is not stored, and neither is the change. The same id with
// another request is ErrReusedID.
func CallOnce[R any](ctx context.Context, g *Group, key, id string, req proto.Message) (R, error) {
	if id == "" {
		var none R
		return none, errors.New("entity: CallOnce needs a request id; without one, use Call")
	}
	return call[R](ctx, g, key, id, req)
}

// Cast sends a message to the entity of a key. It returns when the unit has queued it, with the errors of Call. Messages of one goroutine
// are handled in order. A cast is lost if its unit stops or moves first.
func (g *Group) Cast(ctx context.Context, key string, msg proto.Message) error {
	return g.cast(ctx, key, msg)
}
