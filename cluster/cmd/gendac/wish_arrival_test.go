package main

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

func TestWhatBecomesOfTheUnitsOfAnEmptiedMember(t *testing.T) {
	seen := func(unit, phase string, epoch uint64, alarm string, instances ...admin.Instance) admin.Overview {
		status := admin.Status{Groups: []admin.Group{{Name: unit, Phase: phase, Epoch: epoch}}, Instances: instances}
		return admin.Overview{Status: status, Alarms: []admin.Alarm{{Unit: unit, Name: alarm, Text: alarm}}}
	}
	const nobody = model.AlarmNoCandidate
	starts, runs, fails := seen("g/1", "starting", 2, model.AlarmNotActive), seen("g/1", "running", 2, ""), seen("g/1", "idle", 2, nobody)
	failedAt := func(member string) admin.Overview {
		return seen("g/1", "idle", 1, nobody, admin.Instance{Name: "g/1/web", Member: member, Err: "no disk"})
	}
	for name, c := range map[string]struct {
		looks      []admin.Overview
		down, told string
	}{
		"it runs":                {looks: []admin.Overview{starts, runs}},
		"it completes":           {looks: []admin.Overview{seen("g/1", "completed", 2, "")}},
		"the second target runs": {looks: []admin.Overview{starts, seen("g/1", "failed", 2, ""), runs}},
		"nobody else may run it": {looks: []admin.Overview{failedAt("a1")}},
		"another unit is down":   {looks: []admin.Overview{seen("g/2", "idle", 2, nobody)}},
		"every start fails":      {looks: []admin.Overview{starts, fails}, down: nobody},
		"it runs for a moment":   {looks: []admin.Overview{runs, fails}, down: nobody},
		"its standby has failed": {looks: []admin.Overview{failedAt("b1")}, down: nobody},
		"it is tried again":      {looks: []admin.Overview{failedAt("b1"), failedAt("b1"), starts, runs}},
		"its start is slow":      {looks: []admin.Overview{starts}, told: "g/1 does not run yet: gendac why g/1\n"},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			var told strings.Builder
			looked := 0
			down := awaitArrival(ctx, []admin.Group{{Name: "g/1", Active: "a1", Epoch: 1}}, func() (admin.Overview, error) {
				looked++
				return c.looks[min(looked, len(c.looks))-1], nil
			}, &told)
			if down != c.down || told.String() != c.told {
				t.Errorf("%s: down %q, told %q", name, down, told.String())
			}
		})
	}
}
