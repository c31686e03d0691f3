package dictstore

import (
	"context"
	"time"

	"github.com/gendac/gendac/gdict"
)

// followWithin is how long a thin member may take to load the keys of the entities, if the caller has set no deadline.
const followWithin = 30 * time.Second

// FollowAll makes the keys of all groups local on a thin member, until stop is called. Entities read them with methods that cannot
// fail, and would wait for a server otherwise.
func FollowAll(ctx context.Context, dict *gdict.Dict) (stop func(), err error) {
	if _, has := ctx.Deadline(); !has {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, followWithin)
		defer cancel()
	}
	return dict.Follow(ctx, AllGroups)
}

// FollowDuring is followAll for the time of a role. Mostly the member has followed the keys since its start. It has not if the version of
// the specification that gives it its first group is new.
func FollowDuring(role context.Context, dict *gdict.Dict) error {
	if dict.View().Follows(AllGroups + "\xff") { // the keys are loaded in their order, and no group comes after this
		return nil
	}
	stop, err := FollowAll(role, dict)
	if err == nil {
		context.AfterFunc(role, stop)
	}
	return err
}
