package admin

import (
	"context"
	"fmt"

	"connectrpc.com/connect/v2"
	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
)

// A migrationsBackend is a Backend that can move groups of entities.
type migrationsBackend interface {
	StartMigration(ctx context.Context, m entity.Move) (entity.MoveStatus, error)
	AbortMigration(ctx context.Context) (entity.MoveStatus, error)
	LatestMigration(ctx context.Context) (entity.MoveStatus, error)
}

// migrationsAPI answers gendac.admin.v1.Migrations.
type migrationsAPI struct{ backend Backend }

// The targets of a move.
const (
	toStore      = "store"
	toDictionary = "dictionary"
)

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
		Request: migrationRequest(s.Move), Phase: s.Phase, Ended: s.Ended, Began: timestamppb.New(s.Began),
		Items: uint64(s.Items), Pause: durationpb.New(s.Pause), Why: s.Why, Problem: s.Problem,
	}, nil
}

// Start implements the procedure of that name.
func (a *migrationsAPI) Start(ctx context.Context, r *adminv1.MigrationRequest) (*adminv1.Migration, error) {
	if to := r.GetTo(); to != toStore && to != toDictionary {
		return nil, fmt.Errorf("%w: to %.40q: want %s or %s", ErrBadRequest, to, toStore, toDictionary)
	}
	return a.answer(func(b migrationsBackend) (entity.MoveStatus, error) { return b.StartMigration(ctx, moveOf(r)) })
}

// Abort implements the procedure of that name.
func (a *migrationsAPI) Abort(ctx context.Context, _ *adminv1.AbortMigrationRequest) (*adminv1.Migration, error) {
	return a.answer(func(b migrationsBackend) (entity.MoveStatus, error) { return b.AbortMigration(ctx) })
}

// Latest implements the procedure of that name.
func (a *migrationsAPI) Latest(ctx context.Context, _ *adminv1.LatestMigrationRequest) (*adminv1.Migration, error) {
	return a.answer(func(b migrationsBackend) (entity.MoveStatus, error) { return b.LatestMigration(ctx) })
}

func migrationRequest(m entity.Move) *adminv1.MigrationRequest {
	r := &adminv1.MigrationRequest{Groups: m.Groups, To: toDictionary, Replace: m.Replace, Adopt: m.Adopt, MaxPause: durationpb.New(m.MaxPause)}
	if m.ToStore {
		r.To = toStore
	}
	return r
}

func moveOf(r *adminv1.MigrationRequest) entity.Move {
	return entity.Move{Groups: r.GetGroups(), ToStore: r.GetTo() == toStore, Replace: r.GetReplace(), Adopt: r.GetAdopt(), MaxPause: r.GetMaxPause().AsDuration()}
}

func moveStatusOf(m *adminv1.Migration, err error) (entity.MoveStatus, error) {
	s := entity.MoveStatus{
		Move: moveOf(m.GetRequest()), Phase: m.GetPhase(), Ended: m.GetEnded(),
		Items: int(m.GetItems()), Pause: m.GetPause().AsDuration(), Why: m.GetWhy(), Problem: m.GetProblem(),
	}
	if m.GetBegan() != nil {
		s.Began = m.GetBegan().AsTime()
	}
	return s, err
}

// StartMigration starts a move of groups of entities, or of all if it names none. It needs admin access, and fails with ErrUnknownGroup,
// ErrUnsupported or ErrBadRequest, and as every order does.
func (c Client) StartMigration(ctx context.Context, m entity.Move) (entity.MoveStatus, error) {
	return moveStatusOf(order(ctx, c, adminv1.NewMigrationsClient(c.rpc()).Start, migrationRequest(m)))
}

// AbortMigration has the present move undone. It fails as StartMigration does.
func (c Client) AbortMigration(ctx context.Context) (entity.MoveStatus, error) {
	return moveStatusOf(order(ctx, c, adminv1.NewMigrationsClient(c.rpc()).Abort, &adminv1.AbortMigrationRequest{}))
}

// LatestMigration returns the move that is on, or the last one. It fails as Status does.
func (c Client) LatestMigration(ctx context.Context) (entity.MoveStatus, error) {
	return moveStatusOf(question(ctx, c, adminv1.NewMigrationsClient(c.rpc()).Latest, &adminv1.LatestMigrationRequest{}))
}
