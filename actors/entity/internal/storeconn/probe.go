package storeconn

import (
	"context"
	"fmt"

	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/gdict"
)

// probeCopy is the copy under which Probe opens a store. No unit has it, so that Open fences nobody.
const probeCopy = "probe"

// Probe returns why a unit of a group could not use a store on this member. A nil store is the dictionary. After a success, the
// dictionary knows the types that the store has recorded.
func Probe(ctx context.Context, dict *gdict.Dict, group string, store storage.Store, isMovable bool) error {
	view, keys := dict.View(), dictstore.PrefixOf(group)
	declared, has := view.Find(keys.Store())
	hasState, hasMessages, err := dictstore.New(dict).HasData(ctx, keys)
	if err != nil {
		return err
	}
	places := Places{
		Declared: string(declared.Value), IsDeclared: has, IsMovable: isMovable,
		DictionaryHasState: hasState, DictionaryHasMessages: hasMessages,
	}
	isNew := !has && !hasState && !hasMessages // a new group begins in its store
	awaitsMove := isMovable && places.Declared == Dictionary && !isNew
	if store != nil && !awaitsMove {
		tenant, err := TenantOf(ctx, dict, group)
		if err != nil {
			return err
		}
		name, err := store.Open(storage.WithTenant(ctx, tenant), storage.Owner{Group: group, Unit: group + "/" + probeCopy, Epoch: 1})
		if err != nil {
			return fmt.Errorf("its store does not open: %w", err)
		}
		places.Wanted = StorePlace + name
	}
	if Rule(places) >= OtherStore {
		return fmt.Errorf("its data is in %s, and this program would use %s", Describe(places.Declared), Describe(places.Wanted))
	}
	switch {
	case places.Wanted != Dictionary:
		_, _, err = adoptTypes(ctx, dict, store, group)
	case view.IsKey(keys.StoreCheck()): // the group may have moved since the backup; if not, its store may lack even the tables
		_, _, _ = adoptTypes(ctx, dict, store, group)
	}
	return err
}
