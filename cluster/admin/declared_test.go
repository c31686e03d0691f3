package admin

import (
	"testing"

	"github.com/gendac/gendac/cluster/model"
)

func TestAnAlarmWithoutARemedyGetsThatOfItsKind(t *testing.T) {
	for own, want := range map[string]string{"": "roll back, or roll out a corrected revision", "call Ann": "call Ann"} {
		if got := (Alarm{Name: model.AlarmTrialFailed, Remedy: own}).Declared().Remedy; got != want {
			t.Errorf("the remedy is %q, want %q", got, want)
		}
	}
}
