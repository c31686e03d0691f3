package assembly

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/plumbing/entityhost"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly/fitness"
	"github.com/gendac/gendac/cluster/internal/assembly/rollout"
	"github.com/gendac/gendac/cluster/model"
)

// votersChange is how long OkToStop waits for a change of the voters to end, as there is one for a moment after a member has started.
const votersChange = 3 * time.Second

// OkToStop implements node.Control.OkToStop.
func (c Control) OkToStop(ctx context.Context, member string) (losses []admin.Loss, err error) {
	s := settled(ctx, c.node.Status)
	lost := (*admin.Loss)(nil)
	switch err := s.Without(member); {
	case errors.As(err, &lost):
		losses = append(losses, *lost)
	case err != nil:
		return nil, err
	case len(s.Members) == 1:
		return nil, nil
	}
	if err := c.node.thin.observe(ctx); err != nil {
		return nil, err
	}
	now, err := c.Foresee(ctx, admin.Supposition{})
	if err != nil {
		return nil, err
	}
	// A lock or a maintenance would refuse an open block, and nothing refuses a stop.
	block := model.Wish{What: model.Block, Member: member, By: "ok-to-stop", State: model.Done}
	then, err := c.Foresee(ctx, admin.Supposition{Wishes: []model.Wish{block}})
	if err != nil {
		return nil, err
	}
	stop := fitness.Stop{Member: member, Status: s, Units: c.node.Specification().Units, Now: now, Blocked: then, Records: c.node.records.View()}
	alarms := c.node.Findings()
	for i := range alarms {
		alarms[i].Member = c.node.cfg.Name
	}
	service := fitness.Service{
		Specification: c.node.Specification(), Groups: s.Groups, Alarms: append(alarms, c.node.exchange.Heard()...),
		Signs:    append(c.node.trial.signs(entityhost.Stats(c.node.cfg.System)), c.node.exchange.Signs()...),
		Approved: recordAt[rollout.Approval](c.node.dict, approvalKey).At(c.node.clock.Now()),
	}
	losses = append(losses, service.LostWith(member)...)
	groups := c.node.Groups.SurveySettled(ctx, votersChange)
	withCluster := append(fitness.Quorums{fitness.ClusterQuorum(ClusterGroup, s.Members)}, groups...)
	looping := c.node.records.Membership().Crashes.Looping()
	return slices.Concat(losses, groups.Losses(member), withCluster.LossesToCrashLoops(member, looping), stop.Losses()), nil
}

// settled looks until no change of the voters is under way.
func settled(ctx context.Context, look func() admin.Status) admin.Status {
	ctx, cancel := context.WithTimeout(ctx, votersChange)
	defer cancel()
	for {
		s := look()
		if !s.Changing {
			return s
		}
		select {
		case <-time.After(readAgain):
		case <-ctx.Done():
			return s
		}
	}
}
