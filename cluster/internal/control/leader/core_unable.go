package leader

import (
	"fmt"
	"maps"
	"slices"

	"github.com/gendac/gendac/cluster/model"
)

// unableAlarms name the applications whose start a member in contact has found impossible.
func (l *leader) unableAlarms() (alarms []model.Alarm) {
	for _, m := range l.facts.Members {
		if m.State != model.Up || m.Program == nil {
			continue
		}
		for _, name := range slices.Sorted(maps.Keys(m.Program.Unable)) {
			alarms = append(alarms, model.Alarm{Name: model.AlarmCannotStart, Why: fmt.Sprintf("%s cannot start %s: %s", m.Member.Name, name, m.Program.Unable[name])})
		}
	}
	return alarms
}
