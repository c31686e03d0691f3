package dictstore

import (
	"context"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/actors/entity/storetest"
	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/gdicttest"
)

// fencedStores is the dictionary as one Store. It gives each owner a Store whose guard is its epoch, as the cluster does.
type fencedStores struct {
	Store
	owners sync.Map // Owner to *dictStore
}

func newFencedStores(dict *gdict.Dict) *fencedStores {
	return &fencedStores{Store: Store{dict: dict}}
}

func (s *fencedStores) Open(ctx context.Context, owner storage.Owner) (string, error) {
	key := "epoch/" + owner.Unit
	guarded := s.dict.Guarded(func() (string, uint64, error) {
		e, _ := s.dict.Find(key)
		if epoch, _ := strconv.ParseUint(string(e.Value), 10, 64); epoch > owner.Epoch {
			return "", 0, app.ErrNotActive
		}
		return key, e.Rev, nil
	})
	if _, err := guarded.Store(ctx, key, strconv.AppendUint(nil, owner.Epoch, 10)); err != nil {
		return "", Translate(err)
	}
	s.owners.LoadOrStore(owner, &Store{dict: guarded})
	return s.of(owner).Open(ctx, owner)
}

func (s *fencedStores) of(owner storage.Owner) *Store {
	store, _ := s.owners.Load(owner)
	return store.(*Store)
}

func (s *fencedStores) Commit(ctx context.Context, owner storage.Owner, change storage.Change) (uint64, error) {
	return s.of(owner).Commit(ctx, owner, change)
}

func (s *fencedStores) Redact(ctx context.Context, owner storage.Owner, key string, value []byte) error {
	return s.of(owner).Redact(ctx, owner, key, value)
}

func (s *fencedStores) Forget(ctx context.Context, owner storage.Owner, before time.Time) error {
	return s.of(owner).Forget(ctx, owner, before)
}

func (s *fencedStores) Import(ctx context.Context, owner storage.Owner, items []storage.Item) error {
	return s.of(owner).Import(ctx, owner, items)
}

func (s *fencedStores) Purge(ctx context.Context, owner storage.Owner, group string) error {
	return s.of(owner).Purge(ctx, owner, group)
}

func TestTheDictionaryIsAStore(t *testing.T) {
	storetest.Test(t, func(t *testing.T) storage.Store { return newFencedStores(gdicttest.Start(t).Dict()) })
}
