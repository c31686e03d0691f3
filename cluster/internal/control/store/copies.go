package store

import (
	"cmp"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/gdict"
)

// SpecificationChanged is OrderChanged for the specification. No order has the zero unit.
func (c *Cache) SpecificationChanged() <-chan struct{} { return c.OrderChanged(model.Unit{}) }

// MayAct says whether the order of a unit has an activation of that epoch which is not known to have ended. It reads the dictionary,
// because the cache may be behind other keys.
func MayAct(dict *gdict.Dict, unit model.Unit, epoch uint64) bool {
	view := dict.View()
	if !view.Follows(orderKey(unit)) { // a thin member does not know
		return true
	}
	entry, has := view.Find(orderKey(unit))
	if !has {
		return false
	}
	order, err := decode[record.Order](gdict.Event{Entry: entry})
	if err != nil {
		return true
	}
	holder := cmp.Or(order.Active, order.Previous)
	return holder != nil && holder.Epoch == epoch && !holder.Released
}
