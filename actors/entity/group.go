package entity

import (
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/entity/internal/ownership"
)

// A Group is the way to the entities of a group, from one member. It is for any goroutine. Make it once and keep it.
type Group struct {
	*router
	caller *slot // the key whose Entity.Group has returned this value; nil for a result of In
}

// A router finds the units of a group.
type router struct {
	name    string
	find    func(unit string) (*active.Target, error)
	routes  atomic.Pointer[routes]
	waiting atomic.Int32
	system  atomic.Pointer[actor.ActorSystem] // of its targets; nil until systemFor has found one
}

// routes are the units of one version of the specification.
type routes struct {
	copies  int
	changed <-chan struct{}
	units   []atomic.Pointer[active.Target] // by copy; nil until it is needed
}

// In returns the way to the entities of a group. Find is the method Active of a node.Node or a gendactest.Member, or the method Group of
// an app.Context. Within an entity, use Entity.Group instead.
//
//	accounts := entity.In("accounts", n.Active)
func In(group string, find func(unit string) (*active.Target, error)) *Group {
	return &Group{router: &router{name: group, find: find}}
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
			return nil, fmt.Errorf("%w; %w", err, errNoGroup)
		}
		r = &routes{}
		r.copies, r.changed = copies.Count()
		if r.copies == 0 {
			return nil, fmt.Errorf("entity: %q is not a group with copies; %w", g.name, errNoGroup)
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
