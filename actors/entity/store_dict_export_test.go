package entity

import (
	"context"
	"strconv"
	"sync"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/gdict"
)

// DictStores is the dictionary as one Store. It gives each owner a dictStore whose guard is its epoch, as the cluster does.
type DictStores struct {
	dictStore
	owners sync.Map // Owner to *dictStore
}

func NewDictStores(dict *gdict.Dict) *DictStores {
	return &DictStores{dictStore: dictStore{dict: dict}}
}

func (s *DictStores) Open(ctx context.Context, owner Owner) (string, error) {
	key := "epoch/" + owner.Unit
	guarded := s.dict.Guarded(func() (string, uint64, error) {
		e, _ := s.dict.Find(key)
		if epoch, _ := strconv.ParseUint(string(e.Value), 10, 64); epoch > owner.Epoch {
			return "", 0, app.ErrNotActive
		}
		return key, e.Rev, nil
	})
	if _, err := guarded.Store(ctx, key, strconv.AppendUint(nil, owner.Epoch, 10)); err != nil {
		return "", storeError(err)
	}
	s.owners.LoadOrStore(owner, &dictStore{dict: guarded})
	return s.of(owner).Open(ctx, owner)
}

func (s *DictStores) of(owner Owner) *dictStore {
	store, _ := s.owners.Load(owner)
	return store.(*dictStore)
}

func (s *DictStores) Commit(ctx context.Context, owner Owner, change Change) (uint64, error) {
	return s.of(owner).Commit(ctx, owner, change)
}

func (s *DictStores) Redact(ctx context.Context, owner Owner, key string, value []byte) error {
	return s.of(owner).Redact(ctx, owner, key, value)
}

func (s *DictStores) Forget(ctx context.Context, owner Owner, before time.Time) error {
	return s.of(owner).Forget(ctx, owner, before)
}

func (s *DictStores) Import(ctx context.Context, owner Owner, items []Item) error {
	return s.of(owner).Import(ctx, owner, items)
}

func (s *DictStores) Purge(ctx context.Context, owner Owner, group string) error {
	return s.of(owner).Purge(ctx, owner, group)
}
