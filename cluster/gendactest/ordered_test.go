package gendactest

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
)

// The stop of disk outlasts a lease, as an unmount may.
const orderedSite = `
cluster: ordered
members: {a1: {}, b1: {}, w1: {witness: true}}
applications: {disk: {on_stop_failure: hold, stop_timeout: 4s}, db: {}, web: {}}
groups:
  - {name: stack, members: [a1, b1], pair: {active: [disk, db, web], standby: [db, web]}, ordered: true}
`

var layers = []string{"disk", "db", "web"}

// A layerLog judges the order in which the layers of each process enter and leave their roles.
type layerLog struct {
	mu      sync.Mutex
	in      map[*actor.ActorSystem]map[string]app.Role // from the end of Start to the end of Stop
	acts    []string
	wrong   []string
	crashes atomic.Bool // db does, once
	mounted []string    // the members on which disk is active, or is being stopped
}

type layer struct {
	app.Defaults
	log *layerLog
}

func (l *layerLog) note(ctx *app.Context, what string, judge func(name string, in map[string]app.Role)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.in[ctx.System()] == nil {
		l.in[ctx.System()] = map[string]app.Role{}
	}
	name := path.Base(ctx.Instance())
	if what != "" && ctx.Role() == app.Active {
		l.acts = append(l.acts, ctx.Member()+" "+what+" "+name)
	}
	judge(name, l.in[ctx.System()])
}

func (l *layerLog) blame(ctx *app.Context, format string, args ...any) {
	l.wrong = append(l.wrong, fmt.Sprintf("%s on %s in epoch %d: ", ctx.Instance(), ctx.Member(), ctx.Epoch())+fmt.Sprintf(format, args...))
}

func (a layer) Start(ctx *app.Context, s app.Start) error {
	a.log.note(ctx, "starts", func(name string, in map[string]app.Role) {
		for _, earlier := range layers[:slices.Index(layers, name)] {
			if role, runs := in[earlier]; (s.Role == app.Active || earlier != "disk") && (!runs || role != s.Role) {
				a.log.blame(ctx, "starts as %v before %s", s.Role, earlier)
			}
		}
		if name == "disk" {
			if len(a.log.mounted) > 0 {
				a.log.wrong = append(a.log.wrong, fmt.Sprintf("overlap: %s mounts beside %v", ctx.Member(), a.log.mounted))
			}
			a.log.mounted = append(a.log.mounted, ctx.Member())
		}
	})
	time.Sleep(50 * time.Millisecond)
	a.log.note(ctx, "", func(name string, in map[string]app.Role) { in[name] = s.Role })
	if s.Role == app.Active && path.Base(ctx.Instance()) == "db" && a.log.crashes.CompareAndSwap(true, false) {
		time.AfterFunc(time.Second, func() { ctx.Fail(errors.New("crashed")) })
	}
	return nil
}

func (a layer) Stop(ctx *app.Context) ([]byte, error) {
	takes := 50 * time.Millisecond
	a.log.note(ctx, "stops", func(name string, in map[string]app.Role) {
		for _, later := range layers[slices.Index(layers, name)+1:] {
			if role, runs := in[later]; runs && role == ctx.Role() {
				a.log.blame(ctx, "stops before %s", later)
			}
		}
		if name == "disk" {
			takes = 3 * time.Second
		}
	})
	time.Sleep(takes)
	a.log.note(ctx, "", func(name string, in map[string]app.Role) {
		delete(in, name)
		if at := slices.Index(a.log.mounted, ctx.Member()); name == "disk" && at >= 0 {
			a.log.mounted = slices.Delete(a.log.mounted, at, at+1)
		}
	})
	return nil, nil
}

func newLayers() (*layerLog, app.Registry) {
	log := &layerLog{in: map[*actor.ActorSystem]map[string]app.Role{}}
	code := func() app.App { return layer{log: log} }
	return log, app.Registry{"disk": code, "db": code, "web": code}
}

func TestAnOrderedUnitStartsInOrderAndStopsInReverse(t *testing.T) {
	const (
		up    = "a1 starts disk, a1 starts db, a1 starts web, "
		moves = "a1 stops web, a1 stops db, a1 stops disk, b1 starts disk, b1 starts db, b1 starts web"
	)
	for fault, want := range map[string]string{
		"2s switchover stack":   moves,
		"2s leave a1 for 20s":   moves,
		"2s isolate a1 for 20s": moves,
		"":                      "a1 stops web, a1 stops db, a1 starts db, a1 starts web",
	} {
		log, apps := newLayers()
		log.crashes.Store(fault == "")
		script, err := parseScript("seed 1\n" + cmp.Or(fault, "5s clear stack"))
		if err != nil {
			t.Fatal(err)
		}
		out := play(t, defaults(nil), parse(t, orderedSite), apps, script)
		if got := strings.Join(log.acts, ", "); !strings.HasPrefix(got, up+want) || len(log.wrong)+len(out.problems) > 0 {
			t.Errorf("%s:\n got %s\nwant %s\n%v %v\n%s", fault, got, up+want, log.wrong, out.problems, out.timeline())
		}
	}
}

// Kills are left out: a simulated process that is killed stops all its instances at once.
func TestAnOrderedUnitKeepsItsOrderUnderRandomFaults(t *testing.T) {
	c, s := defaults([]Option{Seeds(6), Within(20 * time.Second)}), parse(t, orderedSite)
	_, apps := newLayers()
	scripts, err := c.scripts(s, apps)
	if err != nil {
		t.Fatal(err)
	}
	for _, script := range scripts {
		script.faults = slices.DeleteFunc(script.faults, func(f fault) bool { return f.what == "kill" })
		log, apps := newLayers()
		out := play(t, c, s, apps, script)
		if len(log.wrong)+len(out.problems) > 0 {
			t.Fatalf("seed %d: %v %v\n%s", script.seed, log.wrong, out.problems, out.timeline())
		}
	}
}
