package planner

import (
	"maps"
	"slices"

	"github.com/gendac/gendac/cluster/internal/control/planner/internal/selection"
	"github.com/gendac/gendac/cluster/internal/control/planner/internal/vacancy"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// State that names something which the specification no longer has is dropped. Otherwise it would stay for ever, and take effect again
// when the name is reused.

// obsolete withdraws a standing wish whose member, mode or unit was removed; Open if it goes on.
func (p *Planner) obsolete(w *model.Wish) (model.WishState, model.Refusal, string) {
	if w.State != model.Done {
		return model.Open, "", ""
	}
	if code, why := p.unknown(w); code != "" {
		return model.Withdrawn, "", why + " any more"
	}
	if w.Member != "" && !p.isMember(w.Member) {
		return model.Withdrawn, "", w.Member + " is not a member of the specification any more"
	}
	return model.Open, "", ""
}

// forgetObsolete drops removed members and applications from the order of the unit.
func (t *turn) forgetObsolete() {
	o := &t.order
	if t.removed || (o.Stopped == nil && len(o.Absent)+len(o.Completed) == 0) {
		return
	}
	o.Absent = slices.DeleteFunc(o.Absent, func(a record.Absence) bool {
		if t.choice.IsCandidate(a.Member) {
			return false
		}
		t.step("keep no place for "+a.Member, "it is no longer a candidate")
		return true
	})
	for _, name := range slices.Sorted(maps.Keys(o.Stopped)) {
		if !t.isMember(name) && !needsConfirmation(name, o, t.reports, t.wishes.All()) {
			o.Stopped = maps.Clone(o.Stopped)
			delete(o.Stopped, name)
			t.step("forget the stop of "+name, "it is no longer a member")
		}
	}
	if len(o.Stopped) == 0 {
		o.Stopped = nil
	}
	o.Completed = slices.DeleteFunc(o.Completed, func(name string) bool {
		if slices.Contains(t.rules.Run, name) || slices.Contains(o.Apps(), name) {
			return false
		}
		t.step("forget that "+name+" has completed", "the unit no longer has it")
		return true
	})
}

// needsConfirmation says whether an activation, a report or a wish still refers to the confirmed stop of a member.
func needsConfirmation(name string, o *record.Order, reports []record.Report, wishes []model.Wish) bool {
	return selection.Tried(o, name) ||
		slices.ContainsFunc(reports, func(r record.Report) bool { return r.Member.Name == name }) ||
		slices.ContainsFunc(wishes, func(w model.Wish) bool { return w.Member == name && vacancy.Confirms(&w, o.Unit) })
}
