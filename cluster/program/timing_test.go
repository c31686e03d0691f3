package program

import (
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/internal/assembly/fitness"
	"github.com/gendac/gendac/cluster/spec"
)

func TestOneLineChoosesTheShortTiming(t *testing.T) {
	p := withGroups(Pair("billing", idle))
	founded, err := p.Config(t.Context())
	if err != nil || !founded.LenientIfNew {
		t.Fatalf("without Edit, a new cluster is not lenient: %v", err)
	}
	founded.Spec.Timing = spec.LenientTiming()
	p.Edit = func(s *spec.Spec) { s.Timing = spec.DefaultTiming() }
	next, err := p.Config(t.Context())
	if err != nil || next.LenientIfNew {
		t.Fatalf("the timing of Edit does not count: %v", err)
	}
	if err := next.MayReplace(founded.Spec); err != nil {
		t.Error(err)
	}
	founded.Spec.Timing.StartAfter *= 2
	if next.MayReplace(founded.Spec) == nil {
		t.Error("an operator's timing may be replaced")
	}
}

func TestAReleaseNeverShortensATimingByAccident(t *testing.T) {
	for name, c := range map[string]struct {
		step      int
		edit      func(*spec.Spec)
		isAllowed bool
	}{
		"it keeps the alarm's timing": {1, nil, true},
		"its Edit has another":        {1, func(s *spec.Spec) { s.Timing = spec.DefaultTiming() }, false},
		"its Edit fits the timing":    {0, func(s *spec.Spec) { s.Electorate.ForgetAfter = spec.Duration(time.Minute) }, true},
		"its Edit does not fit":       {0, func(s *spec.Spec) { s.Electorate.ForgetAfter = spec.Duration(10 * time.Second) }, false},
	} {
		p := withGroups(Pair("billing", idle))
		current, err := p.Spec()
		if err != nil {
			t.Fatal(err)
		}
		current.Timing, p.Edit = fitness.LenientTimings()[c.step], c.edit
		if err := p.mayReplaceFounded(current); (err == nil) != c.isAllowed {
			t.Errorf("%s: %v", name, err)
		}
	}
}
