package assembly

import (
	"context"
	"encoding/json"
	"time"

	"github.com/gendac/gendac/cluster/internal/assembly/rollout"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/gdict"
)

const (
	// approvalKey has the latest rollout.Approval.
	approvalKey = store.Reserved + "approval"
	// formerKeys begins the key of the rollout.Release to which a type of member may return. The type follows.
	formerKeys = store.Reserved + "former/"
)

// recordAt decodes an entry. One that is missing or unreadable is the zero value, which exempts nobody.
func recordAt[T rollout.Approval | rollout.Release | rollout.Progress](dict *gdict.Dict, key string) (record T) {
	entry, _ := dict.Find(key)
	_ = json.Unmarshal(entry.Value, &record)
	return record
}

func storeRecord[T rollout.Approval | rollout.Release | rollout.Progress](ctx context.Context, dict *gdict.Dict, key string, record T) error {
	value, err := json.Marshal(record)
	if err == nil {
		_, err = dict.Store(ctx, key, value)
	}
	return err
}

// isExempt reports whether this process needs no canary, because it is approved or is a return. Otherwise it records what it replaces.
func (t *trial) isExempt(ctx context.Context, facts rollout.Trial) bool {
	n := t.member
	key := formerKeys + n.cfg.Open.Type
	recorded := recordAt[rollout.Release](n.dict, key)
	if recorded == (rollout.Release{Revision: t.revision, File: facts.File.Digest}) {
		return true
	}
	if former, found := facts.Former(); found && former != recorded {
		_ = storeRecord(ctx, n.dict, key, former) // without the record, a return has a trial
	}
	return recordAt[rollout.Approval](n.dict, approvalKey).At(n.clock.Now()) == t.revision
}

// Approve lets a revision pass the gates that judge calls and canaries, for a time. It replaces the former approval.
func (c Control) Approve(ctx context.Context, revision string, lasts time.Duration) error {
	return storeRecord(ctx, c.node.dict, approvalKey, rollout.Approval{Revision: revision, Until: c.node.clock.Now().Add(lasts)})
}
