package model_test

import (
	"fmt"

	"github.com/gendac/gendac/cluster/model"
)

// A wish that names a group without a copy covers all its units. Submit it with Control.Ask of package node.
func Example() {
	halt := model.Wish{What: model.Halt, Unit: model.Unit{Group: "crew"}, By: "ann"}
	for _, unit := range []model.Unit{{Group: "crew", Copy: "2"}, {Group: "till"}} {
		fmt.Println(unit, halt.Covers(unit))
	}
	// Output:
	// crew/2 true
	// till false
}
