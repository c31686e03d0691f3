package assembly

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/store"
	"github.com/gendac/gendac/gdict"
)

const (
	loopWithin = 5 * time.Minute // two restarts that are no further apart are a loop, and it is reported for as long
	loopsShown = 10
)

// Findings are the alarms that arise on this member, for its reports and for the doctor of any member.
func (n *Member) Findings() []admin.Alarm {
	records := n.records.View(model.Unit{})
	return n.findings(&records, n.group.View())
}

func (n *Member) findings(records *store.View, view genleader.View) []admin.Alarm {
	now := n.cfg.Now()
	found := slices.Concat(
		n.roster.survey.alarms(view.Bootstrapped, now), n.restarts.loops(n.epochOf, now), discoveryAlarms(*n.Found(), n.onsets.discovery.since()), n.cfg.Hooks.Alarms(),
		thinVoterAlarms(n.Specification(), view.Voters, n.cfg.Name), n.trial.alarms(),
		n.entityAlarms(), n.groupAlarms(), unreadableAlarms(n.cfg.Name, records),
	)
	if view.Leader.Name == n.cfg.Name {
		found = append(found, moveAlarms(entity.LatestMove(n.usersDict.View()), n.mayMove)...)
	}
	if n.files.refusal.Load() != nil { // every member sees that a file is not applied, but only this one knows why
		found = append(found, n.files.alarms(n.Specification(), records)...)
	}
	if view.Problem != "" && !view.LogLoss.Any() { // every member has the alarm of a loss
		found = append(found, problemAlarm(view, n.onsets.group.since()))
	}
	return found
}

// dictionaryAlarms warns when less than a tenth is free, or less than the largest value takes.
func dictionaryAlarms(used, limit uint64) []admin.Alarm {
	if limit == 0 || used+max(limit/10, gdict.DefaultMaxValue) <= limit {
		return nil
	}
	return []admin.Alarm{admin.Alarm{
		Name:   model.AlarmDictionaryFull,
		Text:   fmt.Sprintf("dictionary-full: %d of %d KiB are used; writes of applications that do not fit are refused", used>>10, limit>>10),
		Remedy: "erase keys, or restart the members with a higher limit",
	}.Declared()}
}

// restarts are the latest restarts of this member's instances. Between two of them an instance is running, so no status shows a loop.
type restarts struct {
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

// countRestarts wraps agent.Config.Restarted, which may be nil.
func (n *Member) countRestarts(next func(string)) func(string) {
	return func(instance string) {
		n.restarts.note(instance, n.epochOf(instance), n.cfg.Now())
		if next != nil {
			next(instance)
		}
	}
}

// epochOf is that of the unit of an instance; zero while it has no active.
func (n *Member) epochOf(instance string) uint64 {
	var i model.Instance
	if i.UnmarshalText([]byte(instance)) != nil {
		return 0
	}
	if order, known := n.records.Order(i.Unit); known && order.Active != nil {
		return order.Active.Epoch
	}
	return 0
}

func (r *restarts) note(instance string, epoch uint64, now time.Time) {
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

// loops has an alarm for each of the first instances that keep restarting.
func (r *restarts) loops(epochOf func(instance string) uint64, now time.Time) (alarms []admin.Alarm) {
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
