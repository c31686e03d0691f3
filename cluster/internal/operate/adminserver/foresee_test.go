package adminserver

import (
	"context"
	"fmt"
	"reflect"
	"testing"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// TestAnOutlookIsNoLongerForMoreUnits: what is left out is counted, and no alarm is left out.
func TestAnOutlookIsNoLongerForMoreUnits(t *testing.T) {
	l := &ledger{}
	for i := range admin.MostForeseen + 5 {
		unit := model.Unit{Group: "billing", Copy: fmt.Sprint(i + 1)}
		l.seen.Moved = append(l.seen.Moved, model.Moved{Unit: unit})
		l.seen.Steps = append(l.seen.Steps, model.Step{Unit: unit}, model.Step{Unit: unit})
		l.seen.Alarms = append(l.seen.Alarms, model.Alarm{Unit: unit, Name: "redundancy-lost"})
	}
	seen, err := serve(t, l).Specifications().Foresee(t.Context(), admin.Supposition{})
	if err != nil || len(seen.Moved) != admin.MostForeseen || seen.MoreMoved != 5 || len(seen.Steps) != admin.MostForeseen || seen.MoreSteps != admin.MostForeseen+10 {
		t.Errorf("%d moved and %d more, %d steps and %d more: %v", len(seen.Moved), seen.MoreMoved, len(seen.Steps), seen.MoreSteps, err)
	}
	if len(seen.Alarms) != admin.MostForeseen+5 {
		t.Errorf("%d alarms", len(seen.Alarms))
	}
}

// A forecaster gives the same survivals for each question.
type forecaster struct {
	Backend
	answers
}

type answers struct {
	admin.Specifications
	survivals []admin.Survival
}

func (f forecaster) Specifications() admin.Specifications { return f.answers }

func (a answers) Foresee(context.Context, admin.Supposition) (admin.Outlook, error) {
	return admin.Outlook{Survival: a.survivals}, nil
}

func (a answers) Apply(context.Context, *spec.Spec, admin.ApplyOptions) (admin.Applied, error) {
	return admin.Applied{GivesUp: a.survivals}, nil
}

func TestSurvivalTravelsWhole(t *testing.T) {
	all := []admin.Survival{{Member: "a1", Unknown: true}, {Label: "zone", Value: "a", Loses: admin.LossOfUnit, Units: 2, Why: "no room", Planned: true}}
	c := serve(t, forecaster{&fake{}, answers{survivals: all}}).Specifications()
	outlook, err := c.Foresee(t.Context(), admin.Supposition{Survival: true})
	if err != nil || !reflect.DeepEqual(outlook.Survival, all) {
		t.Errorf("in an outlook: %+v, %v", outlook.Survival, err)
	}
	s, err := spec.Parse([]byte("{cluster: c, members: {a1: {}}}"))
	if err != nil {
		t.Fatal(err)
	}
	applied, err := c.Apply(t.Context(), s, admin.ApplyOptions{DryRun: true})
	if err != nil || !reflect.DeepEqual(applied.GivesUp, all) {
		t.Errorf("of a dry run: %+v, %v", applied.GivesUp, err)
	}
}
