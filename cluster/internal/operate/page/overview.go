package page

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
	"github.com/gendac/gendac/cluster/internal/operate/wishes"
	"github.com/gendac/gendac/cluster/internal/plural"
	"github.com/gendac/gendac/cluster/model"
)

// Up to so many units and members, the overview explains each unit and foresees the loss of each member. Each answer costs a plan of all units.
const (
	fewUnits   = 12
	fewMembers = 7
)

const mostAlarms = 10 // that are shown until the visitor asks for all

type overview struct {
	admin.Overview
	Tone, Verdict string
	Doctor        string // the verdict of "gendac doctor"; empty if that succeeds
	Quorum        quorum
	Small         bool // the units are shown as a matrix
	Filtered      bool
	NoMatch       error // the filter names what there is not
	Machines      []machine
	Rows          []unitRow
	Next          string // the following page is after this unit
	Last          *model.Event
	Holding       []model.Wish
	MoreAlarms    int
	Halted        int // how many of the Rows are halted
}

// MayHaveMoreGroups says that the API has counted as many groups as it does at most.
func (o *overview) MayHaveMoreGroups() bool { return len(o.Groups) == admin.MostGroups }

// Worst is the text of the most urgent alarm, unless that is a notice.
func (o *overview) Worst() string {
	if len(o.Alarms) == 0 || o.Alarms[0].Severity == admin.Notice {
		return ""
	}
	return o.Alarms[0].Text
}

// A machine is a member, what it has, and what its loss would mean.
type machine struct {
	admin.Member
	Load   admin.Load
	IfLost *forecast
}

type unitRow struct {
	admin.Unit
	Why string
}

// On is what the unit is on a member, in one word.
func (u unitRow) On(member string) string {
	switch {
	case u.Lost == member:
		return "lost"
	case u.Active == member && u.Phase == record.Running.String():
		return "active"
	case u.Active == member:
		return u.Phase
	case !slices.Contains(u.Standby, member):
		return ""
	}
	for _, i := range u.Instances {
		if i.Member == member && i.Phase != record.Running.String() && i.Phase != record.Idle.String() {
			return i.Phase
		}
	}
	return "standby"
}

func loadOverview(ctx context.Context, v *visit) (any, error) {
	all, err := v.Client.Overview(ctx, admin.Selection{}) // a filter must not hide an alarm
	if err != nil {
		return nil, err
	}
	what := admin.Selection{Group: v.Q("group"), Member: v.Q("member"), Phase: v.Q("phase"), Role: v.Q("role"), Prefix: v.Q("prefix")}
	o := &overview{Overview: all, Quorum: quorumOf(all.Status), Filtered: !what.All(), Small: all.Units <= fewUnits && len(all.Members) <= fewMembers}
	v.Alarms = all.Alarms
	found, err := v.findings(ctx, all)
	if err != nil {
		return nil, err
	}
	o.Alarms, o.Doctor = withFindings(all.Alarms, found), adminserver.Verdict(found)
	o.Tone, o.Verdict = verdict(o.Overview)
	if len(o.Alarms) > mostAlarms && !v.Query.Has("alarms") {
		o.Alarms, o.MoreAlarms = o.Alarms[:mostAlarms], len(o.Alarms)-mostAlarms
	}
	for i, m := range all.Status.Members {
		o.Machines = append(o.Machines, machine{Member: m, Load: all.Members[i]})
	}
	switch o.Rows, o.Next, err = v.units(ctx, what); {
	case errors.Is(err, admin.ErrUnknownGroup):
		o.NoMatch = err
	case err != nil:
		return nil, err
	case all.Units == 1 && len(o.Rows) == 1 && o.Rows[0].Phase == record.Running.String() && all.Status.Leader != "":
		o.Verdict = o.Rows[0].Name + " is active on " + o.Rows[0].Active
	}
	if !o.Filtered && v.Q("after") == "" {
		troubled, err := v.troubledUnits(ctx, all)
		if err != nil {
			return nil, err
		}
		o.Rows = troubledFirst(troubled, o.Rows)
	}
	history, err := v.Client.Controls().History(ctx)
	if err != nil {
		return nil, err
	}
	if len(history) > 0 {
		o.Last = &history[len(history)-1]
	}
	if o.Holding, err = v.holding(ctx, func(model.Wish) bool { return true }); err != nil {
		return o, err
	}
	for _, u := range o.Rows {
		if wishes.UnitState(u.Group, v.Wishes) != u.Phase {
			o.Halted++
		}
	}
	if !o.Small {
		return o, nil
	}
	return o, o.explain(ctx, v)
}

// explain adds why each unit is where it is, and what the loss of each member would mean.
func (o *overview) explain(ctx context.Context, v *visit) (err error) {
	for i := range o.Rows {
		unit, err := unitNamed(o.Rows[i].Name)
		if err != nil {
			return err
		}
		e, err := v.Client.Controls().Why(ctx, unit)
		if o.Rows[i].Why = e.Why; err != nil {
			o.Rows[i].Why = err.Error()
		}
	}
	for i, m := range o.Machines {
		if o.Machines[i].IfLost, err = v.ifLost(ctx, o.Status, m.Name); err != nil {
			return err
		}
	}
	return nil
}

// units returns one page of units, and the unit after which the next page begins.
func (v *visit) units(ctx context.Context, what admin.Selection) (rows []unitRow, next string, err error) {
	for u, err := range v.Client.UnitsAfter(ctx, what, v.Q("after")) {
		if err != nil {
			return nil, "", err
		}
		if len(rows) == pageRows {
			return rows, rows[pageRows-1].Name, nil
		}
		rows = append(rows, unitRow{Unit: u})
	}
	return rows, "", nil
}

// holding returns the wanted wishes that are in force, and the one that the visitor has just asked for, whatever has become of it.
func (v *visit) holding(ctx context.Context, wanted func(model.Wish) bool) ([]model.Wish, error) {
	all, err := v.Client.Controls().Wishes(ctx)
	v.Wishes = all
	return slices.DeleteFunc(slices.Clone(all), func(w model.Wish) bool { return !(w.Holds() && wanted(w)) && fmt.Sprint(w.ID) != v.Q("wish") }), err
}

// verdict is the state of the cluster in a few words, and its tone.
func verdict(o admin.Overview) (tone, text string) {
	running, completed := 0, 0
	for _, c := range o.Phases {
		switch c.Phase {
		case record.Running.String():
			running = c.Units
		case record.Completed.String():
			completed = c.Units
		}
	}
	text = fmt.Sprintf("%d of %s running", running, plural.Of(o.Units, "unit"))
	has := func(severity string) bool {
		return slices.ContainsFunc(o.Alarms, func(a admin.Alarm) bool { return a.Severity == severity })
	}
	switch {
	case o.Status.Leader == "" && o.Status.Lease <= 0:
		return "bad", "No leader: nothing runs on " + o.Status.Member
	case o.Status.Leader == "":
		return "bad", "No leader"
	case has(admin.Critical):
		return "bad", text
	case has(admin.Warning) || running+completed < o.Units:
		return "warn", text
	default:
		return "good", text
	}
}

// A quorum is how many voters there are, and how many of them are up.
type quorum struct{ Voters, Up int }

func quorumOf(s admin.Status) (q quorum) {
	for _, m := range s.Members {
		if m.Voter {
			q.Voters++
			if m.State == model.Up.String() {
				q.Up++
			}
		}
	}
	return q
}

// Spare is how many more voters may be lost. It is negative without a majority.
func (q quorum) Spare() int { return q.Up - q.Voters/2 - 1 }
