package assembly

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly/fitness"
	"github.com/gendac/gendac/cluster/internal/control/feature"
	"github.com/gendac/gendac/cluster/internal/control/leader"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/internal/deep"
	"github.com/gendac/gendac/cluster/model"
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
	var refused []string
	if !what.Survival {
		suppose, refused = c.withoutRefused(ctx, suppose)
	}
	f := c.node.forecaster()
	if what.Survival || len(suppose.Lost)+len(suppose.Killed) > 0 {
		f.groups = c.node.Groups.Survey(ctx)
	}
	seen := f.answer(ctx, suppose, what.Survival)
	if len(refused) > 0 {
		seen.Refused, seen.Basis = append(refused, seen.Refused...), ""
	}
	return seen, nil
}

// withoutRefused leaves out the wishes and the specification that this member would not store, and says why.
func (c Control) withoutRefused(ctx context.Context, what leader.Supposition) (_ leader.Supposition, refused []string) {
	what.Wishes = slices.DeleteFunc(what.Wishes, func(w model.Wish) bool {
		err := feature.Require(ctx, c.node.records, feature.OfWish(w)...)
		if err != nil {
			refused = append(refused, refusal(w.Subject(), err.Error()))
		}
		return err != nil
	})
	was := c.node.Specification()
	if next := what.Specification; next != nil && next.Digest != was.Digest {
		err := c.checkVersion(ctx, was, next)
		if err == nil {
			err = checkChange(was, next, c.node.records.View(), admin.ApplyOptions{StopRemoved: true}) // the outlook names what stops
		}
		if err != nil {
			refused = append(refused, refusal("the specification", strings.TrimPrefix(err.Error(), "admin: ")))
		}
		if err != nil && !errors.Is(err, admin.ErrNoProgram) { // a flag overrules that refusal
			what.Specification = nil
		}
	}
	return what, refused
}

func refusal(subject, why string) string { return subject + " is refused, because " + why }

// outcomesOf returns the supposed wishes as they are at the end of their forecast.
func outcomesOf(what leader.Supposition, seen planner.Outlook) []model.Wish {
	outcomes := slices.Clone(what.Wishes)
	for i := range outcomes {
		for _, w := range seen.Wishes {
			if w.ID == what.SupposedID(i) {
				outcomes[i] = w
			}
		}
	}
	return outcomes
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
	seen, gone := f.foresee(what), slices.Concat(what.Lost, what.Killed)
	o := admin.Outlook{Steps: seen.Steps, Moved: seen.Moved, Stopped: seen.Stopped, Alarms: append(seen.Alarms, f.groups.Foresee(gone)...), Rest: seen.Rest}
	outcomes := outcomesOf(what, seen)
	for i, w := range outcomes {
		if w.State == model.Refused {
			o.Refused = append(o.Refused, refusal(what.Wishes[i].Subject(), w.Reason))
		} else if w.State == model.Open && w.Reason != "" {
			o.Waiting = append(o.Waiting, what.Wishes[i].Subject()+" waits, because "+w.Reason)
		}
	}
	if len(outcomes) == 1 && len(gone) == 0 && what.Specification == nil {
		o.Basis = basisOf(f.records.Wishes, outcomes[0], seen).String()
	}
	return o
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
