package gdict

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/gdict/internal/hook"
)

// A starving behaviour gets heartbeats and answers, and no excerpts, while starves is set.
type starving struct {
	genleader.Divisible
	starves atomic.Bool
}

func (s *starving) Wants() []byte {
	if s.starves.Load() {
		return []byte{0xff}
	}
	return s.Divisible.Wants()
}

// A thinGroup is three servers and one thin member.
type thinGroup struct {
	*bus
	servers   map[string]*node
	thin      *node
	behaviour *starving
	log       *bytes.Buffer // of the thin dictionary
}

var thinSelf = genleader.Member{Name: "thin", Incarnation: 9}

func withThin(t *testing.T, parts []hook.Part, f func(t *testing.T, g *thinGroup)) {
	inGroup(t, 3, func(t *testing.T, b *bus, servers map[string]*node, voters []string) {
		log := &bytes.Buffer{}
		n := &node{dict: New(thinWith(parts...), entityLayout(someLayout), warningsTo(slog.New(slog.NewTextHandler(log, nil)))), system: actorstest.System()}
		n.watch = n.dict.Watch("", OnlyFollowed())
		g := &thinGroup{bus: b, servers: servers, thin: n, log: log, behaviour: &starving{Divisible: n.dict.Behaviour().(genleader.Divisible)}}
		var err error
		n.group, err = genleader.New(n.system, genleader.Config{
			Self: thinSelf, Candidates: voters, Behaviour: g.behaviour, Leases: true, Thin: true,
			Send: func(to string, frame []byte) error { b.send(thinSelf, to, frame); return nil },
		})
		if err != nil {
			t.Fatal(err)
		}
		n.dict.Attach(n.group)
		n.pid = n.system.Root.Spawn(n.group.Props())
		defer n.stop(t)
		g.connect()
		synctest.Wait()
		for _, server := range servers {
			server.group.LinkUp(thinSelf)
			n.group.LinkUp(server.group.Member())
		}
		g.nominate(t, thinSelf)
		time.Sleep(time.Second)
		f(t, g)
	})
}

func (g *thinGroup) connect() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.nodes[thinSelf.Name] = g.thin
}

func (g *thinGroup) nominate(t *testing.T, thin ...genleader.Member) {
	for _, server := range g.servers {
		if err := server.group.Nominate(genleader.Nomination{Candidates: []string{"n1", "n2", "n3"}, Thin: thin}); err != nil {
			t.Fatal(err)
		}
	}
}

func (g *thinGroup) leader() *node { return anyOf(g.servers, true) }

func (g *thinGroup) killLeader(t *testing.T) {
	gone := g.kill(t, g.servers, g.leader().group.Member().Name)
	g.thin.group.LinkDown(gone.group.Member(), true)
}

func (g *thinGroup) starve(starves bool) {
	g.behaviour.starves.Store(starves)
	g.thin.group.WantsChanged()
	synctest.Wait()
}

func (g *thinGroup) leased() bool {
	term, _ := g.thin.group.Lease().Current()
	return g.thin.group.Lease().Holds(term)
}

func (g *thinGroup) status(t *testing.T) genleader.MemberStatus {
	t.Helper()
	for _, m := range g.leader().group.View().Members {
		if m.Member == thinSelf {
			return m
		}
	}
	t.Fatalf("the leader has no status of %v: %v", thinSelf, g.leader().group.View())
	return genleader.MemberStatus{}
}

// held returns the keys that the thin member has in memory.
func (g *thinGroup) held() (keys []string) {
	for entry := range g.thin.dict.now.Load().tree.scan("") {
		keys = append(keys, entry.Key)
	}
	return keys
}

func put(t *testing.T, n *node, key, value string) {
	t.Helper()
	if _, err := n.dict.Store(t.Context(), key, []byte(value)); err != nil {
		t.Fatal(err)
	}
}

func sameEntries(a, b []Entry) bool {
	return slices.EqualFunc(a, b, func(x, y Entry) bool { return x.Key == y.Key && x.Rev == y.Rev && bytes.Equal(x.Value, y.Value) })
}

