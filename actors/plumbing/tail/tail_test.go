package tail

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	_ "github.com/gendac/gendac/bench/seeded"
)

// TestTheLatestLinesAreKept: whatever is added, the rest of a text is there, within the bound, and its numbers say what is missing.
func TestTheLatestLinesAreKept(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		most := rapid.IntRange(0, 2000).Draw(t, "most")
		l := New(most)
		var all []string
		for range rapid.IntRange(0, 60).Draw(t, "adds") {
			text := rapid.StringMatching(`[a-z\n]{0,200}`).Draw(t, "text")
			l.Add(time.Unix(int64(len(all)), 0), text)
			for _, line := range strings.Split(strings.TrimSuffix(text, "\n"), "\n") {
				all = append(all, line[:min(len(line), most/4)])
			}
		}
		kept := l.After(0, len(all)+1)
		size := 0
		for i, line := range kept {
			if want := len(all) - len(kept) + i; line.N != uint64(want+1) || line.Text != all[want] {
				t.Fatalf("line %d is %+v, want number %d, %q", i, line, want+1, all[want])
			}
			size += len(line.Text) + lineCost
		}
		if size > most {
			t.Errorf("%d bytes are kept, want at most %d", size, most)
		}
		if next := len(all) - len(kept) - 1; next >= 0 && size+len(all[next])+lineCost <= most {
			t.Errorf("line %d is forgotten, though there is room: %d bytes of %d", next+1, size, most)
		}
		from, some := rapid.Uint64Range(0, uint64(len(all)+2)).Draw(t, "from"), rapid.IntRange(0, 9).Draw(t, "some")
		var want []Line
		for _, line := range kept {
			if line.N > from && len(want) < some {
				want = append(want, line)
			}
		}
		if got := l.After(from, some); fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("after %d: %v, want %v", from, got, want)
		}
		if got, want := l.Latest(some), kept[max(0, len(kept)-some):]; fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("the latest %d: %v, want %v", some, got, want)
		}
	})
}

// TestAReaderWaitsForTheNextLine, and no longer than it wants to.
func TestAReaderWaitsForTheNextLine(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := New(1000)
		l.Add(time.Now(), "one")
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		got := make(chan []Line)
		for range 2 {
			go func() { got <- l.Wait(ctx, 1, 10) }()
		}
		synctest.Wait()
		l.Add(time.Now(), "two\nthree\n")
		for range 2 {
			if lines := <-got; len(lines) != 2 || lines[1].Text != "three" || lines[1].N != 3 {
				t.Errorf("%+v", lines)
			}
		}
		if lines := l.Wait(ctx, 3, 10); lines != nil || ctx.Err() == nil {
			t.Errorf("%+v, %v", lines, ctx.Err())
		}
	})
}
