package assembly

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/actors/plumbing/hangs"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly/fitness"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/gdict"
)

// A member asks its platform for a restart if only that frees what an abandoned application holds. It must not cost a majority:
//
//  1. A thin member has no vote, and asks at once.
//  2. Any other member asks only while every group has a majority without it, and while it has the restart turn.
//  3. The turn outlasts the member's last request by restartTurnLasts, so the platform has acted before the next member counts the voters.
const (
	restartTurnKey   = store.Reserved + "restart"
	restartTurnLasts = time.Minute
)

// needsRestart returns why the platform should restart a member. In doubt it returns nil.
func needsRestart(ctx context.Context, n *Member) error {
	self, abandoned := model.Member(n.Self()), appctrl.Hangs(n.cfg.System)
	for i, hang := range slices.Concat(abandoned, hangs.DownActors(n.cfg.System)) {
		var instance model.Instance
		if instance.UnmarshalText([]byte(hang.Instance)) != nil || n.stopping.Load() || n.thin.observe(ctx) != nil {
			continue
		}
		records := n.records.View(instance.Unit)
		order, known := records.Orders[instance.Unit]
		if !known {
			continue
		}
		obstructs := fitness.Obstructs(hang, self, order.Order, records.Reports)
		if isWrite := i >= len(abandoned); isWrite {
			obstructs = fitness.HoldsUnit(hang, self, order.Order, records.Reports, time.Now())
		}
		if !obstructs {
			continue
		}
		if n.thin == nil && (!isDispensable(ctx, n) || !takeRestartTurn(ctx, n.dict, self)) {
			return nil
		}
		return fmt.Errorf("%w: %v has no active, and cannot run on %s beside what was abandoned: %s", admin.ErrNotAlive, instance.Unit, n.cfg.Name, hang.Why)
	}
	return nil
}

// isDispensable reports whether the cluster and the users' groups keep their majorities without a member.
func isDispensable(ctx context.Context, n *Member) bool {
	s := n.Status()
	return len(s.Members) > 1 && s.Without(n.cfg.Name) == nil && len(n.Groups.SurveySettled(ctx, votersChange).Losses(n.cfg.Name)) == 0
}

// takeRestartTurn takes or renews the turn, and reports whether the member has it.
func takeRestartTurn(ctx context.Context, dict *gdict.Dict, self model.Member) bool {
	holder, isTaken := dict.Find(restartTurnKey)
	if isTaken && string(holder.Value) != self.String() {
		return false
	}
	lease, err := dict.BeginLease(ctx, restartTurnLasts)
	if err == nil {
		_, err = dict.CompareAndStore(ctx, restartTurnKey, holder.Rev, []byte(self.String()), gdict.OwnedBy(lease))
	}
	return err == nil
}
