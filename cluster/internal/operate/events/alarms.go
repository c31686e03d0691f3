package events

import (
	"maps"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/model"
)

// over ends what is told of an alarm that is over.
const over = " is over"

// Alarms says since when each alarm lasts, by its unit and its name. One that began before the log, or before what the log has kept, is
// missing. It waits for nothing.
func (l *Log) Alarms() map[model.Alarm]time.Time {
	l.mu.Lock()
	defer l.mu.Unlock()
	since := map[model.Alarm]time.Time{}
	for i := l.first(); i < l.next; i++ {
		o := &l.ring[i%Kept].Occurrence
		if o.Kind != model.Alarmed {
			continue
		}
		name, ended := strings.CutSuffix(o.What, over)
		key := model.Alarm{Name: name}
		if len(o.Units) > 0 {
			key.Unit = o.Units[0]
		}
		if ended {
			delete(since, key)
		} else {
			since[key] = o.At
		}
	}
	return since
}

// Members says since when each member is in its state. One whose state has not changed since the log began is missing.
func (l *Log) Members() map[string]time.Time {
	l.mu.Lock()
	defer l.mu.Unlock()
	return maps.Clone(l.since)
}
