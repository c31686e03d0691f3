package fitness

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

const (
	loopWithin = 5 * time.Minute // two restarts that are no further apart are a loop, and it is reported for as long
	loopsShown = 10
)

// Restarts are the latest restarts of this member's instances. Between two of them an instance is running, so no status shows a loop.
type Restarts struct {
	mu     sync.Mutex
	series map[string]restartSeries // by instance
	pruned time.Time
}

// A restartSeries is within one epoch. A restart by an operator or by an apply begins another.
type restartSeries struct {
	epoch       uint64
	count       int
	first, last time.Time
}

// Note records a restart of an instance in an epoch.
func (r *Restarts) Note(instance string, epoch uint64, now time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.series == nil {
		r.series = map[string]restartSeries{}
	}
	if now.Sub(r.pruned) > loopWithin {
		maps.DeleteFunc(r.series, func(_ string, s restartSeries) bool { return now.Sub(s.last) > loopWithin })
		r.pruned = now
	}
	s := r.series[instance]
	if s.epoch != epoch || now.Sub(s.last) > loopWithin {
		s = restartSeries{epoch: epoch, first: now}
	}
	s.count, s.last = s.count+1, now
	r.series[instance] = s
}

// Loops has an alarm for each of the first instances that keep restarting.
func (r *Restarts) Loops(epochOf func(instance string) uint64, now time.Time) (alarms []admin.Alarm) {
	r.mu.Lock()
	series := maps.Clone(r.series)
	r.mu.Unlock()
	for _, instance := range slices.Sorted(maps.Keys(series)) {
		if s := series[instance]; len(alarms) < loopsShown && s.count > 1 && now.Sub(s.last) <= loopWithin && s.epoch == epochOf(instance) {
			alarms = append(alarms, admin.Alarm{
				Name: model.AlarmRestartLoop, Since: s.first,
				Text:   fmt.Sprintf("restart-loop: %s has been restarted %d times, last %v ago", instance, s.count, now.Sub(s.last).Round(time.Second)),
				Remedy: "find out why it ends, with gendac logs and gendac journal",
			}.Declared())
		}
	}
	return alarms
}
