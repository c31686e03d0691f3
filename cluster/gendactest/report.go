package gendactest

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
)

// A tally counts faults and operations by kind.
type tally struct{ struck, missed map[string]int }

func newTally() tally { return tally{map[string]int{}, map[string]int{}} }

func (t tally) add(other tally) {
	for what, n := range other.struck {
		t.struck[what] += n
	}
	for what, n := range other.missed {
		t.missed[what] += n
	}
}

func (t tally) String() string {
	list := func(counts map[string]int) string {
		var words []string
		for _, what := range slices.Sorted(maps.Keys(counts)) {
			words = append(words, fmt.Sprintf("%d %s", counts[what], what))
		}
		return cmp.Or(strings.Join(words, ", "), "none")
	}
	return "struck: " + list(t.struck) + "; not struck: " + list(t.missed)
}

// evidence counts what the checks have seen. A check that has seen nothing proves nothing.
type evidence struct{ writes, acknowledged, loadCalls, acts atomic.Int64 }

func (e *evidence) String() string {
	return fmt.Sprintf("seen: %d of %d writes acknowledged, %d calls of Load, %d calls of Act", e.acknowledged.Load(), e.writes.Load(), e.loadCalls.Load(), e.acts.Load())
}

// missed is the kind of problem of a scripted fault that could not be struck.
const missed = "missed"

// count records whether a fault was struck. A seed cannot know what will be possible; the author of a script relies on each line.
func (j *judge) count(f fault, whyNot error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if whyNot == nil {
		j.tally.struck[f.what]++
		return
	}
	j.tally.missed[f.what]++
	text := fmt.Sprintf("%q is not struck: %v", f, whyNot)
	j.tell("%s", text)
	if j.run.replay != nil {
		j.misses = append(j.misses, problem{missed, j.run.now(), text})
	}
}
