package genleader

import (
	"slices"
	"testing"
	"time"
)

// hangDisks makes the next write of these members take so long, and causes one.
func (w *world) hangDisks(d time.Duration, names ...string) {
	for _, name := range names {
		w.disks[name].delay = d
	}
	w.call("a1", "stuck", time.Minute)
	w.run(20 * time.Millisecond)
	for _, name := range names {
		w.disks[name].delay = 0
	}
}

func TestAStalledDisk(t *testing.T) {
	for name, c := range map[string]struct {
		stalled, lapsed []string
		leader          string
	}{
		"of the leader":    {[]string{"a1"}, []string{"a1"}, "b1"},
		"of a follower":    {[]string{"b1"}, []string{"b1"}, "a1"},
		"of the followers": {[]string{"b1", "c1"}, nil, "a1"},
		"of a majority":    {[]string{"a1", "b1"}, nil, "a1"},
		"of all":           {[]string{"a1", "b1", "c1"}, nil, "a1"},
	} {
		t.Run(name, func(t *testing.T) {
			w := onDisks(t, 1, 3)
			w.run(time.Second)
			w.hangDisks(25*time.Second, c.stalled...)
			for _, wait := range []time.Duration{3500 * time.Millisecond, 20 * time.Second} {
				if w.run(wait); w.leader() != w.hosts[c.leader] || !slices.Equal(w.lapsed(), c.lapsed) {
					t.Fatalf("%v have lost their leases:\n%s", w.lapsed(), w.everybody())
				}
				for _, s := range w.leader().view.Members {
					seen, safe := w.hosts[s.Name].view.Stalled, countsAsSafe(w.leader().view, s.Member, w.now)
					if !slices.Equal(seen, c.stalled) || (s.State == Up) == slices.Contains(c.stalled, s.Name) || safe != slices.Contains(c.lapsed, s.Name) {
						t.Errorf("%s is %v (safe: %v) and sees %v stalled", s.Name, s.State, safe, seen)
					}
				}
			}
			w.run(2 * time.Second)
			w.becomesOne(t, "the disks work again")
			for name, h := range w.hosts {
				if len(h.view.Stalled) > 0 || !w.now.Before(h.until) {
					t.Errorf("%s sees %v stalled:\n%s", name, h.view.Stalled, w.everybody())
				}
			}
		})
	}
}

func TestASlowWriteCostsNothing(t *testing.T) {
	w := onDisks(t, 1, 3)
	w.run(time.Second)
	w.hangDisks(1500*time.Millisecond, "a1")
	if w.run(3 * time.Second); len(w.lapsed()) > 0 || len(w.leaders) > 1 {
		t.Errorf("%v have lost their leases; leaders %v", w.lapsed(), w.leaders)
	}
}

// The votes of the others elect it, although it cannot store its own.
func TestALeaderThatCannotStoreItsTermIsReplaced(t *testing.T) {
	w := onDisks(t, 1, 3)
	w.disks["b1"].delay = time.Minute
	w.transfer("a1", "b1", time.Second)
	if w.run(3 * time.Second); w.leader() == nil || !slices.Equal(w.lapsed(), []string{"b1"}) {
		t.Errorf("%v have lost their leases:\n%s", w.lapsed(), w.everybody())
	}
	w.wasSafe(t)
}
