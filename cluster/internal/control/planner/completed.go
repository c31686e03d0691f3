package planner

import (
	"cmp"
	"slices"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// completed says whether all applications of a unit have ended for good.
func completed(o *record.Order, r *rules) bool {
	return len(o.Completed) > 0 && !slices.ContainsFunc(r.Run, func(name string) bool { return !slices.Contains(o.Completed, name) })
}

// noteCompleted keeps which applications have ended for good, so that nothing starts them again: not a later leader, nor another
// member that the unit moves to. When all have, the unit has an end, too. A restart that is under way begins anew all the same.
func (t *turn) noteCompleted() {
	o, a := &t.order, t.last()
	if a == nil {
		return
	}
	for _, name := range t.runOf(a) {
		r, answered := t.report(a.Member, name, a.Epoch)
		if answered && r.Epoch == a.Epoch && r.Phase == record.Completed && !slices.Contains(o.Completed, name) {
			o.Completed = append(o.Completed, name)
			t.step(name+" has completed", cmp.Or(record.OneLine(r.Err), "its work is done"))
		}
	}
	if !completed(o, t.rules) || len(t.works(t.runOf(a))) > 0 || restarts(o) && !t.gone(a.Member) {
		return
	}
	becomeVacant(o, a.Member.Name)
	o.Standby, o.MoveTo = nil, model.Member{}
	t.step("complete", "all of its applications have")
}

// beginAnew lets a unit start again that has completed, if a Restart was asked for.
func (t *turn) beginAnew() {
	w, o := t.asked.Command, &t.order
	if !isDue(w, o, t.now) || w.What != model.Restart || t.asked.Halted != nil || !completed(o, t.rules) {
		return
	}
	o.Wish, o.Completed = w.ID, nil
	t.step("begin anew", "a restart was asked for"+asker(w))
}
