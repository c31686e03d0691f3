package fitness

import (
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/plumbing/hangs"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// HangAlarms names the first abandoned tree of each group on one member.
func HangAlarms(hangs []hangs.Hang) []admin.Alarm {
	return firstOfEachGroup(hangs, model.AlarmActorHung, ", and was abandoned")
}

// SlowAlarms names the first application of each group on one member whose stop, message or router takes long, and the first such router
// that belongs to no group.
func SlowAlarms(slow []hangs.Hang) []admin.Alarm {
	return firstOfEachGroup(slow, model.AlarmActorSlow, "")
}

// DownAlarms names the first persistent actor of each group on one member that is down, and the first one that belongs to no group.
func DownAlarms(down []hangs.Hang) []admin.Alarm {
	return firstOfEachGroup(down, model.AlarmActorDown, "")
}

func firstOfEachGroup(hangs []hangs.Hang, name, fate string) (alarms []admin.Alarm) {
	for _, h := range hangs {
		group, _, _ := strings.Cut(h.Instance, "/")
		if !slices.ContainsFunc(alarms, func(a admin.Alarm) bool { return a.Unit == group }) {
			alarms = append(alarms, groupAlarm(name, group, h.Since, h.Why+fate))
		}
	}
	return alarms
}

// Obstructs reports whether an abandoned application seems to keep its unit down: the instance runs nowhere, and a later attempt on the same
// member has failed. A failure that only repeats the hang does not count, since a new process would repeat it too.
func Obstructs(hang hangs.Hang, self model.Member, order *record.Order, reports []*record.Report) bool {
	runs := func(r *record.Report) bool {
		isPresent := order.Active != nil && r.Member == order.Active.Member && r.Epoch == order.Active.Epoch
		serves := r.Role == app.Active && r.Phase == record.Running
		return isPresent && serves && r.Instance.String() == hang.Instance
	}
	failedSince := func(f record.Failure) bool {
		repeatsHang := strings.Contains(f.Err, "not well") || (!hang.HasRun && strings.Contains(f.Err, "start did not return"))
		isOwn := f.Member == self && f.Instance.String() == hang.Instance
		return isOwn && f.Epoch > hang.Epoch && !repeatsHang
	}
	return !order.Quiesce && !slices.ContainsFunc(reports, runs) && slices.ContainsFunc(order.Failures, failedSince)
}

// writePatience is how long a write to a journal may take before only the end of its process is expected to end it.
const writePatience = 2 * time.Minute

// HoldsUnit reports whether the write in flight of an actor that is down has kept the successor of its instance from starting for too long.
func HoldsUnit(down hangs.Hang, self model.Member, order *record.Order, reports []*record.Report, now time.Time) bool {
	isHeld := func(r *record.Report) bool {
		isConfirmed := r.Epoch <= order.Stopped[self.Name].Epoch
		isOwn := r.Member == self && r.Instance.String() == down.Instance
		return isOwn && r.StopFailed && !isConfirmed
	}
	return now.Sub(down.Since) >= writePatience && slices.ContainsFunc(reports, isHeld)
}
