package planner_test

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// obey lets every instance do what it was ordered, and prints the reports that are new.
func (w *world) obey(t *testing.T, d *datadriven.TestData) string {
	t.Helper()
	return w.carryOut(obeyArgs(t, d))
}

// obeyArgs reads who obeys, nil for all, and what is handed over.
func obeyArgs(t *testing.T, d *datadriven.TestData) (only []string, handover string) {
	t.Helper()
	for _, arg := range d.CmdArgs {
		switch arg.Key {
		case "only":
			only = arg.Vals
		case "handover":
			handover = arg.Vals[0]
		default:
			d.Fatalf(t, "%s: %s", d.Cmd, arg.Key)
		}
	}
	return only, handover
}

// carryOut lets the members do what they were ordered, and returns the reports that are new.
func (w *world) carryOut(only []string, handover string) string {
	var out strings.Builder
	for _, u := range w.units() {
		for _, m := range w.members {
			if m.State != model.Up || (only != nil && !slices.Contains(only, m.Member.Name)) {
				continue
			}
			lacks := w.standsByFormer(u, m.Member)
			for _, r := range obedient(u, w.orders[u.Name], m.Member, []byte(handover)) {
				if _, had := w.last(r.Member, r.Instance); lacks && !had && r.Role == app.Standby {
					continue
				}
				w.define(&r, u)
				if had, ok := w.last(r.Member, r.Instance); ok && reflect.DeepEqual(had, r) || !ok && r.Phase == record.Idle ||
					had.Phase == record.Completed && had.Epoch == r.Epoch { // it says no more
					continue
				}
				w.report(r)
				out.WriteString(showReport(r))
			}
		}
	}
	return out.String()
}

// settleWithin is after how many plans a cluster in which everybody obeys has to be at rest.
const settleWithin = 100

// settle plans, and lets everybody obey, until nothing changes. It prints all steps in their order, and where that has led.
func (w *world) settle(t *testing.T, d *datadriven.TestData) string {
	t.Helper()
	only, handover := obeyArgs(t, d)
	seen := planner.Outlook{}
	if only == nil && handover == "" {
		from := w.spec
		if w.applied != nil { // what a dry run would have said
			from = w.applied
		}
		p := planner.New(from, from.Units())
		p.Look(w.view())
		if w.applied != nil {
			p.Follow(w.spec, w.spec.Units())
			w.applied = nil
		}
		seen = p.Foresee(w.now, 0)
	}
	var steps []model.Step
	var wishes strings.Builder
	for range settleWithin {
		p := w.plan(t)
		steps = append(steps, p.Steps...)
		printWishes(&wishes, p.Wishes)
		if news := w.carryOut(only, handover); len(p.Steps) > 0 || len(p.Wishes) > 0 || news != "" {
			continue
		}
		p.Steps = steps
		if alarms := p.Alarms; only == nil && handover == "" && (!reflect.DeepEqual(seen.Steps, steps) || !reflect.DeepEqual(seen.Alarms, alarms)) {
			t.Errorf("%s: foreseen (-) and seen (+):\n%s", d.Pos, difference(planner.Whole{Steps: seen.Steps, Alarms: seen.Alarms}, planner.Whole{Steps: steps, Alarms: alarms}))
		}
		return w.print(p) + wishes.String()
	}
	d.Fatalf(t, "no rest after %d plans: %v", settleWithin, steps)
	return ""
}

// tally settles, and prints how many units each member is active for and stands by for, and how many steps of a kind that took.
func (w *world) tally(t *testing.T, d *datadriven.TestData) string {
	t.Helper()
	kinds := map[string]int{}
	alarms := 0
	for range settleWithin {
		p := w.plan(t)
		for _, s := range p.Steps {
			kind, _, _ := strings.Cut(s.What, " ")
			kinds[kind]++
		}
		alarms = len(p.Alarms)
		if news := w.carryOut(nil, ""); len(p.Steps) == 0 && news == "" {
			return fmt.Sprintf("%s%d alarms\n%s", counted(kinds), alarms, w.held())
		}
	}
	d.Fatalf(t, "no rest after %d plans", settleWithin)
	return ""
}

func counted(kinds map[string]int) string {
	var out strings.Builder
	for _, kind := range slices.Sorted(maps.Keys(kinds)) {
		fmt.Fprintf(&out, "%d times %s\n", kinds[kind], kind)
	}
	return out.String()
}

// held says what each member holds.
func (w *world) held() string {
	actives, standbys := map[string]int{}, map[string]int{}
	for _, o := range w.orders {
		if o.Active != nil {
			actives[o.Active.Member.Name]++
		}
		for _, member := range o.Standby {
			standbys[member.Name]++
		}
	}
	var out strings.Builder
	for _, name := range slices.Sorted(maps.Keys(w.spec.Members)) {
		fmt.Fprintf(&out, "%s: active for %d, stands by for %d\n", name, actives[name], standbys[name])
	}
	return out.String()
}
