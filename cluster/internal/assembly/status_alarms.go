package assembly

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly/fitness"
	"github.com/gendac/gendac/cluster/internal/control/leader"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/plural"
	"github.com/gendac/gendac/cluster/model"
)

const (
	// bootstrapTold is for how long after it a bootstrap is an alarm.
	bootstrapTold = 10 * time.Minute

	// lastKnown goes before what a leader said that is none any more.
	lastKnown = "last known: "
)

// alarms begin with what keeps the members from having a leader, or from keeping the log.
func (k knowledge) alarms() []admin.Alarm {
	var alarms []admin.Alarm
	if k.view.LogLoss.Any() {
		alarms = append(alarms, admin.Alarm{Severity: admin.Critical, Since: k.problemSince, Text: lossAlarm(k.view.LogLoss)})
	}
	if k.view.Problem != "" && k.view.Problem != k.view.LogLoss.String() {
		problem := fitness.ProblemAlarm(k.view, k.problemSince)
		if !k.led() {
			problem.Severity, problem.Remedy = admin.Critical, "start the members that are lost, or repair the network between them"
		}
		if !k.led() && k.unadmitted && k.view.Phase == genleader.Gathering {
			problem.Remedy = `see the alarm "waits for admission"`
		}
		alarms = append(alarms, problem)
	}
	if age := k.now.Sub(k.view.Bootstrapped); !k.view.Bootstrapped.IsZero() && age < bootstrapTold && age > -bootstrapTold {
		alarms = append(alarms, admin.Alarm{
			Severity: admin.Notice, Since: k.view.Bootstrapped, Remedy: "nothing, if that was intended; otherwise stop the cluster, and restore the last backup: gendac restore FILE",
			Text: fmt.Sprintf("bootstrap: the cluster began at %s, %s; new epochs are higher than all earlier ones", k.view.Bootstrapped.Format(time.RFC3339), originOf(k.wishes)),
		})
	}
	alarms = append(alarms, pauseNotices(k.wishes)...)
	alarms = append(alarms, fitness.StallAlarms(k.view)...)
	alarms = append(alarms, k.oddities()...)
	for _, a := range k.records.Membership.Alarms {
		alarms = append(alarms, k.advised(a))
	}
	if k.records.Membership.More > 0 {
		alarms = append(alarms, admin.Alarm{Severity: admin.Notice, Text: "and " + plural.Of(k.records.Membership.More, "more alarm")})
	}
	return alarms
}

// advised is an alarm of the leader, with what to do.
func (k knowledge) advised(a model.Alarm) admin.Alarm {
	known := a.Kind()
	told := admin.Alarm{Severity: known.Severity, Name: a.Name, Since: k.alarmed[model.Alarm{Unit: a.Unit, Name: a.Name}], Text: a.String(), Remedy: known.Remedy}
	if o := k.records.Orders[a.Unit].Order; a.Name == planner.NotActive && o != nil && isHeldInMaintenance(o) {
		told.Remedy = "nothing restarts or fails over during a maintenance: start the unit's member if it is down, or end the maintenance with gendac unmaintain"
	}
	if a.Unit != (model.Unit{}) {
		told.Unit = a.Unit.String()
		told.Remedy = strings.ReplaceAll(told.Remedy, "UNIT", told.Unit)
	}
	if !k.led() {
		told.Text = lastKnown + told.Text
	}
	return told
}

// isHeldInMaintenance reports whether a unit is in maintenance on the member that is its active, or was so last.
func isHeldInMaintenance(o *record.Order) bool {
	if last := cmp.Or(o.Active, o.Previous); last != nil {
		return o.Maintenance.Covers(last.Member.Name)
	}
	return o.Maintenance.Covers(o.Last)
}

// oddities are changes of instances that no controller should make, as each member in contact tells them.
func (k knowledge) oddities() (alarms []admin.Alarm) {
	for member, said := range k.records.Members {
		for _, odd := range said.Odd {
			if !k.gone(member) {
				alarms = append(alarms, admin.Alarm{
					Severity: admin.Notice,
					Text:     member.Name + ": a bug of gendac: an instance went from " + odd + ", which no controller should do: report it, with the journal",
				})
			}
		}
	}
	slices.SortFunc(alarms, func(a, b admin.Alarm) int { return strings.Compare(a.Text, b.Text) })
	return alarms
}

// Severity returns the severity of an alarm of the leader.
func Severity(alarm string) string { return model.AlarmKindOf(alarm).Severity }

// CountAlarms counts the leader's alarms by kind, if this member leads.
func (n *Member) CountAlarms(ctx context.Context) (map[planner.AlarmKind]int, error) {
	if n.thin != nil { // it never leads
		return map[planner.AlarmKind]int{}, nil
	}
	return leader.CountAlarms(ctx, n.cfg.System, n.leaderPID.Load())
}
