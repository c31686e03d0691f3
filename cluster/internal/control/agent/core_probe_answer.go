package agent

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/cluster/internal/control/promotion"
	"github.com/gendac/gendac/cluster/internal/control/record"
)

// A floor trails the position of an active.
type floor struct {
	epoch uint64 // see record.Probe
	point app.Point
	peak  record.Peak
	next  app.Point // takes the place of point when its time has come
	since time.Time
}

// trail takes a position of the active.
func (f *floor) trail(peak record.Peak, at time.Time, step time.Duration) {
	same := f.peak.Epoch == peak.Epoch && f.peak.History == peak.History
	f.peak = peak
	if same && at.Sub(f.since) < step {
		return
	}
	if same {
		f.epoch, f.point = peak.Epoch, f.next
	}
	f.next, f.since = app.Point{History: peak.History, Position: peak.Position}, at
}

// syncedBefore returns the latest synced position of a peak's history; zero if none is known.
func (f *floor) syncedBefore(peak record.Peak) uint64 {
	if f.peak.Epoch != peak.Epoch || f.peak.History != peak.History {
		return 0
	}
	return f.peak.Synced
}

// take keeps an answer, and reports it if it is news.
func (a *agent) take(w *watch, ev probed) {
	i, found := w.of, probeOf(ev.result, ev.err)
	found.Survey, found.Follows, found.Told = w.call.survey, w.call.follows, w.call.told
	if ev.pending { // it will not answer any question before this call has returned
		found.Survey = w.question.survey
	}
	step := max(w.rules.Services.MaxLag/2, 2*w.rules.Services.Probes[i.name.App].Interval.Std())
	silence := step / 2 // so that a standby that keeps up is never reported below the floor
	if i.runsAs(app.Active) {
		silence = step
		if a.checkActive(w, &found) {
			stored := serviceOf(i.place.order.Order).Marks[i.name.App]
			peak := record.Peak{Epoch: i.slot.report.Epoch, History: found.History, Position: found.Position, Synced: min(ev.result.Synced, found.Position)}
			if w.claims.putOffDrop(&found, stored, ev.at, ev.leaseEnd.Add(-a.spec.Spec.Timing.Lease.Std())) {
				peak.Synced = w.floor.syncedBefore(peak) // the dropped member has not confirmed the probe's position
			}
			w.claims.claim(&found, stored)
			if found.HasPosition {
				w.floor.trail(peak, ev.at, step)
			}
		}
	}
	found.Floor, found.FloorHistory, found.FloorEpoch, found.Peak = w.floor.point.Position, w.floor.point.History, w.floor.epoch, w.floor.peak
	if found.Role == "" && w.undeposed != "" && !i.runsAs(app.Active) { // a failed probe does not show that a stray has left its role
		found.Role = app.FoundActive
	}
	if found.Role != app.FoundActive {
		w.undeposed, w.deposes = "", 0
	}
	found.Reason = cmp.Or(w.undeposed, found.Reason)
	w.found = &found
	if found.HasLag {
		a.lagged(i, max(ev.result.Lag, 0))
	}
	if w.isNews(w.surveyed() || ev.at.Sub(w.toldAt) >= min(silence, maxSilence)) {
		w.toldAt = ev.at
		a.repeat(i)
	}
	a.reinform(i)
}

// isNews says whether the latest probe differs from the one that was told. What moves with every write counts only if its time has come.
func (w *watch) isNews(due bool) bool {
	if w.told == nil {
		return true
	}
	found := *w.found
	if !due {
		found.Position, found.Floor, found.Reason = w.told.Position, w.told.Floor, w.told.Reason
		found.Replayed, found.Peak.Position, found.Peak.Synced = w.told.Replayed, w.told.Peak.Position, w.told.Peak.Synced
	}
	return !reflect.DeepEqual(&found, w.told)
}

// maxSync is how many members of a Probe.Sync are reported. To leave one out is safe.
const maxSync = 16

// maxForks is how many of a Probe.Forks are reported. To leave the oldest out is safe.
const maxForks = 8

