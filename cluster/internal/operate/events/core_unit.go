package events

import (
	"slices"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// nothing is the order of a unit that has none.
var nothing = &record.Order{}

// order tells what is new for the active of a unit.
func (t *teller) order(o store.Order) {
	u := t.units[o.Unit]
	if u == nil {
		u = &told{order: nothing}
		t.units[o.Unit] = u
	}
	was, is := u.order, o.Order
	if o.Erased {
		is = nothing
		delete(t.units, o.Unit)
	}
	u.order = is
	tell := func(member, what, why string) {
		t.tell(model.Occurrence{Kind: model.UnitChanged, Units: of(o.Unit), Member: member, What: what, Why: why})
	}
	a := is.Active
	switch {
	case a == nil && was.Active != nil:
		tell(was.Active.Member.Name, "has no active member", is.Cause)
	case a == nil:
	case was.Active == nil || was.Active.Epoch != a.Epoch || was.Active.Member != a.Member:
		u.starts = slices.Clone(a.Apps)
		what := "is to be active on " + a.Member.Name
		if a.Kind != app.Normal {
			what += ": " + a.Kind.String() + " from " + a.From
		}
		tell(a.Member.Name, what, a.Why)
	case !is.LostAt.IsZero() && was.LostAt.IsZero():
		tell(a.Member.Name, "has lost "+a.Member.Name+", which was active", is.Cause)
	case is.LostAt.IsZero() && !was.LostAt.IsZero():
		tell(a.Member.Name, "is still active on "+a.Member.Name+", which is in contact again", "")
	case is.Quiesce && !was.Quiesce && is.Target == a.Member:
		tell(a.Member.Name, "is to start again on "+a.Member.Name, is.Cause)
	case is.Quiesce && !was.Quiesce:
		tell(a.Member.Name, "is to leave "+a.Member.Name+" for "+is.Target.Name, is.Cause)
	}
}

// report tells that a unit runs, once all its applications do, and that one has failed.
func (t *teller) report(r *record.Report) {
	u := t.units[r.Instance.Unit]
	if u == nil {
		return
	}
	if r.Phase == record.Failed {
		if failure := r.Member.String() + r.Instance.App + r.Err; failure != u.failure {
			u.failure = failure
			t.tell(model.Occurrence{Kind: model.InstanceFailed, Units: of(r.Instance.Unit), Member: r.Member.Name, What: r.Instance.App + " has failed on " + r.Member.Name, Why: r.Err})
		}
		return
	}
	a := u.order.Active
	if a == nil || r.Phase != record.Running || r.Role != app.Active || r.Member != a.Member || r.Epoch != a.Epoch {
		return
	}
	u.failure = ""
	i := slices.Index(u.starts, r.Instance.App)
	if i < 0 {
		return
	}
	if u.starts = slices.Delete(u.starts, i, i+1); len(u.starts) == 0 {
		t.tell(model.Occurrence{Kind: model.UnitChanged, Units: of(r.Instance.Unit), Member: r.Member.Name, What: "runs on " + r.Member.Name})
	}
}
