package planner_test

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// follow changes the specification, and leaves everything else as it is.
func (w *world) follow(s *spec.Spec) {
	if w.former == nil {
		w.former = map[model.Unit]spec.Unit{}
	}
	for _, u := range w.spec.Units().All {
		w.former[u.Name] = u
	}
	w.applied = w.spec
	w.applies++
	if w.spec = s; w.steady != nil {
		w.steady.Follow(s, s.Units())
	}
	stages := maps.Clone(w.stages) // those of a unit that is removed before anything was ordered are forgotten, also if it comes back
	maps.DeleteFunc(stages, func(name model.Unit, _ []planner.Stage) bool {
		order := w.orders[name]
		_, has := s.Units().Find(name)
		return !has && order.Empty()
	})
	w.stages = stages
}

// admit adds members of open types to the specification, which makes no version of it.
func (w *world) admit(t *testing.T, lines string) {
	t.Helper()
	admitted := maps.Clone(w.spec.Members)
	for line := range strings.Lines(lines) {
		words := strings.Fields(line)
		m := spec.Member{Labels: map[string]string{}, Capacity: map[string]int{}}
		for _, word := range words[1:] {
			key, value, _ := strings.Cut(word, "=")
			if n, err := strconv.Atoi(value); err == nil {
				m.Capacity[key] = n
			} else if key == "type" {
				m.Type = value
			} else {
				m.Labels[key] = value
			}
		}
		admitted[words[0]] = m
	}
	w.spec = w.spec.With(admitted)
	if w.steady != nil {
		w.steady.Follow(w.spec, w.spec.Units())
	}
}

// units are those of the specification, and those of former ones that there are orders or reports of.
func (w *world) units() []spec.Unit {
	units := w.spec.Units()
	all := slices.Clone(units.All)
	for _, name := range slices.SortedFunc(maps.Keys(w.former), model.Unit.Compare) {
		if _, has := units.Find(name); !has {
			all = append(all, w.former[name])
		}
	}
	return all
}

// A place is where an instance runs.
type place struct {
	member   model.Member
	instance model.Instance
}

// running are the applications that a member may run of a unit: what was activated stays until it ends.
func running(u spec.Unit, o record.Order) []string {
	names := u.Run
	for _, a := range []*record.Activation{o.Active, o.Previous} {
		if a == nil {
			continue
		}
		for _, name := range a.Apps {
			if !slices.Contains(names, name) {
				names = append(slices.Clone(names), name)
			}
		}
	}
	return names
}

// define completes the report of an instance that has done what it was ordered: what runs goes on by the definition that it has, also when
// it takes over, until it is told to start anew.
func (w *world) define(r *record.Report, u spec.Unit) {
	at := place{r.Member, r.Instance}
	was, known := w.last(r.Member, r.Instance)
	renewed := w.orders[u.Name].Renewal == record.Renewal{Member: r.Member, Definition: u.Definition}
	goesOn := known && was.Phase == record.Running && (was.Role == app.Active && was.Epoch == r.Epoch || was.Role == app.Standby && !renewed)
	switch {
	case r.Phase != record.Running:
	case goesOn:
		if r.Role == app.Standby || w.runs[at] != u.Definition {
			r.Definition = w.runs[at]
		}
	default:
		if w.runs == nil {
			w.runs = map[place]model.Definition{}
		}
		if w.runs[at] = u.Definition; r.Role == app.Standby {
			r.Definition = u.Definition
		}
	}
}

// standsByFormer says whether a member goes on standing by for a unit by a former definition. One that does not any more withdraws what it
// said of applications that the unit has not.
func (w *world) standsByFormer(u spec.Unit, member model.Member) bool {
	o := w.orders[u.Name]
	former := slices.ContainsFunc(w.reports, func(r record.Report) bool {
		return r.Member == member && r.Instance.Unit == u.Name && r.Phase == record.Running && r.Role == app.Standby && r.Definition != u.Definition
	})
	if former && slices.Contains(o.Standby, member) && o.Renewal != (record.Renewal{Member: member, Definition: u.Definition}) {
		return true
	}
	for _, r := range slices.Clone(w.reports) {
		if r.Member == member && r.Instance.Unit == u.Name && r.Role == app.Standby && !slices.Contains(running(u, o), r.Instance.App) {
			w.report(record.Report{Member: member, Instance: r.Instance})
		}
	}
	return false
}
