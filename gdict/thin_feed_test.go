package gdict

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gendac/gendac/gdict/internal/hook"
	"github.com/gendac/gendac/gdict/internal/wire"
	"github.com/gendac/gendac/gdict/plumbing/entitydata"
)

// keepFeed makes a server keep only about so many small changes of each topic.
func (d *Dict) keepFeed(changes int) {
	d.KeepHistory(changes, DefaultHistoryBytes)
	d.mu.Lock()
	defer d.mu.Unlock()
	d.feed.bytes = changes * (pastCost + 16)
	d.feed.jump()
}

func TestAThinMemberGetsOnlyWhatItHasMissed(t *testing.T) {
	withThin(t, []hook.Part{{Prefix: "a/"}, {Prefix: "b/"}, {Prefix: "b/1"}}, func(t *testing.T, g *thinGroup) {
		leader := g.leader()
		leader.dict.KeepHistory(2, DefaultHistoryBytes)
		put(t, g.thin, "a/large", strings.Repeat("x", 100<<10))
		watch := g.thin.dict.Watch("", OnlyFollowed(), EveryChange(100))
		defer watch.Close()
		drain(watch, map[string]string{})
		g.cut(thinSelf.Name)
		want := []string{"b/2", "a/1", "b/1", "a/0"}
		if _, err := leader.dict.Txn(t.Context(), Then(Store(want[0], nil), Store(want[1], nil), Store(want[2], nil), Store(want[3], nil))); err != nil {
			t.Fatal(err)
		}
		for i := range 5 {
			put(t, leader, fmt.Sprint("other/", i), "")
			time.Sleep(time.Second)
		}
		g.largestSince()
		g.connect()
		var got []string
		for range want {
			got = append(got, (<-watch.Events()).Key)
		}
		if largest := g.largestSince(); !slices.Equal(got, want) || largest > 2000 {
			t.Errorf("the watch shows %q (%v), and a frame had %d bytes", got, watch.Err(), largest)
		}
	})
}

func TestTheLeaderLooksAtAPullOnlyForAChangeThatIsWatched(t *testing.T) {
	withThin(t, []hook.Part{{Prefix: "a/"}}, func(t *testing.T, g *thinGroup) {
		d := g.leader().dict
		lookedAt := func(reset time.Time) time.Time {
			synctest.Wait()
			d.mu.Lock()
			defer d.mu.Unlock()
			topic := d.feed.topics[subject{prefix: "a/"}]
			topic.askedAt, reset = reset, topic.askedAt
			return reset
		}
		put(t, g.thin, "a/0", "")
		mark := time.Now().Add(time.Hour)
		lookedAt(mark)
		put(t, g.leader(), "other", "")
		if !lookedAt(mark).Equal(mark) {
			t.Error("it has looked for a change that nobody follows")
		}
		if time.Until(mark) != time.Hour {
			t.Fatal("a write takes time, so this test may meet a heartbeat")
		}
		put(t, g.leader(), "a/1", "")
		if lookedAt(mark).Equal(mark) || !g.thin.dict.View().IsKey("a/1") {
			t.Error("a watched change waits")
		}
	})
}

func TestAFeedForgets(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := New()
		pull := func(prefix string) {
			wants := &wire.Wants{Parts: []*wire.Followed{{Prefix: []byte(prefix)}}, Watched: [][]byte{[]byte(prefix)}}
			(&behaviour{dict: d}).Excerpts(marshal(wants))(true)
		}
		pull("left/")
		for rev := range uint64(10) {
			pull("a/")
			d.apply(rev+1, 0, d.ordered(encodeRequest(store{key: []byte("a/1")}, requestID{})))
			time.Sleep(feedLasts / 2)
		}
		if f := d.feed; len(f.topics) != 1 || len(f.watched) != 1 || f.topics[subject{prefix: "a/"}].floor != 7 {
			t.Errorf("the feed is %+v", f)
		}
	})
}

func TestAThinMemberFollowsTheCatalogAndHearsOfEdits(t *testing.T) {
	withThin(t, nil, func(t *testing.T, g *thinGroup) {
		const state = "entity/g/state/ann"
		catalog, remote := []string{"entity//move", "entity/g/claim/1", "entity/g/store", "entity/h/types"}, g.thin.dict.entityData()
		for range 2 { // by pages, and by changes
			for _, key := range append([]string{state, "entity/g/due/1", "entity/g/inbox/1", "entity/g/machine/1", "entity/h/request/1"}, catalog...) {
				put(t, g.thin, key, "")
			}
			if _, err := remote.FollowCatalog(t.Context()); err != nil || !slices.Equal(g.held(), catalog) {
				t.Fatalf("it holds %q: %v", g.held(), err)
			}
		}
		for _, prefix := range []string{"", "ent", "entity/", "entity/g", "entity/g/", "entity/g/st", "entity/g/sto", state} {
			if got, want := g.thin.dict.View().FetchKeys(prefix), g.leader().dict.View().FetchKeys(prefix); !slices.Equal(got, want) {
				t.Errorf("under %q it finds %q, want %q", prefix, got, want)
			}
		}
		unit := g.thin.dict.Guarded(func() (string, uint64, error) { return "epoch", 0, nil })
		for by, write := range map[string]func() (TxnResult, error){
			"a unit":         func() (TxnResult, error) { return unit.Combine(t.Context(), nil, []Op{Store(state, nil)}) },
			"an application": func() (TxnResult, error) { return unit.Txn(t.Context(), Then(Store(state, nil))) },
			"an operator":    func() (TxnResult, error) { return g.thin.dict.Txn(t.Context(), Then(Store(state, nil))) },
		} {
			isEdit := by != "a unit"
			time.Sleep(time.Millisecond)
			began := time.Now()
			if _, err := write(); err != nil || remote.EditedAt(state).Before(began) == isEdit {
				t.Errorf("the write is an edit: %v; it has heard of one at %v: %v", isEdit, remote.EditedAt(state), err)
			}
		}
	})
}

func TestEditsThatAreNotKnownAreAssumed(t *testing.T) {
	const state = "entity/g/state/ann"
	restored := New()
	restored.install(replica{state: *viewOf(9).s}, &snapshotDiff{})
	times := editTimes{layout: someLayout}
	times.hear(&wire.Excerpt{Edited: restored.log.edits.after(8)})
	if times.EditedAt(state).IsZero() {
		t.Error("a leader with a snapshot tells of no edit")
	}
}

func TestAThinMemberTakesNoAnswerThatIsOlderThanAnEarlierOne(t *testing.T) {
	withThin(t, nil, func(t *testing.T, g *thinGroup) {
		put(t, g.leader(), "key", "old")
		g.thin.dict.thin.noteAnswer(g.leader().dict.View().Rev() + 1)
		time.AfterFunc(time.Second, func() { put(t, g.leader(), "key", "new") })
		if e, err := g.thin.dict.Fetch("key"); string(e.Value) != "new" {
			t.Errorf("%q: %v", e.Value, err)
		}
		time.Sleep(2 * time.Second)
	})
}

var someLayout = testLayout{entitydata.None}

var dataFolder = regexp.MustCompile(`^entity/\w/(state|due|inbox|machine|request)/`)

type testLayout struct{ entitydata.Layout }

func (testLayout) Root() string                        { return "entity/" }
func (testLayout) FolderOf(key string) string          { return dataFolder.FindString(key) }
func (testLayout) MayHaveData(prefix string) bool      { return prefix != "entity/g/sto" }
func (testLayout) StateHash(key string) (uint64, bool) { return 7, strings.Contains(key, "/state/") }
