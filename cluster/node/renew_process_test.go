//go:build process

package node

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/spec"
)

// limited is an application that takes over another limit while it runs, and has to start again for another disk.
type limited struct {
	app.Defaults
	member string
	log    *journal
}

type limits struct {
	Limit int    `json:"limit"`
	Disk  string `json:"disk"`
}

func (l *limited) configure(ctx *app.Context) (limits, error) {
	var c limits
	if err := ctx.Config().Decode(&c); err != nil {
		return c, err
	}
	if c.Limit < 0 {
		return c, fmt.Errorf("the limit is %d", c.Limit)
	}
	return c, nil
}

func (l *limited) Start(ctx *app.Context, start app.Start) error {
	c, err := l.configure(ctx)
	if err == nil {
		l.log.add(fmt.Sprintf("%s starts as %s with %+v", l.member, start.Role, c))
	}
	return err
}

func (l *limited) ConfigChanged(ctx *app.Context, change app.ConfigChange) error {
	c, err := l.configure(ctx)
	if err == nil && slices.Contains(slices.Concat(change.New, change.Changed), "disk") {
		err = app.ErrRestart
	}
	if err == nil {
		l.log.add(fmt.Sprintf("%s goes on with %+v", l.member, c))
	}
	return err
}

// tell makes a specification tell the application this.
func tell(c spec.Config) func(s *spec.Spec) {
	return func(s *spec.Spec) {
		a := s.Applications["switch"]
		a.Config = c
		s.Applications["switch"] = a
	}
}

// TestAChangedConfigurationReachesWhatRuns: without a new start where the application can take it over, else at the standby first. One that
// does not run leaves the active alone.
func TestAChangedConfigurationReachesWhatRuns(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.apps = func(member string) app.Registry {
		return app.Registry{"switch": func() app.App { return &limited{member: member, log: c.log} }}
	}
	c.start("a1", "b1", "w1")
	c.eventually("settled", c.settled("w1", "a1", "b1"))
	control := c.nodes["w1"].Control().As("ann", "test")
	done := func(applied admin.Applied, lines ...string) {
		t.Helper()
		if err := control.AwaitVersion(amply(t), applied.Version.Number); err != nil {
			t.Fatal(err)
		}
		for _, line := range lines {
			if !c.log.has(line) {
				t.Errorf("not so: %s. There is %q", line, c.log.all())
			}
		}
	}
	first, _ := c.nodes["w1"].Status().Group("pair")

	done(c.apply("w1", tell(spec.Config{"limit": 5})), "a1 goes on with {Limit:5 Disk:}", "b1 goes on with {Limit:5 Disk:}")
	if g, _ := c.nodes["w1"].Status().Group("pair"); g.Active != "a1" || g.Epoch != first.Epoch {
		t.Errorf("after another limit the pair is %+v", g)
	}

	done(c.apply("w1", tell(spec.Config{"limit": 5, "disk": "new"})), "b1 starts as standby with {Limit:5 Disk:new}",
		"b1 starts as active with {Limit:5 Disk:new}", "a1 starts as standby with {Limit:5 Disk:new}")
	if g, _ := c.nodes["w1"].Status().Group("pair"); g.Active != "b1" || g.Epoch != first.Epoch+1 {
		t.Errorf("after another disk the pair is %+v", g)
	}

	runs := c.nodes["w1"].Specification()
	failing := c.apply("w1", tell(spec.Config{"limit": -1, "disk": "new"}))
	c.eventually("an alarm says that the new one fails", func() bool {
		return slices.ContainsFunc(c.nodes["w1"].Status().Alarms, func(a string) bool { return strings.Contains(a, "outdated") && strings.Contains(a, "the limit is -1") })
	})
	c.eventually("who waits for the version hears that, too", func() bool {
		soon, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
		defer cancel()
		err := control.AwaitVersion(soon, failing.Version.Number)
		return err != nil && strings.Contains(err.Error(), "outdated")
	})
	back, err := control.Apply(amply(t), runs.Spec, admin.ApplyOptions{})
	if err != nil {
		t.Fatal(err)
	}
	done(back)
	c.eventually("the standby is back", c.settled("w1", "b1", "a1"))
	if g, _ := c.nodes["w1"].Status().Group("pair"); g.Epoch != first.Epoch+1 {
		t.Errorf("the active was disturbed: %+v", g)
	}
}
