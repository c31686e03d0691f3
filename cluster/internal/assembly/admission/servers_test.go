package admission

import (
	"testing"

	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

func TestAMemberThatIsKeptForAWishHasNoClaimToItsPlace(t *testing.T) {
	parsed, err := spec.Parse([]byte("cluster: c\nmembers: {a1: {}}\nmember_types: {worker: {open: true, max: 1}}\napplications: {x: {}}\ngroups: [{name: g, run: [x]}]"))
	if err != nil {
		t.Fatal(err)
	}
	process := func(name string) store.Admission {
		return store.Admission{Member: model.Member{Name: name, Incarnation: 1}, Type: "worker", Addr: name + ":1"}
	}
	s := &store.Specification{Spec: parsed}
	s.Admissions.ByName = map[string]store.Admission{"drained": process("drained")}
	presences := map[string]Presence{"drained": {State: model.Left, IsWished: true}}
	want := func(name string, code Code) {
		t.Helper()
		if got := Judge(Counted(s, name, presences), process(name), presences[name]); got.Code != code {
			t.Errorf("%s: %v, want %s", name, got, code)
		}
	}
	want("drained", Admitted)
	want("heir", Admitted)
	s.Admissions.ByName["heir"] = process("heir")
	want("drained", Full)
}
