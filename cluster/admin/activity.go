package admin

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
	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
)

const (
	defaultHotKeys = 10
	activityWithin = 2 * time.Second // for all members together
	maxAsked       = 32              // members at once
)

// An Activity is what the entities of a cluster are doing.
type Activity struct {
	Groups  []entity.Activity // by name
	Unheard []Unheard         // members whose entities are left out
}

// An Unheard is a member that has not answered.
type Unheard struct {
	Member string `json:"member"`
	Why    string `json:"why"`
}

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
		return nil, fmt.Errorf("%w: top: %d: want at most %d", ErrBadRequest, r.GetTop(), entity.MaxHotKeys)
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
			sum.add(member, activityIn(&answer).Groups, err)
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
		s.unheard = append(s.unheard, &adminv1.UnheardMember{Member: member, Why: short(err.Error(), maxWhy)})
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
			Key: KeyText(k.Key), Unit: k.Unit, Member: k.Member, Rate: k.Rate, Queued: uint32(k.Queued), Waited: durationpb.New(k.Waited),
		})
	}
	return out
}

func hotKeysIn(keys []*adminv1.HotKey) (in []entity.HotKey) {
	for _, k := range keys {
		in = append(in, entity.HotKey{
			Key: keyOfText(k.GetKey()), Unit: k.GetUnit(), Member: k.GetMember(), Rate: k.GetRate(), Queued: int(k.GetQueued()), Waited: k.GetWaited().AsDuration(),
		})
	}
	return in
}

func activityIn(r *adminv1.ActivityResponse) (a Activity) {
	for _, g := range r.GetGroups() {
		a.Groups = append(a.Groups, entity.Activity{
			Group: g.GetGroup(), Rate: g.GetRate(), Live: int(g.GetLive()), Queued: int(g.GetQueued()), Overdue: int(g.GetOverdue()),
			Failing: int(g.GetFailing()), Parked: int(g.GetParked()), Busiest: hotKeysIn(g.GetBusiest()), Longest: hotKeysIn(g.GetLongest()),
		})
	}
	for _, m := range r.GetUnheard() {
		a.Unheard = append(a.Unheard, Unheard{Member: m.GetMember(), Why: m.GetWhy()})
	}
	return a
}

// Activity returns the rates and the hot keys of a group of entities, or of all if the group is empty. Each list has up to top keys, and 10
// if top is zero. It fails as Status does, or with ErrUnknownGroup.
func (c Client) Activity(ctx context.Context, group string, top int) (Activity, error) {
	if top < 0 || top > entity.MaxHotKeys {
		return Activity{}, fmt.Errorf("%w: top: %d: want 0 to %d", ErrBadRequest, top, entity.MaxHotKeys)
	}
	r, err := question(ctx, c, adminv1.NewActivityClient(c.rpc()).Groups, &adminv1.ActivityRequest{Group: group, Top: uint32(top)})
	return activityIn(r), err
}
