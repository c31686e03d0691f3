package adminserver

import (
	"context"
	"fmt"

	"connectrpc.com/connect/v2"
	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
)

// A migrationsBackend is a Backend that can move groups of entities.
type migrationsBackend interface {
	StartMigration(ctx context.Context, m entity.Move) (entity.MoveStatus, error)
	AbortMigration(ctx context.Context) (entity.MoveStatus, error)
	LatestMigration(ctx context.Context) (entity.MoveStatus, error)
}

// migrationsAPI answers gendac.admin.v1.Migrations.
type migrationsAPI struct{ backend Backend }

func (a *migrationsAPI) answer(ask func(migrationsBackend) (entity.MoveStatus, error)) (*adminv1.Migration, error) {
	b, can := a.backend.(migrationsBackend)
	if !can {
		return nil, connect.Errorf(connect.CodeUnimplemented, "this member cannot migrate entities")
	}
	s, err := ask(b)
	switch {
	case err != nil:
		return nil, err
	case s.Phase == "":
		return &adminv1.Migration{Ended: true}, nil
	}
	return &adminv1.Migration{
		Request: adminwire.MigrationRequest(s.Move), Phase: s.Phase, Ended: s.Ended, Began: timestamppb.New(s.Began),
		Items: uint64(s.Items), Pause: durationpb.New(s.Pause), Why: s.Why, Problem: s.Problem,
	}, nil
}

// Start implements the procedure of that name.
func (a *migrationsAPI) Start(ctx context.Context, r *adminv1.MigrationRequest) (*adminv1.Migration, error) {
	if to := r.GetTo(); to != adminwire.ToStore && to != adminwire.ToDictionary {
		return nil, fmt.Errorf("%w: to %.40q: want %s or %s", admin.ErrBadRequest, to, adminwire.ToStore, adminwire.ToDictionary)
	}
	return a.answer(func(b migrationsBackend) (entity.MoveStatus, error) {
		return b.StartMigration(ctx, adminwire.MoveOf(r))
	})
}

// Abort implements the procedure of that name.
func (a *migrationsAPI) Abort(ctx context.Context, _ *adminv1.AbortMigrationRequest) (*adminv1.Migration, error) {
	return a.answer(func(b migrationsBackend) (entity.MoveStatus, error) { return b.AbortMigration(ctx) })
}

// Latest implements the procedure of that name.
func (a *migrationsAPI) Latest(ctx context.Context, _ *adminv1.LatestMigrationRequest) (*adminv1.Migration, error) {
	return a.answer(func(b migrationsBackend) (entity.MoveStatus, error) { return b.LatestMigration(ctx) })
}
