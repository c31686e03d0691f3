package gendactest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/program"
	"github.com/gendac/gendac/cluster/spec"
)

type (
	fareQuery struct{ Number int64 }
	fare      struct{ Number int64 }
)

func init() { process.RegisterTypes(fareQuery{}, fare{}) }

func quotesFares(ctx actor.Context) {
	switch msg := ctx.Message().(type) {
	case *actor.Stopping:
		app.HandOver(ctx, fmt.Append(nil, "epoch ", app.StartOf(ctx).Epoch))
	case fareQuery:
		ctx.Respond(&fare{msg.Number})
	}
}

// twoRoles has two pairs for fourMachines, and each prefers its A.
var twoRoles = program.Program{Cluster: "roles", Groups: []program.Group{
	program.Pair("db", actor.PropsFromFunc(quotesFares)).On("bill-a", "bill-b").Prefer("bill-a"),
	program.Pair("web", actor.PropsFromFunc(quotesFares)).Prefer("route-a", "route-b").On("route-a", "route-b"),
}}

func fourMachines(c *settings) {
	c.counts = map[string]int{"server,bill-a": 1, "server,bill-b": 1, "route-a": 1, "server,route-b": 1, "worker": 0}
}

// activesOf returns the members on which db and web act.
func activesOf(c *Cluster) (members [2]string) {
	for _, i := range c.Instances() {
		if at := slices.Index([]string{"db/db", "web/web"}, i.Name); at >= 0 && i.Active {
			members[at] = i.Member
		}
	}
	return members
}

func TestTwoPairsOnFourMachinesReturnToTheirA(t *testing.T) {
	onA := [2]string{"server-bill-a1", "route-a1"}
	for _, fault := range []string{"kill", "leave", "isolate"} {
		var seen [][2]string
		RunProgram(t, twoRoles, fourMachines, Replay(fmt.Sprintf("seed 1\n3s %[1]s active:db for 5s\n14s %[1]s active:web for 5s", fault)),
			Invariant("places", func(c *Cluster) error {
				if now := activesOf(c); !slices.Contains(now[:], "") {
					seen = slices.Compact(append(seen, now))
				}
				return nil
			}))
		if want := [][2]string{onA, {"server-bill-b1", onA[1]}, onA, {onA[0], "server-route-b1"}, onA}; !slices.Equal(seen, want) {
			t.Errorf("%s: the actives were on %q", fault, seen)
		}
	}
}

// playRoles plays one seed in sixteen. Its messages are Go types.
func playRoles(t *testing.T, seed uint64, total tally) {
	if *onlySite != "roles" && (*onlySite != "" || seed%16 != 11) {
		return
	}
	var last, answered atomic.Int64
	var problem atomic.Pointer[error]
	call := func(ctx context.Context, m *Member) {
		number := last.Add(1)
		target, err := m.Active([]string{"db", "web"}[number%2])
		if err != nil {
			return
		}
		switch reply, err := active.Call[*fare](ctx, target, fareQuery{number}); {
		case err == nil && reply.Number == number:
			answered.Add(1)
		case err == nil, errors.Is(err, process.ErrBadReply), errors.Is(err, process.ErrUnsupported):
			problem.Store(new(fmt.Errorf("call %d: %v: %w", number, reply, err)))
		}
	}
	c := defaults([]Option{
		Operations(), Within(12 * time.Second), Every(1500 * time.Millisecond), fourMachines, Load(200*time.Millisecond, call),
		Before(func() {
			answered.Store(0)
			problem.Store(nil)
		}),
		Invariant("fares", func(c *Cluster) error {
			if err := problem.Load(); err != nil {
				return *err
			}
			if c.Rest && answered.Load() == 0 {
				return errors.New("no call was answered")
			}
			return nil
		}),
	})
	c.total = total
	p := twoRoles
	p.Edit = func(s *spec.Spec) { s.Timing = parse(t, treeSite).Timing }
	s, err := p.Spec()
	if err != nil {
		t.Fatal(err)
	}
	apps := services()
	for name, newApp := range p.Registry() {
		apps[name] = newApp
	}
	playSeed(t, seed, c, staffedWith(s, c.counts), apps)
}
