package assembly

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/store"
)

// moveAlarms reports a move of entities that no unit is left to carry out. The units report every other problem of a move themselves.
func moveAlarms(move entity.MoveStatus, runs func(group string) bool) []admin.Alarm {
	if move.Ended || slices.ContainsFunc(move.Groups, runs) {
		return nil
	}
	first := move.Groups[0]
	return []admin.Alarm{admin.Alarm{
		Name: model.AlarmStoreFailing, Unit: first,
		Text: fmt.Sprintf("%s: %s: the move of %s is still %s, and none of these groups is running to carry it out",
			first, model.AlarmStoreFailing, strings.Join(move.Groups, ", "), move.Phase),
		Remedy: "start the groups, or add them to the specification again; the move then goes on, or can be aborted",
	}.Declared()}
}

// FirstOrder returns the order of the only copy of a group, or of its first: that unit carries out a move. A thin member must Observe first.
func (n *Member) FirstOrder(group string) (store.Order, bool) {
	for _, unit := range []model.Unit{{Group: group}, {Group: group, Copy: "1"}} {
		if _, listed := n.Specification().Units.Find(unit); listed {
			return n.records.Order(unit)
		}
	}
	return store.Order{}, false
}

// mayMove reports whether the first unit of a group is in the specification and not stopped.
func (n *Member) mayMove(group string) bool {
	order, known := n.FirstOrder(group)
	return known && (order.Active != nil || order.Last == "")
}
