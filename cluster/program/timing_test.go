package program

import (
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/internal/assembly/fitness"
	"github.com/gendac/gendac/cluster/spec"
)

const lenientLine = "timing: {election: 5s, lease: 10s, start_after: 12.3s, clock_margin: 2s}\n"

func TestThePrintedSpecificationHasTheTimingOfANewCluster(t *testing.T) {
	own := spec.DefaultTiming()
	own.StartAfter *= 2
	for name, c := range map[string]struct {
		edit func(*spec.Spec)
		want spec.Timing
	}{
		"no Edit":                   {nil, spec.LenientTiming()},
		"an Edit of something else": {func(s *spec.Spec) { s.MaxLost = 2 }, spec.LenientTiming()},
		"the short timing":          {func(s *spec.Spec) { s.Timing = spec.DefaultTiming() }, spec.DefaultTiming()},
		"a timing of its own":       {func(s *spec.Spec) { s.Timing = own }, own},
		"an Edit that does not fit": {func(s *spec.Spec) { s.Electorate.ForgetAfter = spec.Duration(10 * time.Second) }, spec.DefaultTiming()},
	} {
		p := withGroups(Pair("billing", idle))
		p.Edit = c.edit
		_, text, stderr := p.try(t, "--print-spec")
		printed, err := spec.Parse([]byte(text))
		if err != nil || printed.Timing != c.want {
			t.Errorf("%s: %v, %s\n%s", name, err, stderr, text)
		} else if err := p.mayReplaceFounded(printed); err != nil {
			t.Errorf("%s: the next release could not replace it: %v", name, err)
		}
	}
}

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
