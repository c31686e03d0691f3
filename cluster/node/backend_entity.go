package node

import (
	"context"
	"errors"
	"fmt"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/plumbing/entityhost"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// Entities returns the way to a group for the service Entities of the admin API.
func (b backend) Entities(group string) (*entity.Group, error) {
	entities, err := b.entitiesOf(group)
	if errors.Is(err, errNoEntities) {
		err = fmt.Errorf("%w: %w", admin.ErrBadRequest, err)
	}
	return entities, err
}

// Entity answers Entities/Show of the admin API.
func (b backend) Entity(ctx context.Context, group, key string) (admin.Entity, error) {
	entities, err := b.Entities(group)
	if err != nil {
		return admin.Entity{}, err
	}
	found, err := entities.Inspect(ctx, key)
	switch {
	case err == nil:
		return admin.Entity{Inspection: found}, nil
	case found.Unit == "":
		return admin.Entity{}, fmt.Errorf("%w: %w", admin.ErrBadRequest, err)
	}
	return admin.Entity{Inspection: found, Problem: err.Error()}, nil
}

// Remains answers Records/Remains of the admin API.
func (b backend) Remains(ctx context.Context, group string) (entity.Remains, error) {
	if err := b.Joined(); err != nil {
		return entity.Remains{}, err
	}
	stop, err := b.followEntities(ctx)
	if err != nil {
		return entity.Remains{}, err
	}
	defer stop()
	return entity.RemainsOf(ctx, b.Dict(), b.Active, group)
}

// Purge answers Records/Purge of the admin API.
func (b backend) Purge(ctx context.Context, group string) (isDone bool, err error) {
	if err := b.Joined(); err != nil {
		return false, err
	}
	stop, err := b.followEntities(ctx)
	if err != nil {
		return false, err
	}
	defer stop()
	mayAct := func(name string, epoch uint64) bool {
		var unit model.Unit
		return unit.UnmarshalText([]byte(name)) == nil && store.MayAct(b.core.OwnDict(), unit, epoch)
	}
	find := func(unit string) (*active.Target, error) {
		b.core.Records().CatchUp() // Purge has just brought the dictionary up to date
		return b.Active(unit)
	}
	return entityhost.Purge(ctx, b.Dict(), find, mayAct, group)
}
