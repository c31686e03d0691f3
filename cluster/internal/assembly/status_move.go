package assembly

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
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

// runsFirstUnit reports whether the only copy of a group, or its first, is in the specification and not stopped.
func (n *Member) runsFirstUnit(group string) bool {
	if what := n.Specification().Spec; what != nil {
		if _, known := what.Group(group); !known {
			return false
		}
	}
	return slices.ContainsFunc([]model.Unit{{Group: group}, {Group: group, Copy: "1"}}, func(unit model.Unit) bool {
		order, known := n.records.Order(unit)
		return known && (order.Active != nil || order.Last == "")
	})
}
