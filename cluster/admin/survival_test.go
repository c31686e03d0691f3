package admin

import (
	"reflect"
	"testing"
)

func TestOnlyALossThatCostsMoreIsGivenUp(t *testing.T) {
	unit := func(member string, n int) Survival { return Survival{Member: member, Loses: LossOfUnit, Units: n} }
	before := []Survival{unit("same", 1), unit("more", 1), {Member: "unknown", Unknown: true}, {Member: "better", Loses: LossOfMajority}}
	after := []Survival{unit("same", 1), unit("more", 2), unit("unknown", 1), unit("better", 9), unit("new", 1)}
	if got := GivenUp(before, after); !reflect.DeepEqual(got, []Survival{unit("more", 2), unit("new", 1)}) {
		t.Errorf("given up: %+v", got)
	}
}