func TestAThinMemberHoldsOnlyWhatItFollowsAndReadsEverything(t *testing.T) {
	withThin(t, []hook.Part{{Prefix: "a/"}}, func(t *testing.T, g *thinGroup) {
		large := strings.Repeat("x", 400<<10)
		for i := range 8 {
			put(t, g.leader(), fmt.Sprint("b/", i), large)
		}
		put(t, g.thin, "c", "3")
		put(t, g.thin, "a/1", "1")
		if held := g.held(); !slices.Equal(held, []string{"a/1"}) {
			t.Errorf("after its own writes it holds %q", held)
		}
		thin, whole := g.thin.dict.View(), g.leader().dict.View()
		for _, r := range []Range{
			{}, {Reverse: true}, {Prefix: "a/"}, {Prefix: "b/", Limit: 5}, {Prefix: "b/", Limit: 5, Reverse: true}, {From: "b/2", To: "b/7"}, {Prefix: "d"},
		} {
			if got, want := slices.Collect(thin.Scan(r)), slices.Collect(whole.Scan(r)); !sameEntries(got, want) {
				t.Errorf("%+v: %d entries, and the leader has %d", r, len(got), len(want))
			}
		}
		if entry, found := thin.Find("c"); !found || string(entry.Value) != "3" || thin.IsKey("b/") || thin.Size() != whole.Size() {
			t.Errorf("c: %v, %v; b/: %v; size %d", entry, found, thin.IsKey("b/"), thin.Size())
		}
		if view := g.leader().group.View(); len(view.Voters) != 3 || len(view.Learners) != 0 || g.status(t).State != genleader.Up {
			t.Errorf("the leader's view is %+v", view)
		}

		stop, err := g.thin.dict.Follow(t.Context(), "b/")
		if err != nil || len(g.held()) != 9 {
			t.Fatalf("following b/, it holds %q: %v", g.held(), err)
		}
		stop()
		synctest.Wait()
		if held := g.held(); !slices.Equal(held, []string{"a/1"}) || !g.thin.dict.View().IsKey("b/1") {
			t.Errorf("afterwards it holds %q", held)
		}
	})
}

