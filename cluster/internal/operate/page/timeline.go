package page

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/plural"
	"github.com/gendac/gendac/cluster/model"
)

// A bar is drawn beside the number that it stands for. X and Width are in percent.
type bar struct{ X, Width float64 }

func barOf(from, length, whole time.Duration) bar {
	const thinnest = 0.5
	scale := (100 - thinnest) / float64(max(whole, 1))
	return bar{float64(from) * scale, float64(length)*scale + thinnest}
}

type outage struct {
	model.Event
	Bar bar
}

// outagesOf returns the events that name a unit, the latest first. An event names only its first units: unsure says that a later one may
// have moved this unit too.
func outagesOf(name model.Unit, history []model.Event) (all []outage, unsure bool) {
	longest := time.Duration(0)
	for _, e := range slices.Backward(history) {
		if slices.Contains(e.Units, name) && len(all) < mostOutages {
			all, longest = append(all, outage{Event: e}), max(longest, e.Longest)
		}
		unsure = unsure || len(all) == 0 && e.Count > len(e.Units)
	}
	for i := range all {
		all[i].Bar = barOf(0, all[i].Longest, longest)
	}
	return all, unsure
}

// sparkline returns the points of a line through the outages, the oldest on the left, in a square of 100. One outage makes no line.
func sparkline(outages []outage) (points string) {
	if len(outages) < 2 {
		return ""
	}
	for i, o := range outages {
		points += fmt.Sprintf("%d,%.0f ", 100-100*i/(len(outages)-1), 100-o.Bar.Width)
	}
	return points
}

// A stage is a part of a failover or a switchover.
type stage struct {
	Member, What string
	Took         time.Duration
	Bar          bar
}

// stagesOf divides the move that led to the present activation. It compares no clocks of different members: each stage is measured by one
// member, and the order is that of cause and effect. The leader's stage is what is left of the outage.
func stagesOf(now admin.Group, outages []outage, journals []journal) []stage {
	if len(outages) == 0 || now.Phase != record.Running.String() {
		return nil
	}
	e := outages[0].Event
	if (app.Start{Kind: e.Kind, From: e.From.Name}).String() != now.Start {
		return nil // the history does not have this move, or not yet
	}
	var before, after []stage
	for _, j := range journals {
		if j.Member == e.From.Name && e.Kind == app.Takeover {
			before = j.stage("stop, and hand over", appctrl.Quiesce, now.Epoch-1, appctrl.Quiesced)
		}
		if j.Member == now.Active {
			after = j.stage("start as active", appctrl.Active, now.Epoch, appctrl.Running)
		}
	}
	if after == nil {
		return nil
	}
	leader := stage{Member: e.Leader.Name + " as leader", What: "plan, commit, hear the reports", Took: e.Longest}
	switch {
	case e.Kind == app.Failover:
		leader.What = "notice the loss, wait until " + e.From.Name + " cannot act, " + leader.What
	case e.Kind == app.Takeover && before == nil:
		leader.What = "wait until " + e.From.Name + " has stopped, " + leader.What
	}
	if e.Count > 1 {
		leader.What += " (at most: for the slowest of " + plural.Of(e.Count, "unit") + ")"
	}
	measured := time.Duration(0)
	for _, s := range slices.Concat(before, after) {
		measured += s.Took
	}
	leader.Took = max(0, leader.Took-measured)
	all, at := slices.Concat(before, []stage{leader}, after), time.Duration(0)
	for i, s := range all {
		all[i].Bar, at = barOf(at, s.Took, measured+leader.Took), at+s.Took
	}
	return all
}

// stage measures from when the first instance was given a goal until the last one had reached it. It returns none if the journal lacks that.
func (j journal) stage(what string, want appctrl.Want, epoch uint64, reached appctrl.Phase) []stage {
	var begins, ends []time.Time
	given, done := map[string]bool{}, map[string]bool{}
	for _, e := range j.Entries {
		var goal appctrl.Goal
		if !given[e.Instance] && e.Input.Kind == "Goal" && json.Unmarshal(e.Input.Event, &goal) == nil && goal.Want == want && goal.Epoch == epoch {
			given[e.Instance], begins = true, append(begins, e.Time)
		}
		if given[e.Instance] && !done[e.Instance] && e.To == reached && e.From != reached {
			done[e.Instance], ends = true, append(ends, e.Time)
		}
	}
	if len(ends) == 0 || len(ends) < len(begins) {
		return nil
	}
	took := slices.MaxFunc(ends, time.Time.Compare).Sub(slices.MinFunc(begins, time.Time.Compare))
	return []stage{{Member: j.Member, What: what, Took: took}}
}
