package node

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/gendac/gendac/cluster/member"
)

// failing is a discovery that fails so often.
type failing struct {
	member.Discovery
	err          error
	times, tries int
}

func (f *failing) Join(context.Context, member.Member) (member.Session, error) {
	if f.tries++; f.tries <= f.times {
		return nil, f.err
	}
	return nil, nil
}

func TestOnlyASlowDiscoveryIsTriedAgain(t *testing.T) {
	slow := fmt.Errorf("consul: %w", context.DeadlineExceeded)
	for name, c := range map[string]struct {
		discovery failing
		mayGoOn   bool
		tries     int
		joins     bool
	}{
		"slow at first":          {failing{err: slow, times: 2}, false, 3, true},
		"slow for good":          {failing{err: slow, times: 100}, false, slowJoins, false},
		"slow, and not needed":   {failing{err: slow, times: 2}, true, 1, false},
		"refuses the connection": {failing{err: errors.New("refused"), times: 2}, false, 1, false},
	} {
		_, err := joinPatiently(&c.discovery, member.Member{Name: "a1"}, func(error) bool { return c.mayGoOn })
		if (err == nil) != c.joins || c.discovery.tries != c.tries {
			t.Errorf("%s: %v after %d tries", name, err, c.discovery.tries)
		}
	}
}
