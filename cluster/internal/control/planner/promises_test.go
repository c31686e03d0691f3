package planner_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand"
	"reflect"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// What follows must hold of every plan. The scripts and the model check it each time they plan.

func stepsTellEveryChange(_ *spec.Spec, v planner.View, _ time.Time, p planner.Whole) error {
	told := map[model.Unit]bool{}
	for _, s := range p.Steps {
		told[s.Unit] = true
		if s.What == "" || s.Why == "" {
			return fmt.Errorf("a step does not say what and why: %+v", s)
		}
	}
	for _, o := range p.Orders {
		was := record.Order{Unit: o.Unit}
		if i := slices.IndexFunc(v.Orders, func(old record.Order) bool { return old.Unit == o.Unit }); i >= 0 {
			was = v.Orders[i]
		}
		if changed := !reflect.DeepEqual(was, o); changed != told[o.Unit] {
			return fmt.Errorf("%s: order changed: %v, but steps tell of it: %v\nfrom %+v\nto   %+v", o.Unit, changed, told[o.Unit], was, o)
		}
	}
	return nil
}

// planningAgainChangesNothing allows some more plans to units that wait for each other's room or renewal, for each has one change in a
// plan, and to wishes, which end once the orders are stored.
func planningAgainChangesNothing(s *spec.Spec, v planner.View, now time.Time, p planner.Whole) error {
	outdated := func(r record.Report) bool { return r.Role == app.Active && r.Definition != "" }
	units := s.Units()
	former := func(o record.Order) bool { // what it holds is free once its next order is stored
		u, has := units.Find(o.Unit)
		a := cmp.Or(o.Active, o.Previous)
		return !has || a != nil && a.Definition != u.Definition
	}
	if slices.ContainsFunc(v.Orders, former) || len(v.Wishes) > 0 || s.MoveBudget != "" || slices.ContainsFunc(v.Reports, outdated) || slices.ContainsFunc(s.Groups, func(g spec.Group) bool {
		return g.RebalanceAfter > 0 || len(s.MemberTypes) > 0 || len(g.StandbyOn) > 0 || g.Exclusive || g.OneRole || g.Spares.Max > 0 || g.AtStandby != "" || g.AtSpares != "" || g.Placement != "" || len(g.Uses) > 0
	}) {
		for range 2 * len(p.Orders) {
			v.Orders, v.Stages, v.Wishes = p.Orders, p.Stages, progressed(v.Wishes, p.Wishes)
			if p = planner.Make(s, v, now); len(p.Steps) == 0 && len(p.Wishes) == 0 {
				break
			}
		}
	}
	v.Orders, v.Stages = p.Orders, p.Stages
	v.Wishes = progressed(v.Wishes, p.Wishes)
	again := planner.Make(s, v, now)
	if len(again.Wishes) > 0 {
		return fmt.Errorf("planning again has wishes %+v\nafter %+v", again.Wishes, p.Wishes)
	}
	again.Wishes = p.Wishes
	if len(again.Steps) > 0 {
		return fmt.Errorf("planning again has steps %v\nafter %v", again.Steps, p.Steps)
	}
	again.Steps = p.Steps
	if !reflect.DeepEqual(again, p) {
		return fmt.Errorf("the plan (-) and planning again (+) differ:\n%safter %v", difference(p, again), p.Steps)
	}
	return nil
}

// nothingWaitsForOtherNews checks the plan that follows p. A planner that plans only touched units must agree with one that plans all.
func nothingWaitsForOtherNews(s *spec.Spec, v planner.View, now time.Time, p planner.Whole) error {
	if len(p.Steps) == 0 {
		return nil
	}
	steady := planner.New(s, s.Units())
	steady.Look(v)
	for _, change := range steady.Plan(now).Changes {
		steady.Order(change.Order)
	}
	v.Orders, v.Stages, v.Wishes = p.Orders, p.Stages, progressed(v.Wishes, p.Wishes)
	for _, wish := range v.Wishes {
		steady.Wish(wish)
	}
	if got, want := steady.Complete(steady.Plan(now)), planner.Make(s, v, now); !reflect.DeepEqual(got, want) {
		return fmt.Errorf("the next plans of the touched units (-) and of all (+) differ:\n%safter %v", difference(got, want), p.Steps)
	}
	return nil
}

func inputOrderIsIrrelevant(s *spec.Spec, v planner.View, now time.Time, p planner.Whole) error {
	rng := rand.New(rand.NewSource(1))
	for range 3 {
		v.Members, v.Reports, v.Orders = slices.Clone(v.Members), slices.Clone(v.Reports), slices.Clone(v.Orders)
		rng.Shuffle(len(v.Members), func(i, j int) { v.Members[i], v.Members[j] = v.Members[j], v.Members[i] })
		rng.Shuffle(len(v.Reports), func(i, j int) { v.Reports[i], v.Reports[j] = v.Reports[j], v.Reports[i] })
		rng.Shuffle(len(v.Orders), func(i, j int) { v.Orders[i], v.Orders[j] = v.Orders[j], v.Orders[i] })
		if other := planner.Make(s, v, now); !reflect.DeepEqual(other, p) {
			return fmt.Errorf("the order of the input matters:\n%+v\nand\n%+v", other, p)
		}
	}
	return nil
}

func epochsOnlyRise(_ *spec.Spec, v planner.View, _ time.Time, p planner.Whole) error {
	var others uint64 // after an apply, a unit may have to start above them
	for _, o := range v.Orders {
		if v.Version > 1 {
			others = max(others, o.Epoch)
		}
	}
	for _, o := range p.Orders {
		was := record.Order{}
		if i := slices.IndexFunc(v.Orders, func(old record.Order) bool { return old.Unit == o.Unit }); i >= 0 {
			was = v.Orders[i]
		}
		switch {
		case o.Epoch < was.Epoch || o.Epoch > max(was.Epoch, v.EpochsAbove, v.EpochsErased, others)+1:
			return fmt.Errorf("%s: epoch goes from %d to %d", o.Unit, was.Epoch, o.Epoch)
		case o.Active != nil && o.Active.Epoch != o.Epoch:
			return fmt.Errorf("%s: active under %d, highest is %d", o.Unit, o.Active.Epoch, o.Epoch)
		case o.Active != nil && (was.Active == nil || was.Active.Member != o.Active.Member) && o.Epoch == was.Epoch:
			return fmt.Errorf("%s: %v without a new epoch", o.Unit, o.Active)
		}
	}
	return nil
}

func ordersSurviveStorage(_ *spec.Spec, _ planner.View, _ time.Time, p planner.Whole) error {
	for _, o := range p.Orders {
		text, err := json.Marshal(o)
		if err != nil {
			return err
		}
		var back record.Order
		if err := json.Unmarshal(text, &back); err != nil {
			return err
		}
		if !reflect.DeepEqual(o, back) {
			return fmt.Errorf("stored as %s it comes back as %+v, not %+v", text, back, o)
		}
		if again, err := json.Marshal(back); err != nil || string(again) != string(text) {
			return fmt.Errorf("stored as %s and then as %s: %w", text, again, err)
		}
	}
	return nil
}

func wakeIsLater(_ *spec.Spec, _ planner.View, now time.Time, p planner.Whole) error {
	if !p.Wake.IsZero() && !p.Wake.After(now) {
		return fmt.Errorf("wake at %v is not later than %v", p.Wake, now)
	}
	return nil
}
