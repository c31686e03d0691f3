package store

import (
	"fmt"
	"sync/atomic"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/gdict"
)

// WhileActive guards what an instance writes in its role: a write is done until the order of the unit makes another instance active, and
// none is done by a standby. If the order has changed in another way and this member does not know it yet, the write is sent twice.
func WhileActive(dict *gdict.Dict, e app.Entry) gdict.Guard {
	var instance model.Instance
	err := instance.UnmarshalText([]byte(e.Instance))
	if err == nil && e.Role != app.Active {
		err = app.ErrNotActive
	}
	if err != nil {
		return func() (string, uint64, error) { return "", 0, err }
	}
	key, allowed := orderKey(instance.Unit), atomic.Uint64{} // the revision of the order that was read last and allows it
	return func() (string, uint64, error) {
		entry, _ := dict.Find(key)
		if entry.Rev != 0 && entry.Rev == allowed.Load() {
			return key, entry.Rev, nil
		}
		if err := stillActive(entry, e.Epoch); err != nil {
			return "", 0, err
		}
		allowed.Store(entry.Rev)
		return key, entry.Rev, nil
	}
}

// stillActive says whether an order leaves the active of an epoch in its place. Who quiesces, or has to end before another is made active,
// has it still.
func stillActive(entry gdict.Entry, epoch uint64) error {
	if entry.Rev == 0 {
		return fmt.Errorf("%w: the unit has no order any more", app.ErrNotActive)
	}
	order, err := decode[record.Order](gdict.Event{Entry: entry})
	if err != nil {
		return err
	}
	holder := order.Active
	if holder == nil {
		holder = order.Previous
	}
	if holder == nil || holder.Epoch != epoch {
		return fmt.Errorf("%w: its epoch was %d, and that of the unit is %d", app.ErrNotActive, epoch, order.Epoch)
	}
	return nil
}
