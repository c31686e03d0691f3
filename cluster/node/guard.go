package node

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/guard"
	"github.com/gendac/gendac/cluster/internal/assembly"
	"github.com/gendac/gendac/cluster/internal/laststop"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/remoting"
	"github.com/gendac/gendac/cluster/store"
)

// startGuard starts the guard of this process before anything else that it starts, and returns the seal for the hellos. Without a guard the
// member runs as well, and its death costs the lease.
func (n *Node) startGuard() (seal string) {
	if n.cfg.Unguarded {
		return ""
	}
	secret := guard.NewSecret()
	g, err := guard.Start(guard.Config{
		Self: model.Member{Name: n.cfg.Name, Incarnation: n.core.Incarnation()}, Cluster: n.cfg.Spec.Cluster, Secret: secret, TLS: n.cfg.TLS,
		Within: n.cfg.Spec.Timing.StartAfter.Std(), Logger: n.cfg.Logger, Program: n.cfg.GuardProgram,
	})
	if err != nil {
		n.cfg.Logger.Warn("no guard beside this member: if it is killed, its units wait for its lease", slog.Any("err", err))
		return ""
	}
	n.guard = g
	return remoting.SealOf(secret)
}

// dismissGuard ends the guard. Where something may still run, it stays for as long as that may act: the process may end before.
func (n *Node) dismissGuard(stopped bool) {
	switch {
	case n.guard == nil:
	case stopped:
		n.guard.Close()
	default:
		time.AfterFunc(n.core.Specification().Spec.Timing.StartAfter.Std(), n.guard.Close)
	}
}

// hearLastStop answers the guard of a member that cannot report a stop itself.
func hearLastStop(ctx context.Context, core *assembly.Member, from string, about []byte) ([]byte, error) {
	var claim laststop.Claim
	if err := errors.Join(json.Unmarshal(about, &claim), core.RequireReplica("a guard's report")); err != nil {
		return nil, err
	}
	member := model.Member{Name: from, Incarnation: claim.Incarnation}
	application, specified := core.Specification().Spec.Applications[claim.Instance.App]
	facts := laststop.Facts{
		Member:    member,
		InContact: slices.Contains(core.Records().Membership().Members, model.MemberStatus{Member: member, State: model.Up}),
		Holds:     !specified || application.HoldsFailedStop(),
	}
	var verdict laststop.Verdict
	err := store.AmendReport(ctx, core.OwnDict(), member, claim.Instance, func(order model.Order, report model.Report) *model.Report {
		facts.Order, facts.Report = order, report
		verdict = laststop.Judge(claim, facts)
		return verdict.Report
	})
	return []byte(verdict.Answer), err
}
