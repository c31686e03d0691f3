package agent

import (
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/cluster/internal/control/store"
)

func TestTheTimeoutOfAWriteFollowsTheOneBefore(t *testing.T) {
	const s, running, over = time.Second, 2, 1
	for name, c := range map[string]struct {
		took time.Duration
		err  error
		term lease.Term // that a record of the next write needs
		want time.Duration
	}{
		"it was prompt":                  {took: s / 10, want: s},
		"it was slow":                    {took: s / 2, want: 2 * s},
		"it had no answer":               {took: s, err: genleader.ErrUncertain, want: 4 * s},
		"nor had those before":           {took: 16 * s, err: genleader.ErrUncertain, want: 16 * s},
		"there was no leader":            {took: 4 * s, err: genleader.ErrNoLeader, want: s},
		"a record needs the lease":       {took: s, term: running, want: s},
		"a record has missed its chance": {took: s, term: over, want: 4 * s},
	} {
		var next write
		if c.term != 0 {
			next.terms = map[string]lease.Term{"report": c.term}
		}
		waited := leadersShare(c.took, []store.Outcome{{Err: errTermOver}, {Err: c.err}})
		if got := timeoutOf(next, waited, func(term lease.Term) bool { return term == running }); got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}
