package replicated_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/genleader/replicated"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

// A net links members in memory. Only a votes.
type net struct {
	system *actor.ActorSystem
	groups sync.Map
	pids   []*actor.PID
}

func inNet(t *testing.T, f func(*testing.T, *net)) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		n := &net{system: system}
		defer func() {
			for _, pid := range n.pids {
				system.Root.Stop(pid)
			}
		}()
		f(t, n)
	})
}

// open takes the name of the group for that of the member.
func (n *net) open(name string, cfg genleader.Config) (*genleader.Group, error) {
	cfg.Self, cfg.Candidates = genleader.Member{Name: name, Incarnation: uint64(len(n.pids) + 1)}, []string{"a"}
	cfg.Send = func(to string, frame []byte) error {
		peer, _ := n.groups.Load(to)
		peer.(*genleader.Group).Deliver(cfg.Self, frame)
		return nil
	}
	group, err := genleader.New(n.system, cfg)
	if err != nil {
		return nil, err
	}
	n.groups.Store(name, group)
	n.pids = append(n.pids, n.system.Root.Spawn(group.Props()))
	actorstest.Sleep(0)
	for other, peer := range n.groups.Range {
		if peer := peer.(*genleader.Group); other != name {
			peer.LinkUp(cfg.Self)
			group.LinkUp(peer.Member())
		}
	}
	actorstest.Sleep(2 * time.Second)
	return group, nil
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func TestAMemberThatJoinsGoesOnWithTheState(t *testing.T) {
	inNet(t, func(t *testing.T, n *net) {
		a := must(replicated.OpenBare(n.open, "a", book))
		must(a.Call(t.Context(), "ann"))
		b := must(replicated.OpenBare(n.open, "b", book))
		if seat, err := b.Call(t.Context(), `\ufffd`); seat != 2 || err != nil {
			t.Errorf("seat %d: %v", seat, err)
		}
		if _, err := b.Call(t.Context(), "cy"); !errors.Is(err, errSoldOut) {
			t.Errorf("the error of apply: %v", err)
		}
		if _, err := b.Call(t.Context(), "\xff"); err == nil || !strings.Contains(err.Error(), "UTF-8") {
			t.Errorf("a string that JSON changes: %v", err)
		}
		var guests []string
		if err := a.Read(t.Context(), func(s *Show) { guests = slices.Clone(s.Guests) }); !slices.Equal(guests, []string{"ann", `\ufffd`}) {
			t.Errorf("%q, %v", guests, err)
		}
	})
}

func TestAPanicOfApplyFailsOnlyItsCall(t *testing.T) {
	inNet(t, func(t *testing.T, n *net) {
		a := must(replicated.OpenBare(n.open, "a", func(_ *struct{}, by int) (int, error) { return 6 / by, nil }))
		if _, err := a.Call(t.Context(), 0); !errors.As(err, new(*process.PanicError)) {
			t.Error(err)
		}
		if got, err := a.Call(t.Context(), 2); got != 3 {
			t.Error(got, err)
		}
	})
}

func refusalOf[S any]() (err error) {
	defer func() {
		if why := recover(); why != nil {
			err = fmt.Errorf("%v", why)
		}
	}()
	replicated.Of("g", func(*S, int) (int, error) { return 0, nil })
	return nil
}

func TestTypesThatJSONWouldLoseAreRefused(t *testing.T) {
	type hidden struct{ sold int } //nolint:unused // Of finds it by reflection
	type tree struct {
		At    time.Time
		Below map[int][]*tree
	}
	for want, err := range map[string]error{
		"field sold is not exported":               refusalOf[hidden](),
		"field Rolls's field sold is not exported": refusalOf[struct{ Rolls map[string][]*hidden }](),
		"field V has the type interface {}":        refusalOf[struct{ V any }](),
		"has the type func()":                      refusalOf[[]func()](),
		"keys of type [2]int":                      refusalOf[map[[2]int]int](),
		`field N has the JSON name "-"`: refusalOf[struct {
			N int `json:"-"`
		}](),
	} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
	if err := refusalOf[tree](); err != nil {
		t.Error(err)
	}
}

func TestOnlyTheReplicaThatDiffersRefusesEveryUse(t *testing.T) {
	inNet(t, func(t *testing.T, n *net) {
		adds := func(step int) func(*int, int) (int, error) {
			return func(sum *int, _ int) (int, error) { *sum += step; return *sum, nil }
		}
		a, same, other := must(replicated.OpenBare(n.open, "a", adds(1))), must(replicated.OpenBare(n.open, "b", adds(1))), must(replicated.OpenBare(n.open, "c", adds(2)))
		var callers sync.WaitGroup
		for range 8 {
			callers.Go(func() {
				for range 50 {
					must(a.Call(t.Context(), 0))
				}
			})
		}
		callers.Wait()
		actorstest.Sleep(time.Second)
		_, called := other.Call(t.Context(), 0)
		_, saved := other.Group().Snapshot(t.Context())
		for i, err := range []error{called, saved, other.Cast(0), other.Read(t.Context(), func(*int) {})} {
			if !errors.Is(err, genleader.ErrDiverged) {
				t.Errorf("use %d: %v", i, err)
			}
		}
		if sum, err := same.Call(t.Context(), 0); sum != 401 {
			t.Error(sum, err)
		}
	})
}
