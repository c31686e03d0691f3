package consul

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/hashicorp/consul/api"

	"github.com/gendac/gendac/cluster/member"
)

var _ member.Arbiter = config{}

// founderKey has the process that has founded the cluster.
func (c config) founderKey() string { return "gendac/" + c.cluster + "/founder" }

// Claim implements member.Arbiter by a check-and-set of one key. It reads first, because the leader calls it every second, and even
// a check-and-set that fails is a write to Consul's log.
func (c config) Claim(ctx context.Context, self member.Member) error {
	own := fmt.Sprintf("%s/%d at %s", self.Name, self.Incarnation, self.Addr)
	return c.withKeys(func(kv *api.KV) error {
		read := (&api.QueryOptions{RequireConsistent: true}).WithContext(ctx)
		held, _, err := kv.Get(c.founderKey(), read)
		if err == nil && held == nil {
			var won bool
			won, _, err = kv.CAS(&api.KVPair{Key: c.founderKey(), Value: []byte(own)}, (&api.WriteOptions{}).WithContext(ctx))
			if err != nil || won {
				return err
			}
			held, _, err = kv.Get(c.founderKey(), read)
		}
		switch {
		case err != nil:
			return err
		case held == nil:
			return errors.New("it was released a moment ago")
		case string(held.Value) == own:
			return nil
		}
		return fmt.Errorf("%w by %.300q, and none of its members answers. If they and their state are gone for good, restore a backup, or "+
			"begin an empty cluster with: consul kv delete %s", member.ErrFounded, held.Value, c.founderKey())
	})
}

// Release implements member.Arbiter.
func (c config) Release(ctx context.Context) error {
	return c.withKeys(func(kv *api.KV) error {
		_, err := kv.Delete(c.founderKey(), (&api.WriteOptions{}).WithContext(ctx))
		return err
	})
}

func (c config) withKeys(do func(*api.KV) error) error {
	if err := c.validate(); err != nil {
		return err
	}
	a, err := dial(c, member.Member{})
	if err != nil {
		return err
	}
	defer a.close()
	err = do(a.client.KV())
	if err == nil || errors.Is(err, member.ErrFounded) {
		return err
	}
	if refusal, is := errors.AsType[*AnswerError](err); is && refusal.Status == http.StatusForbidden {
		return fmt.Errorf("consul: %s: give the token key:write for %s: %s", c.addr, c.founderKey(), refusal.Text)
	}
	return fmt.Errorf("consul: %s: key %s: %w", c.addr, c.founderKey(), plain(err))
}
