package program

import (
	"testing"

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
