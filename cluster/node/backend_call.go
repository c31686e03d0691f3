package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/plumbing/entitylayout"
	"github.com/gendac/gendac/behaviours/plumbing/waits"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/plumbing/dicthost"
)

// CallEntity answers POST /v1/call/ of the admin API.
func (b backend) CallEntity(ctx context.Context, call admin.EntityCall) ([]byte, error) {
	group, err := b.entitiesOf(call.Group)
	if err != nil {
		return nil, err
	}
	return group.CallJSON(ctx, call.Key, call.ID, call.Type, call.Body)
}

// CallTimeout tells the admin API how long a call without a deadline waits.
func (b backend) CallTimeout() time.Duration { return waits.Of(b.System()).Call }

// HasEntities tells the admin API whether to keep places for callers.
func (b backend) HasEntities() bool {
	if !b.Dict().View().Follows(entitylayout.Root) { // a thin front end would have to ask
		return true
	}
	for range b.Dict().View().OnlyFollowed().Scan(gdict.Range{Prefix: entitylayout.Root, Limit: 1}) {
		return true
	}
	return false
}

func (b backend) hasKeyUnder(prefix string) (bool, error) {
	for _, err := range b.Dict().View().ScanContext(context.Background(), gdict.Range{Prefix: prefix, Limit: 1}) {
		return err == nil, err
	}
	return false, nil
}

// followEntities gives a thin member the catalog of the entities and the orders of their units, until stop is called.
func (b backend) followEntities(ctx context.Context) (stop func(), err error) {
	if err := b.core.Observe(ctx); err != nil {
		return nil, err
	}
	if remote := dicthost.EntityData(b.Dict()); remote != nil {
		return remote.FollowCatalog(ctx)
	}
	return func() {}, nil
}

var errNoEntities = errors.New("has run entities")

// entitiesOf returns the way to a group whose units have claimed keys. Another application would get a message that it does not expect.
func (b backend) entitiesOf(name string) (*entity.Group, error) {
	if err := b.Joined(); err != nil {
		return nil, err
	}
	if _, known := b.core.Specification().Spec.Group(name); !known {
		return nil, fmt.Errorf("%w: %.200q", admin.ErrUnknownGroup, name)
	}
	group, has := b.entities.Load(name)
	claims := entitylayout.Root + name + "/claim/"
	if has && !b.Dict().View().Follows(claims) { // a thin front end does not ask the leader for each call
		return group.(*entity.Group), nil
	}
	if claimed, err := b.hasKeyUnder(claims); !claimed {
		return nil, cmp.Or(err, fmt.Errorf("no unit of %s %w", name, errNoEntities))
	}
	if !has {
		group, _ = b.entities.LoadOrStore(name, entity.In(name, b.Active))
	}
	return group.(*entity.Group), nil
}
