package node

import (
	"context"
	"errors"
	"fmt"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly"
)

// StartMigration answers Migrations/Start of the admin API.
func (b backend) StartMigration(ctx context.Context, m entity.Move) (entity.MoveStatus, error) {
	stop, err := b.followEntities(ctx)
	if err != nil {
		return entity.MoveStatus{}, err
	}
	defer stop()
	what, view := b.core.Specification().Spec, b.Dict().View()
	for _, group := range m.Groups {
		if _, known := what.Group(group); !known {
			return entity.MoveStatus{}, fmt.Errorf("%w: %.200q", admin.ErrUnknownGroup, group)
		}
	}
	if len(m.Groups) == 0 {
		for _, g := range what.Groups {
			if view.IsKey("entity/" + g.Name + "/store") {
				m.Groups = append(m.Groups, g.Name)
			}
		}
	}
	for _, group := range m.Groups {
		first, known := b.core.FirstOrder(group)
		if isActive := known && first.Active != nil; !isActive && entity.LatestMove(view).Ended {
			return entity.MoveStatus{}, fmt.Errorf("%w: a group must be active to move, and the first unit of %s is not", admin.ErrBadRequest, group)
		}
	}
	return migrationOrdered(entity.StartMove(ctx, b.Dict(), m))
}

// AbortMigration answers Migrations/Abort of the admin API.
func (b backend) AbortMigration(ctx context.Context) (entity.MoveStatus, error) {
	stop, err := b.followEntities(ctx)
	if err != nil {
		return entity.MoveStatus{}, err
	}
	defer stop()
	return migrationOrdered(entity.AbortMove(ctx, b.Dict()))
}

// LatestMigration answers Migrations/Latest of the admin API.
func (b backend) LatestMigration(ctx context.Context) (entity.MoveStatus, error) {
	stop, err := b.followEntities(ctx)
	if err != nil {
		return entity.MoveStatus{}, err
	}
	defer stop()
	return entity.LatestMove(b.Dict().View()), nil
}

func migrationOrdered(s entity.MoveStatus, err error) (entity.MoveStatus, error) {
	if errors.Is(err, entity.ErrMoveRefused) {
		return s, fmt.Errorf("%w: %w", admin.ErrBadRequest, err)
	}
	return s, assembly.OrderError(err)
}
