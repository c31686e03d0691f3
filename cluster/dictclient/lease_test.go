package dictclient

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/plumbing/dicthost"
)

// A way leads a client to a member, unless it is cut. It is what the network is elsewhere.
type way struct {
	member *gdict.Dict
	cut    atomic.Bool
}

func (w *way) LeaderCallWithin(ctx context.Context, bounds genleader.Bounds, write []byte) ([]byte, error) {
	if w.cut.Load() {
		return nil, genleader.ErrNoLeader
	}
	request, err := dicthost.ParseRequest(write)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithDeadline(ctx, bounds.Until)
	defer cancel()
	return dicthost.Relay(ctx, w.member, request)
}

// leased runs f in virtual time, with a member, and a client that has a lease of 12 s and a key by it.
func leased(t *testing.T, f func(t *testing.T, to *way, l *Lease)) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		to := &way{member: gdict.New()}
		group := must[*genleader.Group](t)(genleader.New(system, genleader.Config{
			Self: genleader.Member{Name: "solo", Incarnation: 1}, Candidates: []string{"solo"}, Behaviour: to.member.Behaviour(),
			Send: func(string, []byte) error { return errors.New("there is nobody else") },
		}))
		to.member.Attach(group)
		pid := system.Root.Spawn(group.Props())
		time.Sleep(time.Minute) // it leads
		c := &Client{writes: gdict.New(), members: &members{}}
		life, end := context.WithCancel(t.Context())
		c.life = &lifetime{life, end}
		c.writes.Attach(to)
		l := must[*Lease](t)(c.Lease(t.Context(), 12*time.Second))
		must[uint64](t)(c.Store(t.Context(), "workers/7", nil, gdict.OwnedBy(l.Owner())))
		f(t, to, l)
		if err := system.Root.StopFuture(pid).Wait(); err != nil {
			t.Error(err)
		}
	})
}

// TestALeaseLastsAsLongAsItsProgram, though nobody can be reached for a while. Close ends it at once.
func TestALeaseLastsAsLongAsItsProgram(t *testing.T) {
	leased(t, func(t *testing.T, to *way, l *Lease) {
		for range 5 {
			time.Sleep(20 * time.Second)
			to.cut.Store(true)
			time.Sleep(7 * time.Second)
			to.cut.Store(false)
			if _, there := to.member.Find("workers/7"); !there || !l.Holds() || l.Err() != nil {
				t.Fatalf("the key is there: %v; the lease holds: %v, %v", there, l.Holds(), l.Err())
			}
		}
		if err := l.Close(t.Context()); err != nil {
			t.Error(err)
		}
		if _, there := to.member.Find("workers/7"); there || l.Holds() || l.Err() != nil {
			t.Errorf("the key is there: %v; the lease holds: %v, %v", there, l.Holds(), l.Err())
		}
	})
}

// TestALeaseEndsBeforeItsKeysGo when nobody renews it, and never holds again.
func TestALeaseEndsBeforeItsKeysGo(t *testing.T) {
	leased(t, func(t *testing.T, to *way, l *Lease) {
		to.cut.Store(true)
		for l.Holds() {
			if _, there := to.member.Find("workers/7"); !there {
				t.Fatal("the key has gone, and the lease holds")
			}
			time.Sleep(50 * time.Millisecond)
		}
		<-l.Done()
		if err := l.Err(); !errors.Is(err, ErrNotRenewed) || !errors.Is(err, genleader.ErrNoLeader) {
			t.Errorf("it has ended: %v", err)
		}
		to.cut.Store(false)
		time.Sleep(5 * time.Second)
		if _, there := to.member.Find("workers/7"); there || l.Holds() {
			t.Errorf("the key is there: %v; the lease holds: %v", there, l.Holds())
		}
	})
}

// TestALeaseThatTheClusterHasEnded says so to its holder with the next renewal.
func TestALeaseThatTheClusterHasEnded(t *testing.T) {
	leased(t, func(t *testing.T, to *way, l *Lease) {
		must[int](t)(to.member.EndLease(context.Background(), l.Owner()))
		<-l.Done()
		if err := l.Err(); !errors.Is(err, gdict.ErrOwnerGone) || l.Holds() {
			t.Errorf("%v, and it holds: %v", err, l.Holds())
		}
	})
}

func TestAClosedClientRenewsNoLease(t *testing.T) {
	leased(t, func(t *testing.T, to *way, l *Lease) {
		l.client.Close()
		time.Sleep(15 * time.Second)
		if _, stays := to.member.Find("workers/7"); stays || l.Holds() {
			t.Errorf("the key stays: %t; the lease holds: %t", stays, l.Holds())
		}
	})
}
