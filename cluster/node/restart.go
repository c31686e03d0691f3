package node

import (
	"context"
	"slices"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// restartCheckWithin leaves a checkup the time to be answered.
const restartCheckWithin = checkupWithin / 2

// restartAlarms say why a new process of this member would refuse to start. A check that hangs tells nothing.
func (n *Node) restartAlarms(ctx context.Context) []admin.Alarm {
	ctx, cancel := context.WithTimeout(ctx, restartCheckWithin)
	defer cancel()
	checked := make(chan error, 1)
	go func() { checked <- n.checkRestart(ctx) }()
	select {
	case <-ctx.Done():
	case err := <-checked:
		if err != nil && ctx.Err() == nil {
			return []admin.Alarm{admin.Alarm{
				Name: model.AlarmCannotRestart, Text: "it could not start again: " + record.OneLine(err.Error()), Remedy: "correct that before the member stops",
			}.Declared()}
		}
	}
	return nil
}

// checkRestart reads the files again that a start reads.
func (n *Node) checkRestart(ctx context.Context) error {
	if err := n.cfg.identity().CheckTLS(); err != nil {
		return err
	}
	if _, err := n.cfg.adminKeys(); err != nil {
		return err
	}
	if n.cfg.CheckRestart == nil {
		return nil
	}
	return n.cfg.CheckRestart(ctx)
}

// restartLosses asks a member whether it could start again. One that does not answer has nothing to lose.
func (n *Node) restartLosses(ctx context.Context, member string) (losses []admin.Loss) {
	for _, c := range (backend{n}).Examine(ctx, []string{member}) {
		if at := slices.IndexFunc(c.Alarms, func(a admin.Alarm) bool { return a.Name == model.AlarmCannotRestart }); at >= 0 {
			losses = append(losses, admin.Loss{Of: admin.LossOfMember, Why: "the member itself, as " + c.Alarms[at].Text})
		}
	}
	return losses
}
