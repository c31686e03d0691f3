package agent

import "time"

// firstLease is how long a member that has just started waits for its first lease before it ends strays. A leader may have it adopt them.
const firstLease = 10 * time.Second

// unleased says whether the member has to do without a lease. It is for any goroutine.
func (h *shell) unleased() bool {
	term, _ := h.Lease.Current()
	return !h.Lease.Holds(term) && (term != 0 || time.Since(h.born) > firstLease)
}
