package dictstore

import (
	"context"
	"time"

	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/plumbing/dicthost"
)

// followWithin is how long a thin member may take to load the catalog, if the caller has set no deadline.
const followWithin = 30 * time.Second

// FollowCatalog makes the keys of all groups local on a thin member, except for their data, until stop is called. Entities read the catalog
// with methods that cannot fail, and would wait for a server otherwise.
func FollowCatalog(ctx context.Context, dict *gdict.Dict) (stop func(), err error) {
	remote := dicthost.EntityData(dict)
	if remote == nil {
		return func() {}, nil
	}
	if _, has := ctx.Deadline(); !has {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, followWithin)
		defer cancel()
	}
	return remote.FollowCatalog(ctx)
}

// FollowDuring is FollowCatalog for the time of a role.
func FollowDuring(role context.Context, dict *gdict.Dict) error {
	stop, err := FollowCatalog(role, dict)
	if err == nil {
		context.AfterFunc(role, stop)
	}
	return err
}

// FollowData makes all keys of some groups local on a thin member, until stop is called. Only a move needs that, to see them at one moment.
func FollowData(ctx context.Context, dict *gdict.Dict, groups ...string) (stop func(), err error) {
	following, stop := context.WithCancel(context.WithoutCancel(ctx))
	for _, group := range groups {
		stopGroup, err := dict.Follow(ctx, string(PrefixOf(group)))
		if err != nil {
			stop()
			return nil, err
		}
		context.AfterFunc(following, stopGroup)
	}
	return stop, nil
}
