package adminserver

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"connectrpc.com/connect/v2"
	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
)

const (
	defaultHotKeys = 10
	activityWithin = 2 * time.Second // for all members together
	maxAsked       = 32              // members at once
)

// An activityBackend is a Backend that runs entities.
type activityBackend interface {
	// Activities returns those of this member, and the other members that may run entities. An empty group stands for all.
	Activities(group string) (own []entity.Activity, others []string, err error)
}

// activityAPI answers gendac.admin.v1.Activity.
type activityAPI struct{ backend Backend }

// Groups implements the procedure of that name.
func (a *activityAPI) Groups(ctx context.Context, r *adminv1.ActivityRequest) (*adminv1.ActivityResponse, error) {
	b, can := a.backend.(activityBackend)
	if !can {
		return nil, connect.Errorf(connect.CodeUnimplemented, "this member cannot show entities")
	}
	if r.GetTop() > entity.MaxHotKeys {
		return nil, fmt.Errorf("%w: top: %d: want at most %d", admin.ErrBadRequest, r.GetTop(), entity.MaxHotKeys)
	}
	own, others, err := b.Activities(r.GetGroup())
	if err != nil {
		return nil, err
	}
	sum := activitySum{groups: map[string]*entity.Activity{}}
	sum.add(a.backend.Name(), own, nil)
	if !r.GetLocal() {
		a.askOthers(ctx, others, &adminv1.ActivityRequest{Group: r.GetGroup(), Top: r.GetTop(), Local: true}, &sum)
	}
	return sum.out(cmp.Or(int(r.GetTop()), defaultHotKeys)), nil
}

func (a *activityAPI) askOthers(ctx context.Context, members []string, r *adminv1.ActivityRequest, sum *activitySum) {
	ctx, cancel := context.WithTimeout(ctx, activityWithin)
	defer cancel()
	var asked sync.WaitGroup
	places := make(chan struct{}, maxAsked)
	for _, member := range members {
		places <- struct{}{} // each question ends with ctx
		asked.Go(func() {
			defer func() { <-places }()
			var answer adminv1.ActivityResponse
			err := askMember(ctx, a.backend, member, "Activity/Groups", r, &answer)
			sum.add(member, adminwire.ActivitiesIn(&answer), err)
		})
	}
	asked.Wait()
}

// An activitySum adds up the answers of members.
type activitySum struct {
	mu      sync.Mutex
	groups  map[string]*entity.Activity
	unheard []*adminv1.UnheardMember
}

func (s *activitySum) add(member string, groups []entity.Activity, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err != nil {
		s.unheard = append(s.unheard, &adminv1.UnheardMember{Member: member, Why: adminwire.Short(err.Error(), adminwire.MaxWhy)})
		return
	}
	for _, g := range groups {
		for _, keys := range [][]entity.HotKey{g.Busiest, g.Longest} {
			for i := range keys {
				keys[i].Member = member
			}
		}
		if s.groups[g.Group] == nil {
			s.groups[g.Group] = &entity.Activity{Group: g.Group}
		}
		s.groups[g.Group].Add(g)
	}
}

func (s *activitySum) out(top int) *adminv1.ActivityResponse {
	slices.SortFunc(s.unheard, func(a, b *adminv1.UnheardMember) int { return cmp.Compare(a.GetMember(), b.GetMember()) })
	out := &adminv1.ActivityResponse{Unheard: s.unheard}
	for _, name := range slices.Sorted(maps.Keys(s.groups)) {
		g := s.groups[name]
		out.Groups = append(out.Groups, &adminv1.GroupActivity{
			Group: name, Rate: g.Rate, Live: uint32(g.Live), Queued: uint32(g.Queued), Overdue: uint32(g.Overdue), Failing: uint32(g.Failing), Parked: uint32(g.Parked),
			Busiest: hotKeysOut(g.Busiest, top), Longest: hotKeysOut(g.Longest, top),
		})
	}
	return out
}

func hotKeysOut(keys []entity.HotKey, top int) (out []*adminv1.HotKey) {
	for _, k := range keys[:min(len(keys), top)] {
		out = append(out, &adminv1.HotKey{
			Key: admin.KeyText(k.Key), Unit: k.Unit, Member: k.Member, Rate: k.Rate, Queued: uint32(k.Queued), Waited: durationpb.New(k.Waited),
		})
	}
	return out
}
