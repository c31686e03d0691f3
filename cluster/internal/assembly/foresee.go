package assembly

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly/fitness"
	"github.com/gendac/gendac/cluster/internal/control/leader"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/internal/deep"
	"github.com/gendac/gendac/cluster/placement"
	"github.com/gendac/gendac/cluster/spec"
)

// Foresee implements node.Control.Foresee.
func (c Control) Foresee(ctx context.Context, what admin.Supposition) (admin.Outlook, error) {
	if err := c.node.thin.observe(ctx); err != nil {
		return admin.Outlook{}, err
	}
	suppose, err := supposition(c.node.Specification(), what, c.node.cfg.Now())
	if err != nil {
		return admin.Outlook{}, err
	}
	f := c.node.forecaster()
	if what.Survival || len(suppose.Lost)+len(suppose.Killed) > 0 {
		f.groups = c.node.Groups.Survey(ctx)
	}
	return f.answer(ctx, suppose, what.Survival), nil
}

func outlook(seen planner.Outlook) admin.Outlook {
	return admin.Outlook{Steps: seen.Steps, Moved: seen.Moved, Alarms: seen.Alarms, Rest: seen.Rest}
}

// supposition is what the planner is told of what may happen.
func supposition(s *store.Specification, what admin.Supposition, now time.Time) (leader.Supposition, error) {
	suppose := leader.Supposition{Wishes: slices.Clone(what.Wishes), Within: admin.Ahead}
	if what.Survival && len(what.Lost)+len(what.Killed)+len(what.Wishes) > 0 {
		return suppose, fmt.Errorf("%w: survival goes with a specification, and not with lost members or wishes", admin.ErrBadRequest)
	}
	var err error
	if suppose.Lost, err = membersNamed(s.Spec, what.Lost); err != nil {
		return suppose, err
	}
	if suppose.Killed, err = membersNamed(s.Spec, what.Killed); err != nil {
		return suppose, err
	}
	for i, w := range what.Wishes {
		if w.At = now; w.By == "" {
			w.By = "somebody"
		}
		if err := checkWish(w); err != nil {
			return suppose, err
		}
		suppose.Wishes[i] = w
	}
	if what.Spec != nil {
		what.Spec = deep.Copy(what.Spec) // Validate fills in defaults
		if err := what.Spec.Validate(); err != nil {
			return suppose, fmt.Errorf("%w: %w", admin.ErrBadRequest, err)
		}
		next, err := store.NewSpecification(what.Spec)
		if err != nil {
			return suppose, fmt.Errorf("%w: %w", admin.ErrBadRequest, err)
		}
		suppose.Specification = next.With(s.Admissions)
	}
	return suppose, nil
}

// membersNamed checks the names of members, and replaces each LABEL=VALUE by the members that have it.
func membersNamed(s *spec.Spec, names []string) (members []string, err error) {
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		named := []string{name}
		if _, known := s.Members[name]; !known {
			label, value, _ := strings.Cut(name, "=")
			named = labelled(s, label, value)
		}
		if len(named) == 0 {
			return nil, fmt.Errorf("%w: %q", admin.ErrUnknownMember, name)
		}
		members = append(members, named...)
	}
	return members, nil
}

// labelled returns the members with a value of a label, sorted. An empty value is none.
func labelled(s *spec.Spec, label, value string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(s.Members)), func(name string) bool { return value == "" || s.Members[name].Labels[label] != value })
}

// A forecaster is what a member knows at one moment.
type forecaster struct {
	spec    *store.Specification
	view    genleader.View
	records store.Changes
	places  map[string]placement.Func
	now     time.Time
	groups  fitness.Quorums // of the program's Raft groups, if members are supposed lost
}

func (n *Member) forecaster() *forecaster {
	n.records.CatchUp()
	feed := n.records.Feed(store.Everything, func() {})
	defer feed.Close()
	return &forecaster{spec: n.Specification(), view: n.group.View(), records: feed.Take(), places: n.places, now: n.cfg.Now()}
}

func (f *forecaster) foresee(what leader.Supposition) planner.Outlook {
	return leader.Foresee(f.spec, f.view, f.records, f.places, f.now, what)
}

func (f *forecaster) answer(ctx context.Context, what leader.Supposition, survival bool) admin.Outlook {
	if survival {
		return admin.Outlook{Rest: true, Survival: f.survival(ctx, what.Specification)}
	}
	seen := outlook(f.foresee(what))
	seen.Alarms = append(seen.Alarms, f.groups.Foresee(slices.Concat(what.Lost, what.Killed))...)
	return seen
}

// foresee says what becomes of the cluster, from what this member knows.
func (n *Member) foresee(what leader.Supposition) planner.Outlook {
	return n.forecaster().foresee(what)
}

// ForeseeSaved is Foresee for records that were saved at a given time. The voters may be unknown.
func ForeseeSaved(saved map[string][]byte, voters []string, at time.Time, what admin.Supposition) (admin.Outlook, error) {
	records, err := store.Read(saved)
	if err != nil {
		return admin.Outlook{}, fmt.Errorf("%w: %w", admin.ErrBadRequest, err)
	}
	if s := records.Specification; s.Spec.Digest() != s.Digest { // saved by a viewer: hidden secrets are no reason to restart a unit
		for _, u := range s.Units.All {
			u.Definition = ""
		}
	}
	suppose, err := supposition(records.Specification, what, at)
	if err != nil {
		return admin.Outlook{}, err
	}
	f := forecaster{spec: records.Specification, records: records, now: at}
	for _, name := range voters {
		f.view.Voters = append(f.view.Voters, genleader.Member{Name: name})
	}
	return f.answer(context.Background(), suppose, what.Survival), nil
}
