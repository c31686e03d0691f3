package admin

import (
	"context"
	"fmt"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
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

func activityIn(r *adminv1.ActivityResponse) Activity {
	a := Activity{Groups: adminwire.ActivitiesIn(r)}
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
