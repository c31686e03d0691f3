package node

import (
	"context"
	"errors"
	"fmt"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/gdict"
)

// CallEntity answers POST /v1/call/ of the admin API.
func (b backend) CallEntity(ctx context.Context, call admin.EntityCall) ([]byte, error) {
	group, err := b.entitiesOf(call.Group)
	if err != nil {
		return nil, err
	}
	return group.CallJSON(ctx, call.Key, call.ID, call.Type, call.Body)
}

// HasEntities tells the admin API whether to keep places for callers.
func (b backend) HasEntities() bool { return b.hasKeyUnder("entity/") }

func (b backend) hasKeyUnder(prefix string) bool {
	for range b.Dict().View().Scan(gdict.Range{Prefix: prefix, Limit: 1}) {
		return true
	}
	return false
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
	if !b.hasKeyUnder("entity/" + name + "/claim/") {
		return nil, fmt.Errorf("no unit of %s %w", name, errNoEntities)
	}
	group, has := b.entities.Load(name)
	if !has {
		group, _ = b.entities.LoadOrStore(name, entity.In(name, b.Active))
	}
	return group.(*entity.Group), nil
}
