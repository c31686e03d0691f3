package admin

import (
	"strings"
	"testing"
)

// TestWhatWouldBeLost of the majority when a member stopped: each kind of loss has its own reason.
func TestWhatWouldBeLost(t *testing.T) {
	voter := func(name, state string) Member { return Member{Name: name, State: state, Voter: true} }
	three := []Member{voter("a1", "up"), voter("b1", "up"), voter("w1", "up")}
	for name, c := range map[string]struct {
		status Status
		member string
		lost   string // empty: nothing
	}{
		"all are well":       {Status{Leader: "a1", Members: three}, "a1", ""},
		"nobody leads":       {Status{Members: three}, "a1", "no leader"},
		"nobody of the name": {Status{Leader: "a1", Members: three}, "x1", "x1"},
		"another is away":    {Status{Leader: "a1", Members: []Member{three[0], voter("b1", "dead"), three[2]}}, "w1", "1 of 3 voters would remain (b1 is dead, w1 would stop)"},
		"another is joining": {Status{Leader: "a1", Members: []Member{three[0], {Name: "b1", State: "up", Learner: true}, three[2]}}, "w1", "b1 does not vote yet"},
		"voters change":      {Status{Leader: "a1", Members: three, Changing: true}, "w1", "are being changed"},
		"alone":              {Status{Leader: "solo", Members: []Member{voter("solo", "up")}}, "solo", ""},
	} {
		t.Run(name, func(t *testing.T) {
			switch err := c.status.Without(c.member); {
			case c.lost == "" && err != nil, c.lost != "" && (err == nil || !strings.Contains(err.Error(), c.lost)):
				t.Errorf("%v, want %q", err, c.lost)
			}
		})
	}
}
