package fitness

import (
	"testing"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/control/store"
)

func TestTheProblemsOfAnElectionAreNotShared(t *testing.T) {
	for leader, want := range map[string][2]int{"": {1, 0}, "b": {2, 2}} {
		view := genleader.View{Leader: genleader.Member{Name: leader}, Problem: "a problem"}
		f := Facts{Self: "a", Records: &store.View{}, View: view, Groups: map[string]Group{"tickets": {View: view}}}
		if got := [2]int{len(f.Findings()), len(f.Shared())}; got != want {
			t.Errorf("with the leader %q, it finds %v and shares %v", leader, f.Findings(), f.Shared())
		}
	}
}
