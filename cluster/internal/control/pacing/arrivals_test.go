package pacing

import (
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/spec"
)

func TestAGroupThatNeverRebalancesWaitsLongerForMembers(t *testing.T) {
	const settle = 2 * time.Second
	for name, c := range map[string]struct {
		rules        spec.Rules
		sharesMember bool
		want         time.Duration
	}{
		"it would share a member for good": {spec.Rules{Open: true}, true, settle},
		"it has a member of its own":       {spec.Rules{Open: true}, false, Arrivals},
		"it rebalances":                    {spec.Rules{Open: true, RebalanceAfter: 1}, true, Arrivals},
		"its members are named":            {spec.Rules{}, true, 0},
	} {
		if calm, atMost := ArrivalsFor(&c.rules, 3, c.sharesMember, settle); calm != c.want || atMost < calm {
			t.Errorf("%s: %v, at most %v; want %v", name, calm, atMost, c.want)
		}
	}
}
