//go:build process

package node

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/gendac/gendac/cluster/spec"
)

// voters are the names of those that vote, as a member sees it.
func (c *cluster) voters(at string) string {
	var names []string
	for _, m := range c.nodes[at].core.Group().View().Voters {
		names = append(names, m.Name)
	}
	return strings.Join(names, " ")
}

// TestMembersAreAddedAndRemovedWhileTheClusterRuns: c1 comes into the specification, starts, votes and stands by. Then a1, which is
// active, is taken out: the unit moves, a1 loses its vote, and its process ends in order and says why. No member is started again.
func TestMembersAreAddedAndRemovedWhileTheClusterRuns(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.start("a1", "b1", "w1")
	c.eventually("a1 active and b1 standby", c.settled("w1", "a1", "b1"))
	c.apply("w1", func(s *spec.Spec) {
		s.Members["c1"] = spec.Member{}
		s.Groups[0].On = []spec.Tier{{"a1"}, {"b1"}, {"c1"}}
	})
	c.start("c1")
	c.eventually("c1 votes", func() bool { return c.voters("w1") == "a1 b1 c1 w1" })

	a1 := c.nodes["a1"]
	delete(c.nodes, "a1")
	c.apply("w1", func(s *spec.Spec) {
		delete(s.Members, "a1")
		s.Groups[0].On = []spec.Tier{{"b1"}, {"c1"}}
	})
	c.eventually("b1 active and c1 standby", c.settled("w1", "b1", "c1"))
	c.eventually("a1 has no vote", func() bool { return c.voters("w1") == "b1 c1 w1" })
	c.eventually("a1 has ended", func() bool {
		select {
		case <-a1.Done():
			return true
		default:
			return false
		}
	})
	if err := a1.Err(); !errors.Is(err, ErrRemoved) || !strings.HasSuffix(err.Error(), "the specification version 3 has no member a1") {
		t.Errorf("a1 has ended with %v", err)
	}
	if starts := c.log.all(); !slices.ContainsFunc(starts, func(s string) bool { return strings.Contains(s, `takeover(a1)`) && strings.Contains(s, `"from a1"`) }) {
		t.Errorf("a1 has handed nothing over: %q", starts)
	}
}
