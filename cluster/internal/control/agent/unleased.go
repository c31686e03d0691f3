package agent

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/cluster/internal/control/store"
)

// firstLease is how long a member that has just started waits for its first lease before it ends strays. A leader may have it adopt them.
const firstLease = 10 * time.Second

// unleased says whether the member has to do without a lease. It is for any goroutine.
func (h *shell) unleased() bool {
	term, _ := h.Lease.Current()
	return !h.Lease.Holds(term) && (term != 0 || time.Since(h.born) > firstLease)
}

// errTermOver is the outcome of a record whose lease term has ended. It counts as failed until the instance has something else to report.
var errTermOver = errors.New("agent: the lease term of the report is over")

// store writes the records whose lease terms last. It asks the lease itself, because after a pause the core hears of a lapse only behind other events.
func (e write) store(ctx context.Context, to store.Writer, holds func(lease.Term) bool) []store.Outcome {
	over := map[string]bool{}
	for key, term := range e.terms {
		over[key] = !holds(term)
	}
	waits := func(r store.Record) bool { return over[r.Key] }
	outcomes := store.Write(ctx, to, slices.DeleteFunc(slices.Clone(e.records), waits))
	for i, r := range e.records {
		if waits(r) {
			outcomes = slices.Insert(outcomes, i, store.Outcome{Err: errTermOver})
		}
	}
	return outcomes
}
