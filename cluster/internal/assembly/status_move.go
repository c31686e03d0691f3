package assembly

import (
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// FirstOrder returns the order of the only copy of a group, or of its first: that unit carries out a move. A thin member must Observe first.
func (n *Member) FirstOrder(group string) (store.Order, bool) {
	for _, unit := range []model.Unit{{Group: group}, {Group: group, Copy: "1"}} {
		if _, listed := n.Specification().Units.Find(unit); listed {
			return n.records.Order(unit)
		}
	}
	return store.Order{}, false
}
