package assembly

import (
	"context"

	"github.com/gendac/gendac/cluster/internal/assembly/rollout"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/gdict"
)

// attemptKeys begins the key of each rollout.Attempt. The process follows, and the value is its revision.
const attemptKeys = store.Reserved + "trial/"

func attemptsIn(dict *gdict.Dict) (attempts []rollout.Attempt) {
	for e := range dict.View().Scan(gdict.Range{Prefix: attemptKeys}) {
		a := rollout.Attempt{Revision: string(e.Value)}
		if a.Member.UnmarshalText([]byte(e.Key[len(attemptKeys):])) == nil {
			attempts = append(attempts, a)
		}
	}
	return attempts
}

func storeAttempt(ctx context.Context, dict *gdict.Dict, a rollout.Attempt) (err error) {
	if key := attemptKeys + a.Member.String(); !dict.View().IsKey(key) {
		_, err = dict.Store(ctx, key, []byte(a.Revision))
	}
	return err
}

func eraseAttempts(ctx context.Context, dict *gdict.Dict, which func(rollout.Attempt) bool) error {
	for _, a := range attemptsIn(dict) {
		if !which(a) {
			continue
		}
		if _, err := dict.Erase(ctx, attemptKeys+a.Member.String()); err != nil {
			return err
		}
	}
	return nil
}
