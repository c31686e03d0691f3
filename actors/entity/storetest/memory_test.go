package storetest_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/actors/entity/storetest"
)

func TestAMemoryIsAStore(t *testing.T) {
	storetest.Test(t, func(*testing.T) entity.Store { return storetest.NewMemory() })
}

func TestAnUnconfirmedCommitShowsUntilTheFailover(t *testing.T) {
	for end, want := range map[string]string{"Heal": "1", "Failover": ""} {
		synctest.Test(t, func(t *testing.T) {
			m, owner, ann := storetest.NewMemory(), storage.Owner{Group: "g", Unit: "g", Epoch: 1}, entity.Address{Group: "g", Key: "ann"}
			_, _ = m.Open(t.Context(), owner)
			m.StallReplication()
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			_, err := m.Commit(ctx, owner, storage.Change{Key: "ann", Write: true, Record: storage.Record{State: []byte("1")}})
			shown, _ := m.Load(t.Context(), ann)
			map[string]func(){"Heal": m.Heal, "Failover": m.Failover}[end]()
			if left, _ := m.Load(t.Context(), ann); !errors.Is(err, context.DeadlineExceeded) || string(shown.State) != "1" || string(left.State) != want {
				t.Errorf("%s: %v; %q was shown, and %q is left", end, err, shown.State, left.State)
			}
		})
	}
}

func ExampleMemory() {
	ctx, owner := context.Background(), storage.Owner{Group: "wallets", Unit: "wallets", Epoch: 1}
	store := storetest.NewMemory() // for entity.Config.Store
	_, _ = store.Open(ctx, owner)

	restore := store.Backup()
	_, _ = store.Commit(ctx, owner, storage.Change{Key: "ann", Write: true, Record: storage.Record{State: []byte("50")}})
	restore()
	record, _ := store.Load(ctx, entity.Address{Group: "wallets", Key: "ann"})
	fmt.Printf("after the restore: %q\n", record.State)

	store.Refuse()
	_, err := store.Open(ctx, owner)
	fmt.Println(err)
	// Output:
	// after the restore: ""
	// entity: the store is unavailable: connection refused
}
