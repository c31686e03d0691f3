package spec

import (
	"fmt"
	"testing"
)

func TestDeprecatedMethodsBeforeAndAfterValidate(t *testing.T) {
	for want, g := range map[string]Group{
		"[b a] true [x y] [y]":    {Members: []string{"b", "a"}, Pair: &Pair{Active: []string{"both"}, Standby: []string{"y"}}, Packed: new(false)},
		"[a b] false [x y] [x y]": {Members: []string{"a", "b"}, Pair: &Pair{Active: []string{"both"}}},
		"[c a b] false [x y] []":  {On: []Tier{{"c"}, {"b", "a"}}, Run: []string{"both"}},
	} {
		g.Name = "g"
		s := &Spec{
			Cluster: "c", Members: map[string]Member{"a": {}, "b": {}, "c": {}}, Groups: []Group{g},
			Applications: map[string]Application{"x": {}, "y": {}}, Roles: map[string][]string{"both": {"x", "y"}},
		}
		for range 2 {
			g := s.Groups[0]
			if got := fmt.Sprint(g.Candidates(), g.Sparse(), s.Apps(g), s.StandbyApps(g)); got != want {
				t.Errorf("%s, want %s", got, want)
			}
			if err := s.Validate(); err != nil {
				t.Fatal(err)
			}
		}
	}
}
