package gendactest

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

// The members report their positions at different moments, so the standby's last report is often behind the primary's.
func TestABusySynchronousPairIsForeseenToSurviveItsPrimary(t *testing.T) {
	var asked, stopped atomic.Int32
	foresee := Load(300*time.Millisecond, func(ctx context.Context, m *Member) {
		seen, err := m.core.Control().Foresee(ctx, admin.Supposition{Lost: []string{"a1"}})
		if asked.Add(1); err != nil || slices.ContainsFunc(seen.Alarms, model.Alarm.UnitDown) {
			stopped.Add(1)
		}
	})
	d := &database{synchronous: true}
	out, _ := d.play(t, strings.Replace(pairOfDatabases, "max_lag: 1s", "max_lag: 4s", 1), "", foresee)
	if len(out.problems) > 0 || asked.Load() < 30 || stopped.Load() > 0 {
		t.Errorf("%d of %d forecasts say that the database would stop:\n%s", stopped.Load(), asked.Load(), out.timeline())
	}
}
