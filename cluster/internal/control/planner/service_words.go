package planner

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/gendac/gendac/cluster/internal/control/planner/internal/selection"
	"github.com/gendac/gendac/cluster/internal/control/promotion"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// unpromotable puts the verdict on a member into words; empty if it is eligible. With lost, the present active cannot hand over.
func (v *voice) unpromotable(member model.Member, lost bool) string {
	verdict := v.judge(member, occasion(lost))
	switch {
	case verdict.eligible():
		return ""
	case verdict.app == "":
		return member.Name + " has not been probed since the unit lost its active"
	}
	return verdict.app + " at " + member.Name + " " + describeVerdict(verdict.Verdict, v.record(verdict.app), v.copyAt(member, verdict.app))
}

func describeVerdict(v promotion.Verdict, r promotion.Record, c promotion.Copy) string {
	p := c.Probe
	switch v.Code {
	case promotion.Eligible:
	case promotion.NotProbed:
		return "is in an unknown state: " + cmp.Or(p.Reason, "its probe does not say")
	case promotion.Stray:
		return "is active without an order"
	case promotion.Empty:
		if !r.Mark.HasData() {
			return "is empty, and another member has data"
		}
		return "is empty, and " + r.Holder + " had data when it was active"
	case promotion.OtherData:
		return "holds the database " + p.Database + ", and the unit's is " + r.Mark.Database
	case promotion.Refuses:
		return "is not promotable: " + cmp.Or(p.Reason, "its probe says so")
	case promotion.NoPosition:
		return "does not tell its position"
	case promotion.NotFollowing:
		return "has not followed " + r.Holder + ", which was active last"
	case promotion.Lapsed:
		return "was not seen to stand by while " + r.Holder + " was away in maintenance, so it may lack more than max_lag"
	case promotion.Diverged:
		return "is on the history " + p.History + ", which does not lead to " + v.Needs.History + " of " + r.Holder
	case promotion.Ahead:
		return fmt.Sprintf("has writes that the active has lost, from %d to %d of %s, and does not follow before its data is removed",
			v.Needs.Position, v.Has, v.Needs.History)
	case promotion.Behind:
		return fmt.Sprintf("is too far behind: at %d, and %s had %d in epoch %d", v.Has, r.Holder, v.Needs.Position, max(r.Mark.Epoch, r.Mark.Peak.Epoch))
	case promotion.NotInSync:
		return "is not in sync with " + r.Holder + ", which may have acknowledged writes without it"
	case promotion.Restarted:
		return "has restarted since it was in sync, so it may be an older copy: it waits to be compared with that of " + r.Holder
	case promotion.Uncompared:
		return "waits for " + v.Rival + " to tell its history, because the cluster's record of the data is missing or may be old"
	case promotion.Superseded:
		return "lacks writes that " + v.Rival + " has, of which the cluster has no record"
	case promotion.Unrecorded:
		return "has the history " + p.History + ", which the active lacks and the cluster has no record of, and does not follow before its data is removed"
	case promotion.Lags:
		return fmt.Sprintf("is %v behind, and max_lag is %v", spec.Duration(c.Lag), spec.Duration(r.MaxLag))
	case promotion.NoLag:
		return "tells neither a position nor a lag, and the group has a max_lag"
	}
	return ""
}

func (v *voice) forceCommand(name string) string {
	return fmt.Sprintf("To promote it anyway, and lose what it lacks: gendac move %v %s --force", v.of.name, name)
}

func describeMark(application string, m record.Mark) string {
	text := fmt.Sprintf("%s at %d", application, m.Position)
	if m.HasSync {
		text = application + " in sync with " + cmp.Or(strings.Join(m.Sync, ", "), "nobody")
	} else if m.History != "" {
		text += " of " + m.History
	}
	if m.Database != "" {
		text += " (database " + m.Database + ")"
	}
	if len(m.Lapsed) > 0 {
		text += ", and later writes that " + strings.Join(m.Lapsed, ", ") + " may lack"
	}
	return text
}

