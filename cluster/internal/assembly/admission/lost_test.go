package admission

import (
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/model"
)

func TestWhichClusterSucceedsAnother(t *testing.T) {
	began := time.Unix(1000, 0)
	former := Origin{Bootstrapped: began, Voters: []string{"s1", "s2", "s3"}}
	later, earlier := began.Add(time.Hour), began.Add(-time.Hour)
	for name, c := range map[string]struct {
		Origin
		want bool
	}{
		"restored under other names":    {Origin{later, true, []string{"s4"}}, true},
		"begun anew on most servers":    {Origin{later, false, []string{"s1", "s3", "s4"}}, true},
		"founded by one wiped server":   {Origin{later, false, []string{"s1"}}, false},
		"founded by strangers":          {Origin{later, false, []string{"s4", "s5", "s6"}}, false},
		"restored before this one":      {Origin{earlier, true, former.Voters}, false},
		"of a release that says little": {Origin{}, false},
	} {
		if got := c.Succeeds(former); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}

func TestWhenTheVotersAreWiped(t *testing.T) {
	voters := []model.Member{{Name: "s3", Incarnation: 5}, {Name: "s1", Incarnation: 5}, {Name: "s2", Incarnation: 5}}
	for _, c := range []struct {
		blank map[string]uint64
		want  string
	}{
		{nil, ""},
		{map[string]uint64{"s1": 6, "s4": 6}, ""},
		{map[string]uint64{"s1": 6, "s2": 5}, ""}, // s2 has got the state since
		{map[string]uint64{"s1": 6, "s3": 6}, "s1 s3"},
	} {
		blank := map[string]model.Member{}
		for name, incarnation := range c.blank {
			blank[name] = model.Member{Name: name, Incarnation: incarnation}
		}
		if got := strings.Join(Wiped(voters, blank), " "); got != c.want {
			t.Errorf("%v: %q", c.blank, got)
		}
	}
}
