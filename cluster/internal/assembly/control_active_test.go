package assembly

import (
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

func TestAMemberOfAnOpenTypeMayBeStartingBeforeItIsAdmitted(t *testing.T) {
	declared, err := spec.Parse([]byte(`{cluster: shop, member_types: {worker: {open: true}}, applications: {till: {}}, groups: [{name: till, run: [till]}]}`))
	if err != nil {
		t.Fatal(err)
	}
	s, err := store.NewSpecification(declared)
	if err != nil {
		t.Fatal(err)
	}
	w1 := model.Member{Name: "w1", Incarnation: 1}
	admitted := s.With(store.Admissions{ByName: map[string]store.Admission{"w1": {Member: w1, Addr: "h:1", Type: "worker"}}})
	up := store.Membership{Members: []record.MemberStatus{{Member: w1, State: model.Up}}}
	for name, c := range map[string]struct {
		s      *store.Specification
		uptime time.Duration
		want   bool
	}{
		"nobody is admitted yet":  {s, time.Second, true},
		"nobody came in a minute": {s, startTogether, false},
		"its candidate is up":     {admitted, time.Second, false},
	} {
		if _, is := mayBeStarting(c.s, s.Units.All[0].Name, c.uptime, up); is != c.want {
			t.Errorf("%s: %v", name, is)
		}
	}
}
