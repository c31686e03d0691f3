package storage_test

import (
	"context"
	"errors"
	"fmt"

	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/actors/entity/storetest"
)

// A store refuses the writes of a unit's earlier activation, once a later one has opened it.
func ExampleStore() {
	var store storage.Store = storetest.NewMemory()
	ctx := storage.WithTenant(context.Background(), storage.Tenant{Cluster: 1})
	former := storage.Owner{Group: "wallets", Unit: "wallets", Epoch: 1}
	successor := storage.Owner{Group: "wallets", Unit: "wallets", Epoch: 2}
	if _, err := store.Open(ctx, successor); err != nil {
		fmt.Println(err)
	}
	for _, owner := range []storage.Owner{former, successor} {
		_, err := store.Commit(ctx, owner, storage.Change{Key: "ann", Write: true, Record: storage.Record{State: []byte("50")}})
		fmt.Println(owner.Epoch, "is fenced:", errors.Is(err, storage.ErrConflict))
	}
	// Output:
	// 1 is fenced: true
	// 2 is fenced: false
}
