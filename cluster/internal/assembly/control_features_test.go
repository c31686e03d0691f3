package assembly

import (
	"testing"

	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/model"
)

func TestAFailedStopCanBeConfirmedDuringAnUpgrade(t *testing.T) {
	for alarm, gated := range map[string]bool{planner.StopFailed: false, planner.NotActive: true} {
		if got := featuresOf(model.Wish{What: model.ConfirmStopped}, []model.Alarm{{Name: alarm}}); (len(got) > 0) != gated {
			t.Errorf("with the alarm %s it needs %q", alarm, got)
		}
	}
}
