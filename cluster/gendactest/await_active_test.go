package gendactest

import (
	"context"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// oneClient has one client call f through one member, while a script is played.
func oneClient(f func(m *Member)) Option {
	var first sync.Once
	return Load(100*time.Millisecond, func(_ context.Context, m *Member) {
		mine := false
		if first.Do(func() { mine = true }); mine {
			f(m)
		}
	})
}

type countedStarter struct {
	app.Defaults
	broken  *atomic.Bool
	running *atomic.Int32
}

func (a countedStarter) Start(*app.Context, app.Start) error {
	if time.Sleep(300 * time.Millisecond); a.broken.Load() {
		return errors.New("no disk")
	}
	a.running.Add(1)
	return nil
}

func (a countedStarter) Stop(*app.Context) ([]byte, error) {
	a.running.Add(-1)
	return nil, nil
}

func TestAwaitActiveWaitsOrSaysWhyNot(t *testing.T) {
	s, err := spec.Parse([]byte(`
cluster: shop
members: {m1: {}, m2: {}, m3: {}}
applications: {db: {}, web: {}}
groups:
  - {name: db, copies: 2, on: [[m1, m2]], run: [db]}
  - {name: web, on: [m3], run: [web], needs: [db]}
`))
	if err != nil {
		t.Fatal(err)
	}
	var (
		broken   atomic.Bool
		dbs, web atomic.Int32
	)
	apps := app.Registry{
		"db":  func() app.App { return countedStarter{broken: &broken, running: &dbs} },
		"web": func() app.App { return countedStarter{broken: new(atomic.Bool), running: &web} },
	}
	db, front := model.Unit{Group: "db"}, model.Unit{Group: "web"}
	Run(t, s, apps, Replay("seed 1"), Within(20*time.Second), oneClient(func(m *Member) {
		ctx, c := context.Background(), m.core.Control()
		do := func(w model.Wish) {
			if _, err := c.Do(ctx, w); err != nil {
				t.Error(err)
			}
		}
		end := func(w model.Wish) {
			if err := c.End(ctx, w); err != nil {
				t.Error(err)
			}
		}
		refused := func(unit model.Unit, late bool, why string) {
			within, cancel := context.WithTimeout(ctx, map[bool]time.Duration{false: 15 * time.Second, true: 200 * time.Millisecond}[late])
			defer cancel()
			err := c.AwaitActive(within, unit)
			if !errors.Is(err, admin.ErrNoActive) || errors.Is(err, context.DeadlineExceeded) != late || !strings.Contains(err.Error(), why) {
				t.Errorf("%v: %v; wanted %q, at the deadline: %v", unit, err, why, late)
			}
		}
		runs := func(unit model.Unit, count *atomic.Int32, want int32) {
			if err := c.AwaitActive(ctx, unit); err != nil || count.Load() != want {
				t.Errorf("%v: %v, and %d instances run", unit, err, count.Load())
			}
		}
		if err := c.AwaitActive(ctx, model.Unit{Group: "db", Copy: "3"}); !errors.Is(err, admin.ErrUnknownGroup) {
			t.Errorf("db/3: %v", err)
		}

		halt := model.Wish{What: model.Halt, Unit: db}
		do(halt)
		refused(db, false, "halt")
		refused(front, false, "needs db")
		end(halt)
		refused(db, true, "db/1")
		runs(db, &dbs, 2)
		runs(model.Unit{}, &web, 1)

		bar := model.Wish{What: model.Bar, Unit: front, Member: "m3"}
		do(bar)
		refused(front, false, "m3")
		end(bar)
		runs(front, &web, 1)

		do(halt)
		broken.Store(true)
		end(halt)
		refused(db, false, "no disk")
		broken.Store(false)
	}))
}

// TestAwaitActiveWaitsForAMemberThatIsStarting asks while the only candidate is down.
func TestAwaitActiveWaitsForAMemberThatIsStarting(t *testing.T) {
	s := parse(t, `
cluster: shop
members: {m1: {}, m2: {}, m3: {}}
applications: {till: {}}
groups: [{name: till, on: [m3], run: [till]}]
`)
	for script, waits := range map[string]bool{"1s leave m3 for 8s": true, "61s leave m3 for 8s": false} {
		at, _ := time.ParseDuration(strings.Fields(script)[0])
		Run(t, s, tills(newTill), Replay("seed 1\n"+script), Within(at+10*time.Second), oneClient(func(m *Member) {
			time.Sleep(at + 2*time.Second)
			err := m.run.member("m1").core.Control().AwaitActive(context.Background(), model.Unit{})
			if (err == nil) != waits {
				t.Errorf("%s: %v", script, err)
			}
		}))
	}
}

func TestAwaitActiveHasNothingToWaitForWithoutGroups(t *testing.T) {
	s := parse(t, "{cluster: shop, members: {m1: {}}}")
	Run(t, s, nil, Replay("seed 1"), Within(5*time.Second), oneClient(func(m *Member) {
		if err := m.run.member("m1").core.Control().AwaitActive(context.Background(), model.Unit{}); err != nil {
			t.Error(err)
		}
	}))
}
