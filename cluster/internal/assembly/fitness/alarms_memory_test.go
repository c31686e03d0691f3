package fitness

import (
	"fmt"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/plumbing/entityhost"
	"github.com/gendac/gendac/behaviours/plumbing/memory"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

func TestEachFullBudgetHasItsAlarm(t *testing.T) {
	trouble := entityhost.Trouble{Since: time.Now()}
	for name, c := range map[string]struct {
		alarms []admin.Alarm
		want   string
	}{
		"evictions":        {alarmsOfEntities(entityhost.GroupStats{Evicted: trouble}), model.AlarmEntitiesEvicted},
		"refusals":         {alarmsOfEntities(entityhost.GroupStats{Refused: trouble}), model.AlarmMemoryShort},
		"a state":          {groupAlarms(map[string]Group{"g": {Trouble: fmt.Errorf("it %w", memory.ErrNearlyFull)}}), model.AlarmMemoryShort},
		"a larger leader":  {OutgrownAlarms(101, 400, 100), model.AlarmMemoryShort},
		"within one's own": {OutgrownAlarms(100, 400, 100), ""},
		"a lowered limit":  {OutgrownAlarms(101, 100, 100), ""},
	} {
		got := ""
		for _, a := range c.alarms {
			got += a.Name
		}
		if got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
