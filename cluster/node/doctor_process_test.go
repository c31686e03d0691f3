//go:build process

package node

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
	"github.com/gendac/gendac/gdict"
)

// fragile is an application whose active crashes when it is told to.
type fragile struct {
	app.Defaults
	crash <-chan struct{}
}

func (f fragile) Start(ctx *app.Context, s app.Start) error {
	if s.Role == app.Active {
		go func() {
			select {
			case <-f.crash:
				ctx.Fail(errors.New("crashed"))
			case <-ctx.Done():
			}
		}()
	}
	return nil
}

func TestTheDoctorFindsWhatIsWrongOnOtherMembers(t *testing.T) {
	t.Parallel()
	c, crash := newCluster(t), make(chan struct{}, 2)
	c.apps = func(string) app.Registry {
		return app.Registry{"switch": func() app.App { return fragile{crash: crash} }}
	}
	c.startWith(func(cfg *Config) { cfg.Admin, cfg.MaxDictionary = "127.0.0.1:0", leastDictionary }, "a1", "b1", "w1")
	findings := func() string {
		time.Sleep(200 * time.Millisecond)
		w1 := admin.Client{Addr: c.nodes["w1"].Admin()}
		members, err1 := w1.Examine(t.Context())
		o, err2 := w1.Overview(t.Context(), admin.Selection{})
		if err := errors.Join(err1, err2); err != nil {
			t.Fatal(err)
		}
		return strings.Join(adminserver.Texts(adminserver.Diagnose(o, members, time.Now())), "\n")
	}
	finds := func(text string) {
		t.Helper()
		c.eventually("the doctor finds once: "+text, func() bool { return strings.Count(findings(), text) == 1 })
	}
	c.eventually("the pair is complete", c.settled("w1", "a1", "b1"))
	c.eventually("all is well", func() bool { return findings() == "" })

	crash <- struct{}{}
	crash <- struct{}{}
	finds("a1: restart-loop: pair/switch has been restarted 2 times")

	for name, n := range c.nodes {
		n.AddAlarms(func() []admin.Alarm { return []admin.Alarm{{Severity: admin.Warning, Text: "labels of " + name}} })
		finds("labels of " + name)
	}

	var full error
	for i := 0; full == nil; i++ {
		_, full = c.nodes["b1"].Dict().Store(amply(t), fmt.Sprint(i), make([]byte, gdict.DefaultMaxValue))
	}
	finds("dictionary-full")

	close(crash)
	finds("pair: no-candidate")
}
