package admin

import (
	"context"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
)

func moveStatusOf(m *adminv1.Migration, err error) (entity.MoveStatus, error) {
	s := entity.MoveStatus{
		Move: adminwire.MoveOf(m.GetRequest()), Phase: m.GetPhase(), Ended: m.GetEnded(),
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
	return moveStatusOf(order(ctx, c, adminv1.NewMigrationsClient(c.rpc()).Start, adminwire.MigrationRequest(m)))
}

// AbortMigration has the present move undone. It fails as StartMigration does.
func (c Client) AbortMigration(ctx context.Context) (entity.MoveStatus, error) {
	return moveStatusOf(order(ctx, c, adminv1.NewMigrationsClient(c.rpc()).Abort, &adminv1.AbortMigrationRequest{}))
}

// LatestMigration returns the move that is on, or the last one. It fails as Status does.
func (c Client) LatestMigration(ctx context.Context) (entity.MoveStatus, error) {
	return moveStatusOf(question(ctx, c, adminv1.NewMigrationsClient(c.rpc()).Latest, &adminv1.LatestMigrationRequest{}))
}