func TestAThinMemberNeverSaysAbsentForLackOfAnAnswer(t *testing.T) {
	withThin(t, []hook.Part{{Prefix: "a/"}}, func(t *testing.T, g *thinGroup) {
		put(t, g.thin, "a/1", "")
		put(t, g.thin, "b/1", "")
		g.cut(thinSelf.Name)
		d := g.thin.dict
		var found, synced atomic.Bool
		go func() { found.Store(d.View().IsKey("b/1")) }()
		watch := d.Watch("b/")
		defer watch.Close()
		go func() { synced.Store((<-watch.Events()).Key == "b/1" && (<-watch.Events()).Synced) }()

		if _, err := d.Fetch("b/1"); !errors.Is(err, ErrNotFollowed) || errors.Is(err, ErrNotFound) {
			t.Errorf("Fetch: %v", err)
		}
		var scanned error
		for _, scanned = range d.View().ScanContext(t.Context(), Range{Prefix: "b/"}) {
		}
		if !errors.Is(scanned, ErrNotFollowed) {
			t.Errorf("ScanContext: %v", scanned)
		}
		if _, err := d.WatchFrom("b/", d.View().Rev()); !errors.Is(err, ErrCompacted) {
			t.Errorf("WatchFrom: %v", err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if _, err := d.Follow(ctx, "b/"); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("Follow: %v", err)
		}
		if _, err := d.Fetch("a/1"); err != nil {
			t.Errorf("a followed key: %v", err)
		}

		g.connect()
		time.Sleep(2 * time.Second)
		if !found.Load() || !synced.Load() {
			t.Errorf("the read that has waited found the key: %v; the watch has shown it: %v", found.Load(), synced.Load())
		}
	})
}

func TestAThinMemberThatHasEndedAnswersNothingThatItLacks(t *testing.T) {
	withThin(t, nil, func(t *testing.T, g *thinGroup) {
		g.cut(thinSelf.Name)
		watch := g.thin.dict.Watch("b/")
		defer watch.Close()
		if err := g.thin.group.Leave(t.Context()); err != nil {
			t.Fatal(err)
		}
		if event, open := <-watch.Events(); open || !errors.Is(watch.Err(), ErrEnded) {
			t.Errorf("the watch shows %v, and ends with %v", event, watch.Err())
		}
	})
}

func TestAThinMemberBeginsNoLeaseTermOnOldState(t *testing.T) {
	withThin(t, []hook.Part{{Prefix: "order"}}, func(t *testing.T, g *thinGroup) {
		g.cut(thinSelf.Name)
		time.Sleep(600 * time.Millisecond)
		status := g.status(t)
		if _, until := g.thin.group.Lease().Current(); status.State != genleader.Suspect || !status.SafeAt.After(until) {
			t.Fatalf("its lease lasts until %v, and the leader says %+v", until, status)
		}
		time.Sleep(time.Until(status.SafeAt))
		put(t, g.leader(), "order", "another member")
		g.starve(true)
		g.connect()
		for range 300 {
			if time.Sleep(10 * time.Millisecond); g.leased() {
				t.Fatalf("it has a lease, and holds %q", g.held())
			}
		}
		g.starve(false)
		if time.Sleep(time.Second); !g.leased() || len(g.held()) != 1 {
			t.Errorf("it has a lease: %v, and holds %q", g.leased(), g.held())
		}
	})
}

func TestAThinMemberAnswersNoCallerBeforeItsStateIsCurrent(t *testing.T) {
	withThin(t, []hook.Part{{Prefix: "a/"}}, func(t *testing.T, g *thinGroup) {
		for _, server := range g.servers {
			server.dict.keepFeed(2)
		}
		for i := range 8 {
			put(t, g.leader(), fmt.Sprint("a/", i), strings.Repeat("x", 600<<10))
		}
		defer g.slow(time.Millisecond)()
		// One step is more than the feed keeps, so the member loads its part anew, in several excerpts.
		rev, err := g.thin.dict.StoreMany(t.Context(), map[string][]byte{"a/x": nil, "a/y": nil, "a/z": nil})
		if entry, _ := g.thin.dict.Find("a/z"); err != nil || entry.Rev != rev || len(g.held()) != 11 {
			t.Errorf("after its write at %d it has %v among %q: %v", rev, entry, g.held(), err)
		}
	})
}

func TestOnlyANominatedThinProcessGetsALease(t *testing.T) {
	withThin(t, nil, func(t *testing.T, g *thinGroup) {
		g.nominate(t, genleader.Member{Name: thinSelf.Name, Incarnation: thinSelf.Incarnation + 1})
		synctest.Wait()
		if _, until := g.thin.group.Lease().Current(); !g.status(t).SafeAt.After(until) {
			t.Errorf("its lease lasts until %v, and the leader says %+v", until, g.status(t))
		}
		if time.Sleep(10 * time.Second); g.leased() || g.status(t).State != genleader.Suspect || len(g.leader().group.View().Learners) > 0 {
			t.Errorf("it has a lease: %v; the leader says %+v", g.leased(), g.leader().group.View())
		}
	})
}

func TestAThinMemberKeepsItsLeaseAndItsKeysThroughAnElection(t *testing.T) {
	withThin(t, nil, func(t *testing.T, g *thinGroup) {
		mine := own(t, g.thin)
		term, _ := g.thin.group.Lease().Current()
		g.killLeader(t)
		time.Sleep(5 * time.Second)
		if owner, _ := g.thin.dict.OwnerOf("mine"); !g.thin.group.Lease().Holds(term) || owner != mine {
			t.Errorf("its lease holds: %v; the owner is %v", g.thin.group.Lease().Holds(term), owner)
		}
		has(t, g.leader(), "free", "leased", "mine")
		g.cut(thinSelf.Name)
		time.Sleep(5 * time.Second)
		has(t, g.leader(), "free", "mine")
		g.leader().group.LinkDown(thinSelf, true)
		has(t, g.leader(), "free")
	})
}

func TestANewLeaderWaitsForAThinMemberThatItHasNeverHeard(t *testing.T) {
	withThin(t, nil, func(t *testing.T, g *thinGroup) {
		g.cut(thinSelf.Name)
		for _, server := range g.servers {
			server.group.LinkDown(thinSelf, false)
		}
		g.killLeader(t)
		time.Sleep(300 * time.Millisecond)
		if _, until := g.thin.group.Lease().Current(); !g.status(t).SafeAt.After(until) {
			t.Errorf("its lease lasts until %v, and the leader says %+v", until, g.status(t))
		}
	})
}

// TestAThinMembersPartsEqualTheLeaders writes at random, while frames are lost, histories overflow, parts come and go, and a leader dies.
func TestAThinMembersPartsEqualTheLeaders(t *testing.T) {
	long.Test(t)
	for seed := range uint64(6) {
		withThin(t, []hook.Part{{Prefix: "a/"}, {Prefix: "order/", Containing: "me"}}, func(t *testing.T, g *thinGroup) {
			dice := rand.New(rand.NewPCG(seed, 0))
			for _, server := range g.servers {
				server.dict.keepFeed([]int{3, DefaultHistoryChanges}[seed%2])
			}
			defer g.slow(time.Millisecond)()
			g.lose([]int{0, 0, 23}[seed%3])
			var watch *Watch
			shown, followed := map[string]string{}, map[string]string{}
			for step := range 80 {
				switch {
				case step == 40:
					g.killLeader(t)
					time.Sleep(2 * time.Second)
				case dice.IntN(15) == 0 && watch == nil:
					watch = g.thin.dict.Watch([]string{"b/", "b/1", "", "a/", "order/"}[dice.IntN(5)])
				case dice.IntN(15) == 0 && watch != nil:
					watch.Close()
					watch, shown = nil, map[string]string{}
				}
				g.writeAtRandom(t, dice)
				if dice.IntN(5) > 0 {
					continue
				}
				g.compareParts(t, seed)
				if drain(g.thin.watch, followed); !slices.Equal(slices.Sorted(maps.Keys(followed)), g.held()) {
					t.Fatalf("seed %d: the watch of what is followed has %q, and the member %q", seed, slices.Sorted(maps.Keys(followed)), g.held())
				}
				if watch == nil {
					continue
				}
				time.Sleep(3 * time.Second)
				if drain(watch, shown); !maps.Equal(shown, valuesOf(g.leader().dict.View().ToList(watch.prefix))) {
					t.Fatalf("seed %d: the watch of %q has %q", seed, watch.prefix, slices.Sorted(maps.Keys(shown)))
				}
			}
			if watch != nil {
				watch.Close()
			}
		})
	}
}

func (g *thinGroup) writeAtRandom(t *testing.T, dice *rand.Rand) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	var ops []Op
	for range 1 + dice.IntN(5) {
		key := []string{"a/", "b/", "order/"}[dice.IntN(3)] + fmt.Sprint(dice.IntN(12))
		value := []string{"me", "you"}[dice.IntN(2)]
		if dice.IntN(12) == 0 { // so that a load takes several pages
			value = strings.Repeat("x", 300<<10)
		}
		ops = append(ops, []Op{Store(key, []byte(value)), Store(key, []byte(value)), Erase(key)}[dice.IntN(3)])
	}
	by := []*node{g.thin, anyOf(g.servers, false)}[dice.IntN(2)]
	if _, err := by.dict.Txn(ctx, Then(ops...)); err != nil {
		t.Fatal(err)
	}
}

