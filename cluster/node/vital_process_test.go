//go:build process

package node

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/agent"
	"github.com/gendac/gendac/cluster/spec"
)

// sickly is an application that cannot be active on a1.
type sickly struct {
	app.Defaults
	member string
}

func (s *sickly) Start(_ *app.Context, start app.Start) error {
	if s.member == "a1" && start.Role == app.Active {
		return errors.New("no disk")
	}
	return nil
}

// TestAMemberEndsInOrderForAVitalApplication: it leaves, the other member takes over, and the reason can be read.
func TestAMemberEndsInOrderForAVitalApplication(t *testing.T) {
	text := strings.Replace(pairSpec, "{failover: fast}", "{on_failure: stop_member, restarts: 1}", 1)
	c := newCluster(t)
	for _, name := range []string{"a1", "b1", "w1"} {
		cfg := c.config(name)
		s, err := spec.Parse([]byte(text))
		if err != nil {
			t.Fatal(err)
		}
		cfg.Spec, cfg.Apps = s, app.Registry{"switch": func() app.App { return &sickly{member: name} }}
		if c.nodes[name], err = Start(cfg); err != nil {
			t.Fatal(err)
		}
	}
	a1 := c.nodes["a1"]
	select {
	case <-a1.Done():
	case <-time.After(time.Minute):
		t.Fatal("a1 goes on")
	}
	delete(c.nodes, "a1")
	if err := a1.Err(); !errors.Is(err, ErrFailed) || !errors.Is(err, agent.ErrVitalFailed) || !strings.Contains(err.Error(), "pair/switch: start: no disk") {
		t.Errorf("a1 ended because of %v", err)
	}
	c.eventually("b1 is active, and a1 has left", func() bool {
		s := c.nodes["b1"].Status()
		g, _ := s.Group("pair")
		left := false
		for _, m := range s.Members {
			left = left || m.Name == "a1" && m.State == "left"
		}
		return g.Active == "b1" && g.Phase == "running" && left
	})
}
