package planner

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/gendac/gendac/cluster/internal/promotion"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// unpromotable puts the verdict on a member into words; empty if it is eligible. With lost, the present active cannot hand over.
func (t *turn) unpromotable(member model.Member, lost bool) string {
	v := t.judge(member, occasion(lost))
	switch {
	case v.eligible():
		return ""
	case v.app == "":
		return member.Name + " has not been probed since the unit lost its active"
	}
	return v.app + " at " + member.Name + " " + describeVerdict(v.Verdict, t.record(v.app), t.copyAt(member, v.app))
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
		return "is empty, and " + r.Holder + " had data when it was active"
	case promotion.OtherData:
		return "holds the database " + p.Database + ", and the unit's is " + r.Mark.Database
	case promotion.Refuses:
		return "is not promotable: " + cmp.Or(p.Reason, "its probe says so")
	case promotion.NoPosition:
		return "does not tell its position"
	case promotion.NotFollowing:
		return "has not followed " + r.Holder + ", which was active last"
	case promotion.Diverged:
		return "is on the history " + p.History + ", which does not lead to " + v.Needs.History + " of " + r.Holder
	case promotion.Ahead:
		return fmt.Sprintf("has writes that the active has lost, from %d to %d of %s, and does not follow before its data is removed",
			v.Needs.Position, v.Has, v.Needs.History)
	case promotion.Behind:
		return fmt.Sprintf("is too far behind: at %d, and %s had %d in epoch %d", v.Has, r.Holder, v.Needs.Position, max(r.Mark.Epoch, r.Mark.Peak.Epoch))
	case promotion.NotInSync:
		return "is not in sync with " + r.Holder + ", which may have acknowledged writes without it"
	case promotion.Lags:
		return fmt.Sprintf("is %v behind, and max_lag is %v", spec.Duration(c.Lag), spec.Duration(r.MaxLag))
	case promotion.NoLag:
		return "tells neither a position nor a lag, and the group has a max_lag"
	}
	return ""
}

func (t *turn) forceCommand(name string) string {
	return fmt.Sprintf("To promote it anyway, and lose what it lacks: gendac move %v %s --force", t.name, name)
}

func describeMark(application string, m model.Mark) string {
	text := fmt.Sprintf("%s at %d", application, m.Position)
	if m.HasSync {
		text = application + " in sync with " + cmp.Or(strings.Join(m.Sync, ", "), "nobody")
	} else if m.History != "" {
		text += " of " + m.History
	}
	if m.Database != "" {
		text += " (database " + m.Database + ")"
	}
	return text
}

// positions is what the probes have found at a member, in brackets; nothing without probes.
func (t *turn) positions(member model.Member) string {
	var texts []string
	for _, name := range t.probed() {
		if p := t.probe(member, name); p != &unprobed {
			texts = append(texts, name+": "+p.String())
		}
	}
	if len(texts) == 0 {
		return ""
	}
	return " [" + strings.Join(texts, "; ") + "]"
}