func probeOf(p app.Probe, err error) record.Probe {
	if err != nil {
		return record.Probe{Reason: record.OneLine(err.Error())}
	}
	if p.Role != app.FoundStopped && p.Role != app.FoundStandby && p.Role != app.FoundActive {
		return record.Probe{Reason: record.OneLine(cmp.Or(p.Reason, fmt.Sprintf("the probe has found the role %q", p.Role)))}
	}
	found := record.Probe{Role: p.Role, HasPosition: p.HasPosition, HasLag: p.HasLag, Unpromotable: p.Unpromotable, Reason: record.OneLine(p.Reason)}
	found.Diverged = record.OneLine(p.Diverged)
	if found.Empty = p.Empty; p.Empty {
		found.HasPosition = false
	} else {
		found.Database, found.History = record.OneLine(p.Database), record.OneLine(p.History)
	}
	if found.HasPosition {
		found.Position = p.Position
	}
	if found.HasPosition && p.HasReplayed && p.Role == app.FoundStandby {
		found.Replayed, found.HasReplayed = p.Replayed, true
	}
	if found.History != "" {
		for _, fork := range p.Forks[:min(len(p.Forks), maxForks)] {
			found.Forks = append(found.Forks, app.Point{History: record.OneLine(fork.History), Position: fork.Position})
		}
	}
	if p.Role == app.FoundActive {
		found.Unwritable, found.Undemotable = p.Unwritable, p.Undemotable
	} else {
		found.Restarted, found.Unclean = p.Restarted, p.Unclean && p.Role == app.FoundStopped
	}
	if p.Reload == app.ReloadPending || p.Reload == app.ReloadRefused {
		found.Reload = p.Reload
	}
	if found.HasSync = p.HasSync && p.Role == app.FoundActive; found.HasSync {
		names := slices.Compact(slices.Sorted(slices.Values(p.Sync)))
		found.Sync = names[:min(len(names), maxSync)]
	}
	return found
}

// checkActive fails an active whose service has left that role behind its back, or has lost its data. It says whether the probe has found
// the service active with the unit's data.
func (a *agent) checkActive(w *watch, found *record.Probe) bool {
	i := w.of
	if found.Role != app.FoundActive {
		if found.Role != "" && w.wasActive {
			w.misses++
			if w.misses == maxMisses {
				a.do(crash{i.name, app.Active, "its probe says " + found.String()})
			}
		}
		return false
	}
	w.wasActive, w.misses = true, 0
	mark, peak := serviceOf(i.place.order.Order).Marks[i.name.App], w.floor.peak
	if peak.Epoch != i.slot.report.Epoch {
		peak = record.Peak{}
	}
	if promotion.Continues(mark, peak, found).Code != promotion.Eligible {
		a.do(crash{i.name, app.Active, "it has lost the unit's data: its probe says " + found.String()})
		return false
	}
	return true
}

// isStray says whether the service is active and must not be. Of a running standby this member knows that itself. Where nothing runs, only
// the leader knows whether the service is about to be adopted.
func (a *agent) isStray(i *instance) bool {
	w, r := i.watch, i.slot.report
	if w.found.Role != app.FoundActive || i.goal.Want == appctrl.Active || i.runsAs(app.Active) || r != nil && passing(r.Phase) {
		return false
	}
	return w.question.stray || i.runsAs(app.Standby)
}

// isUnleased says whether a member without a lease has to end a service, which socket activation or a boot may have started. No leader can
// tell it so, and another member may be active. A unit that has never been given out, or is in maintenance here, is active nowhere else.
func (a *agent) isUnleased(i *instance) bool {
	o, r := i.place.order.Order, i.slot.report
	controlled := i.runsAs(app.Active) || (r != nil && passing(r.Phase))
	return i.watch.found.Role == app.FoundActive && !controlled && o.Epoch > 0 && !o.Maintenance.Covers(a.self.Name) && !a.leftUnguarded(o)
}

func (a *agent) leftUnguarded(o *record.Order) bool {
	return o.Maintenance != nil && o.Maintenance.Unguarded == a.self.Name
}

// deposed goes on with the order that has waited. A standby starts again, since it has left the history that it followed.
func (a *agent) deposed(w *watch, err error) {
	i := w.of
	if w.undeposed = ""; err != nil {
		w.undeposed = "it cannot be demoted: " + record.OneLine(err.Error())
	}
	if w.ended {
		a.obey(i.place.order)
		return
	}
	if i.runsAs(app.Standby) {
		a.do(crash{i.name, app.Standby, "its probe has found it active"})
	}
	a.obey(i.place.order)
	w.deposes++
	if w.deposes == 1 {
		a.pause(w, 0)
		return
	}
	a.pause(w, w.rules.Services.Probes[i.name.App].Interval.Std())
}