// compareParts demands that the thin member answers as the leader does, and that it has the keys of its parts itself.
func (g *thinGroup) compareParts(t *testing.T, seed uint64) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	thin, err := g.thin.dict.Read(ctx, Linearizable)
	if err != nil {
		t.Fatal(err)
	}
	whole, err := anyOf(g.servers, false).dict.Read(ctx, Linearizable)
	if err != nil {
		t.Fatal(err)
	}
	for _, prefix := range []string{"a/", "b/", "order/"} {
		for i := range 12 {
			key := fmt.Sprint(prefix, i)
			want, exists := whole.Find(key)
			isOwn := prefix == "a/" || (prefix == "order/" && string(want.Value) == "me")
			if isOwn && !thin.Follows(key) {
				t.Fatalf("seed %d: %s is not followed", seed, key)
			}
			if got, found := thin.s.tree.Find(key); thin.Follows(key) && (found != exists || !sameEntries([]Entry{got}, []Entry{want})) {
				t.Fatalf("seed %d: %s is at revision %d, and on a server at %d", seed, key, got.Rev, want.Rev)
			}
		}
	}
}

// drain applies what a watch has to show.
func drain(w *Watch, to map[string]string) {
	for {
		synctest.Wait()
		select {
		case e := <-w.Events():
			if e.Erased {
				delete(to, e.Key)
			} else if !e.Synced {
				to[e.Key] = string(e.Value)
			}
		default:
			return
		}
	}
}

func valuesOf(entries []Entry) map[string]string {
	values := map[string]string{}
	for _, e := range entries {
		values[e.Key] = string(e.Value)
	}
	return values
}

func TestAKeyThatNoLongerMatchesIsNotErasedOnAThinMember(t *testing.T) {
	for name, history := range map[string]int{"by its change": DefaultHistoryChanges, "by a new load": 0} {
		withThin(t, []hook.Part{{Prefix: "order/", Containing: "me"}}, func(t *testing.T, g *thinGroup) {
			g.leader().dict.keepFeed(history)
			put(t, g.thin, "order/1", "me")
			put(t, g.thin, "order/2", "you")
			put(t, g.thin, "order/1", "you")
			shown := map[string]string{}
			if drain(g.thin.watch, shown); !maps.Equal(shown, map[string]string{"order/1": "you"}) {
				t.Errorf("%s: the watch has %q", name, shown)
			}
		})
	}
}
