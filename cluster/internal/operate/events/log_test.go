package events

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"
	"pgregory.net/rapid"

	_ "github.com/gendac/gendac/bench/seeded"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/gdict/gdicttest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var start = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

func newLog() *Log { return NewLog(func() time.Time { return start }) }

// happened are n occurrences that are told by their names.
func happened(names ...string) (all []model.Occurrence) {
	for _, name := range names {
		all = append(all, model.Occurrence{At: start, Kind: model.MemberChanged, What: name})
	}
	return all
}

func read(l *Log, since model.Since) (all []model.Occurrence) {
	for o := range l.Read(context.Background(), since) {
		all = append(all, o)
	}
	return all
}

// TestAReaderGoesOnAtAnyMember: members learn of the same changes in steps of their own, and may learn of a half of those that were stored at
// once. Wherever a reader stops at one, it misses nothing at the other.
func TestAReaderGoesOnAtAnyMember(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var names []string // one for each change
		var revs []uint64
		for rev := uint64(1); rev < 30; rev += rapid.Uint64Range(1, 4).Draw(t, "others") { // revisions of other keys are in between
			for i := range rapid.IntRange(0, 3).Draw(t, "changes") {
				names, revs = append(names, fmt.Sprint(rev, ".", i)), append(revs, rev)
			}
		}
		member := func(name string) *Log {
			l := newLog()
			l.add(nil, 0, 0, start)
			for from := 0; from < len(names); {
				to := rapid.IntRange(from+1, len(names)).Draw(t, name)
				through := revs[to-1]
				if to < len(names) && revs[to] == through { // more of the same revision is to come
					through = rapid.Uint64Range(0, through-1).Draw(t, name+" through")
				}
				l.add(happened(names[from:to]...), through, revs[to-1], start)
				from = to
			}
			return l
		}
		first, second := member("first"), member("second")
		stop := rapid.IntRange(0, len(names)).Draw(t, "read")
		var position uint64
		seen := map[string]bool{}
		for _, o := range read(first, model.Since{})[:stop] {
			if o.Position < position {
				t.Fatalf("the position fell from %d to %d", position, o.Position)
			}
			position, seen[o.What] = o.Position, true
		}
		for _, o := range read(second, model.Since{Position: position}) {
			seen[o.What] = true
		}
		for _, name := range names {
			if !seen[name] {
				t.Fatalf("%s is missing after position %d, of %v", name, position, names)
			}
		}
	})
}

// TestAReaderThatIsTooSlowHearsWhatItHasMissed, and holds up nobody.
func TestAReaderThatIsTooSlowHearsWhatItHasMissed(t *testing.T) {
	l := newLog()
	l.add(happened("first"), 1, 1, start)
	const more = 3 * Kept
	var got []model.Occurrence
	for o := range l.Read(t.Context(), model.Since{Follow: true}) {
		if got = append(got, o); len(got) == 1 { // it is busy with the first one
			for i := range uint64(more) {
				l.add(happened("more"), 2+i, 2+i, start)
			}
		}
		if len(got) == 3 {
			break
		}
	}
	want := model.Occurrence{Position: more - Kept + 1, At: start, Kind: model.Missed, Count: more - Kept, What: "the reader was too slow"}
	if fmt.Sprint(got[1]) != fmt.Sprint(want) || got[2].Position != want.Position+1 {
		t.Errorf("got %+v, want %+v and then what is kept", got[1:], want)
	}
	if all := read(l, model.Since{Position: want.Position}); len(all) != Kept || all[0].Position != want.Position+1 {
		t.Errorf("after that position there are %d, the first is %+v", len(all), all[0])
	}
}

// TestWhatWasNotKeptIsSaid to whoever asks for it, by position or by time.
func TestWhatWasNotKeptIsSaid(t *testing.T) {
	l := newLog()
	l.add(happened("history"), 10, 10, start) // the member has begun to tell
	l.add(happened("news"), 11, 11, start)
	for _, c := range []struct {
		since model.Since
		want  string
	}{
		{model.Since{}, "[history news]"},
		{model.Since{Position: 10}, "[news]"},
		{model.Since{Position: 11}, "[]"},
		{model.Since{Position: 9}, "[missing history news]"},
		{model.Since{At: start}, "[history news]"},
		{model.Since{At: start.Add(time.Hour)}, "[]"},
		{model.Since{At: start.Add(-time.Hour)}, "[missing history news]"},
		{model.Since{Unit: model.Unit{Group: "pair"}}, "[]"},
	} {
		var got []string
		for _, o := range read(l, c.since) {
			if o.Kind == model.Missed {
				o.What = "missing"
			}
			got = append(got, o.What)
		}
		if text := fmt.Sprint(got); text != c.want {
			t.Errorf("%+v: %s, want %s", c.since, text, c.want)
		}
	}
}

// TestReadersOfAQuietClusterWait for news, and end with their context or with the member.
func TestReadersOfAQuietClusterWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLog()
		ctx, cancel := context.WithCancel(t.Context())
		ends := make(chan string, 2)
		reads := func(ctx context.Context, name string) {
			var got []string
			for o := range l.Read(ctx, model.Since{Follow: true}) {
				got = append(got, o.What)
			}
			ends <- fmt.Sprint(name, got)
		}
		go reads(ctx, "one")
		synctest.Wait()
		l.add(happened("a"), 1, 1, start)
		go reads(t.Context(), "other")
		synctest.Wait()
		cancel()
		if end := <-ends; end != "one[a]" {
			t.Error(end)
		}
		l.add(happened("b"), 2, 2, start)
		l.end()
		if end := <-ends; end != "other[a b]" {
			t.Error(end)
		}
	})
}

// TestALogFollowsTheRecords of a dictionary that works.
func TestALogFollowsTheRecords(t *testing.T) {
	dict := gdicttest.Start(t).Dict()
	cache := store.Open(dict, slog.New(slog.DiscardHandler))
	defer cache.Close()
	store.Write(t.Context(), dict, []store.Record{store.EventRecord(model.Event{ID: 1, Cause: "a1 is dead"})})
	cache.CatchUp()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	l, done := newLog(), make(chan struct{})
	go func() {
		defer close(done)
		l.Follow(ctx, cache)
	}()
	var whys []string
	var latest uint64
	for o := range l.Read(t.Context(), model.Since{Follow: true}) {
		if whys, latest = append(whys, o.Why), o.Position; len(whys) == 1 {
			wrote := store.Write(t.Context(), dict, []store.Record{store.EventRecord(model.Event{ID: 2, Cause: "b1 is dead"})})
			defer func() {
				if latest != wrote[0].Rev {
					t.Errorf("the position is %d, and the revision %d", latest, wrote[0].Rev)
				}
			}()
			continue
		}
		cancel()
	}
	<-done
	if !slices.Equal(whys, []string{"a1 is dead", "b1 is dead"}) {
		t.Errorf("read %q", whys)
	}
}
