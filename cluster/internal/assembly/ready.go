package assembly

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/plumbing/shape"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly/fitness"
	"github.com/gendac/gendac/cluster/internal/assembly/rollout"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// readyTimeout bounds one look at whether a member is ready.
const readyTimeout = 2 * time.Second

// Ready implements node.Node.Ready.
func (n *Member) Ready(ctx context.Context) error {
	if n.stopping.Load() {
		return admin.ErrStopping
	}
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	if verdict := fitness.JudgeReplica(n.replica(ctx, ClusterGroup, n.group)); verdict.Code != fitness.Ready { // first, since it has the list of the others
		return verdict.Err
	}
	if o := n.trial.preflight.obstacle.Load(); o != nil && errors.Is(o.Err, shape.ErrChanged) { // this is why a barred group is not open
		return o.Verdict().Err
	}
	if verdict := n.Groups.JudgeOpened(); verdict.Code != fitness.Ready {
		return verdict.Err
	}
	groups := n.Groups.Running()
	for _, name := range slices.DeleteFunc(slices.Sorted(maps.Keys(groups)), n.Groups.Excuses) {
		if verdict := fitness.JudgeReplica(n.replica(ctx, name, groups[name])); verdict.Code != fitness.Ready {
			return verdict.Err
		}
	}
	if verdict := n.trial.preflight.verdict(ctx); verdict.Code != fitness.Ready {
		return verdict.Err
	}
	if verdict := n.arrival.judgeStart(ctx, n); verdict.Code != fitness.Ready {
		return verdict.Err
	}
	if n.thin == nil {
		return nil
	}
	return fitness.JudgeThin(n.Specification(), n.group.View().Voters, n.cfg.Open.Type).Err
}

// replica gathers the facts of this member's part of a group. If the group has begun here, that takes a read through its leader.
func (n *Member) replica(ctx context.Context, name string, group *genleader.Group) fitness.Replica {
	r := fitness.Replica{Group: name, View: group.View()}
	if r.View.Phase == genleader.Gathering {
		if waiting := n.applied.waiting.Load(); waiting != nil {
			r.Waiting = waiting.Text
		}
		return r
	}
	_, r.ReadErr = group.ReadIndex(ctx)
	r.View, r.Self = group.View(), group.Member()
	cfg := group.Config()
	r.Candidates, r.MaxVoters = cfg.Candidates, cfg.MaxVoters
	r.IsNewcomer = n.applied.memberFor() < n.timing().Probation()
	if name == ClusterGroup || n.Groups.Follows(name) {
		s := n.Specification()
		r.Follows, r.IsFull = s.Spec, len(r.View.Voters) >= rollout.MaxVoters(s, len(r.View.Voters))
	}
	return r
}

// sampledOrders bounds what each process of a fleet reads while it starts. A restart of everything loses all units alike.
const sampledOrders = 64

// An arrival is the time from a process's first leader until it has passed fitness.JudgeStart. A later failover leaves the process ready.
type arrival struct {
	began  atomic.Pointer[time.Time]
	isOver atomic.Bool
}

func (a *arrival) note(view genleader.View) {
	if view.Leader.Name != "" {
		a.began.CompareAndSwap(nil, new(time.Now()))
	}
}

func (a *arrival) judgeStart(ctx context.Context, n *Member) fitness.Verdict {
	began := a.began.Load()
	if began == nil || a.isOver.Load() {
		return fitness.Verdict{}
	}
	n.records.CatchUp()
	var verdict fitness.Verdict
	if fitness.MayAwaitLeases(n.timing().StartAfter, time.Since(*began)) {
		// The leader has planned before it admits a thin member.
		isListed := n.thin != nil || slices.Contains(n.records.Membership().Members, record.MemberStatus{Member: n.member(), State: model.Up})
		orders, err := store.FirstOrders(ctx, n.dict.View(), sampledOrders)
		start := fitness.Start{Member: n.cfg.Name, IsListed: isListed, Now: n.clock.Now(), StartAfter: n.timing().StartAfter, Voters: n.group.View().Voters}
		verdict = fitness.JudgeStart(start, orders, err)
	}
	a.isOver.CompareAndSwap(false, verdict.Code == fitness.Ready)
	return verdict
}
