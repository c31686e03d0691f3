package genleader

import (
	"errors"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

func TestDeprecatedCallbacksAndNames(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		var views []View
		var ended []lease.Term
		var suspended atomic.Int64
		self := Member{Name: "a", Incarnation: 1}
		g, err := New(system, Config{
			Self: self, Candidates: []string{"a"}, Leases: true, Behaviour: &tenant{}, Send: func(string, []byte) error { return nil },
			Suspended:   func() time.Duration { return time.Duration(suspended.Load()) },
			ViewChanged: func(v View) { views = append(views, v) }, LeaseEnded: func(term lease.Term) { ended = append(ended, term) },
		})
		if err != nil {
			t.Fatal(err)
		}
		system.Root.Spawn(g.Props())
		time.Sleep(5 * time.Second)
		in, err := g.Inspect(t.Context())
		if err != nil || len(in.Standings) != 1 || g.Self != self || g.MaxVoters != defaultMaxVoters {
			t.Errorf("%v, %v, %v, %d", err, in.Standings, g.Self, g.MaxVoters)
		}
		for term, want := range map[uint64]error{in.Term: nil, in.Term + 1: ErrNoLeader} {
			if _, err := g.LeaderCall(InTerm(t.Context(), term), []byte("x")); !errors.Is(err, want) {
				t.Errorf("a call for term %d in term %d: %v", term, in.Term, err)
			}
		}
		held, _ := g.Lease().Current()
		suspended.Store(int64(time.Hour)) // ends the lease
		time.Sleep(5 * time.Second)
		if err := g.Leave(t.Context()); err != nil {
			t.Fatal(err)
		}
		if !slices.ContainsFunc(views, func(v View) bool { return len(v.Standings) == 1 }) || !slices.Equal(ended, []lease.Term{held}) {
			t.Errorf("views %v, ended leases %v", views, ended)
		}
	})
}