// positions is what the probes have found at a member, in brackets; nothing without probes.
func (v *voice) positions(member model.Member) string {
	var texts []string
	for _, name := range v.probed() {
		if p := v.of.probe(member, name); p != &unprobed {
			texts = append(texts, name+": "+p.String())
		}
	}
	if len(texts) == 0 {
		return ""
	}
	return " [" + strings.Join(texts, "; ") + "]"
}

// lacksOf says what a member has yet to get of that position; empty if nothing.
func (v *voice) lacksOf(member, from model.Member) string {
	for _, name := range v.probed() {
		p, goal := v.of.probe(member, name), v.of.probe(from, name)
		switch {
		case !v.trails(member, from, name):
		case goal.Stale || !goal.HasPosition:
			return fmt.Sprintf("the position of %s at %s is not known: its probe says %v", name, from.Name, goal)
		case promotion.Includes(p, goal):
			return fmt.Sprintf("%s at %s has replayed up to %d, and has yet to reach %d of %s", name, member.Name, p.Replayed, goal.Position, from.Name)
		case p.History != goal.History && p.History != "" && goal.History != "":
			return fmt.Sprintf("%s at %s is on the history %s, and has yet to join %s of %s", name, member.Name, p.History, goal.History, from.Name)
		default:
			return fmt.Sprintf("%s at %s is at %d, and has yet to reach %d of %s", name, member.Name, p.Position, goal.Position, from.Name)
		}
	}
	return ""
}

// strayService names a service that is active in the wrong place.
func (v *voice) strayService() string {
	member, name, found := v.stray()
	if !found {
		return ""
	}
	return fmt.Sprintf("%s at %s has no activation, and its probe says %v", name, member.Name, v.of.probe(member, name))
}

// behind says why a running unit does not move to a standby yet.
func (v *voice) behind(member model.Member) string {
	if lost := v.choice.LacksActive(); !v.qualifies(member, lost) {
		return v.unpromotable(member, lost) + ". " + v.forceCommand(member.Name)
	}
	return fmt.Sprintf("%s is %v behind, and max_lag is %v", member.Name, spec.Duration(v.of.lag(member)), v.of.rules.MaxLag)
}

// refused says why the probes refuse some members, and how to force the best of them.
func (v *voice) refused(members []model.Member) string {
	// Their rank changes with the load of other units, which must not change the text.
	members = slices.SortedFunc(slices.Values(members), func(a, b model.Member) int { return cmp.Compare(a.Name, b.Name) })
	var whys []string
	for _, member := range members {
		whys = append(whys, v.unpromotable(member, true))
	}
	best := slices.MinFunc(members, func(a, b model.Member) int {
		return cmp.Or(
			first(v.isForeign(a))-first(v.isForeign(b)),
			first(v.isSuperseded(a))-first(v.isSuperseded(b)),
			first(v.shares(b.Name))-first(v.shares(a.Name)),
			v.compareData(a, b),
		)
	})
	if holder := v.who.up(v.service().Holder); holder != (model.Member{}) {
		if code := v.choice.Dismissal(holder); code == selection.Blocked || code == selection.Barred {
			whys = append(whys, v.obstacle(selection.Verdict{Code: code}, holder).Why+", and was active last: withdraw that wish to use its data")
		}
	}
	if pinned := v.choice.Pinned; pinned != "" {
		whys = append(whys, fmt.Sprintf("no other member is promoted before the maintenance has ended, and nothing is left on %s: gendac confirm-stopped %v %[1]s", pinned, v.of.name))
	}
	if v.isForeign(best) {
		return fmt.Sprintf("%s. Bring a member with the data back, or restore it. To give all of it up: gendac move %v %s --force",
			strings.Join(whys, "; "), v.of.name, best.Name)
	}
	return fmt.Sprintf("%s. To promote %s anyway, and lose what it lacks: gendac move %v %[2]s --force", strings.Join(whys, "; "), best.Name, v.of.name)
}

// restart says what a unit waits for whose service has ended, and is to start again on the same member.
func (v *voice) restart() string {
	crash := v.service().Restart
	text := crash.App + " has ended on " + crash.Member.Name + " (" + crash.Err + "), and "
	if v.by.Maintenance.Covers(crash.Member.Name) {
		return text + "is not restarted before the maintenance ends"
	}
	return text + "its data there is judged before the next start" + v.positions(crash.Member)
}
