package admin

import (
	"reflect"
	"testing"
)

func TestSurvivalTravelsWhole(t *testing.T) {
	all := []Survival{{Member: "a1", Unknown: true}, {Label: "zone", Value: "a", Loses: LossOfUnit, Units: 2, Why: "no room", Planned: true}}
	outlook, err := outlookIn(outlookOut(Outlook{Survival: all}))
	if err != nil || !reflect.DeepEqual(outlook.Survival, all) {
		t.Errorf("in an outlook: %+v, %v", outlook.Survival, err)
	}
	applied, err := appliedIn(appliedOut(Applied{GivesUp: all}))
	if err != nil || !reflect.DeepEqual(applied.GivesUp, all) {
		t.Errorf("of a dry run: %+v, %v", applied.GivesUp, err)
	}
}

func TestOnlyALossThatCostsMoreIsGivenUp(t *testing.T) {
	unit := func(member string, n int) Survival { return Survival{Member: member, Loses: LossOfUnit, Units: n} }
	before := []Survival{unit("same", 1), unit("more", 1), {Member: "unknown", Unknown: true}, {Member: "better", Loses: LossOfMajority}}
	after := []Survival{unit("same", 1), unit("more", 2), unit("unknown", 1), unit("better", 9), unit("new", 1)}
	if got := GivenUp(before, after); !reflect.DeepEqual(got, []Survival{unit("more", 2), unit("new", 1)}) {
		t.Errorf("given up: %+v", got)
	}
}
