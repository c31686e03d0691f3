package page

import (
	"strings"
	"testing"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

func TestAForecastSaysWhenNobodyCouldBePromoted(t *testing.T) {
	for _, running := range []bool{false, true} {
		f := summarize(admin.Outlook{Rest: true, Alarms: []model.Alarm{{Unit: model.Unit{Group: "db"}, Name: model.AlarmNotPromotable, Running: running}}})
		if down := strings.HasPrefix(f.Summary, "1 unit would have no active member."); down == running || f.Tone == "good" {
			t.Errorf("with an active that runs (%v): %s: %s", running, f.Tone, f.Summary)
		}
	}
}
