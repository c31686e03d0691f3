package recorder

import (
	"fmt"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/plumbing/entityhost"
	"github.com/gendac/gendac/cluster/telemetry"
)

func TestEntitiesHaveSeriesByGroup(t *testing.T) {
	inFixture(t, telemetry.Config{}, onePair, func(t *testing.T, f *fixture) {
		f.observer.Activated("pair")
		f.observer.Activated("pair")
		f.observer.Answered("pair", 3*time.Second)
		f.observer.Ended("pair", entityhost.Broken)
		f.observer.Staged("pair", entityhost.StageQueue, 2*time.Second)
		for i := range maxGroups + 2 {
			f.observer.Activated(fmt.Sprint("g", i))
		}
		shown := f.shows(series{
			"entity_outcomes_total pair broken": 1, "entity_outcomes_total pair answered": 0, "entity_ids_last_seconds pair": 3600,
			"entities_live pair": 5, "entities_queued pair": 6, "entities_overdue pair": 7, "entity_activations_total pair": 2,
			"entity_call_seconds pair": 3, "entity_stage_seconds pair queue": 2, "entity_activations_total (other)": 3,
		})
		if _, has := shown["entities_live g0"]; has {
			t.Error("a group that the specification lacks has a gauge")
		}
	})
}
