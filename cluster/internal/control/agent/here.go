package agent

import (
	"sync"
	"time"

	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// Here is what runs on this member as its own agent knows it. The dictionary says the same, a little later, and not at all
// while nobody can write to it. The zero value is ready; it is for any goroutine.
type Here struct {
	mu   sync.Mutex
	said map[model.Instance]show

	lagging sync.Map // has the names of the applications whose code reports a lag
}

// Reports are those of the instances of this member that there is something to say of, in no order. Nobody may change them.
func (h *Here) Reports() []*record.Report {
	h.mu.Lock()
	defer h.mu.Unlock()
	all := make([]*record.Report, 0, len(h.said))
	for _, s := range h.said {
		all = append(all, s.report)
	}
	return all
}

// Report is that of one instance, nil if there is nothing to say of it. What is active may act only while the lease is held in
// that term.
func (h *Here) Report(instance model.Instance) (*record.Report, lease.Term) {
	h.mu.Lock()
	defer h.mu.Unlock()
	s := h.said[instance]
	return s.report, s.term
}

func (h *Here) show(s show) {
	h.mu.Lock()
	defer h.mu.Unlock()
	switch {
	case s.report.Phase == record.Unreported:
		delete(h.said, s.report.Instance)
	case h.said == nil:
		h.said = map[model.Instance]show{s.report.Instance: s}
	default:
		h.said[s.report.Instance] = s
	}
}

// KnowsLag says whether the Lag of a standby's report was measured.
func (h *Here) KnowsLag(r *record.Report) bool {
	_, lagging := h.lagging.Load(r.Instance.App)
	return lagging || r.Probe != nil && r.Probe.HasLag && !r.Probe.Stale
}

// behind takes the lag of a standby, on any goroutine. No report says that a lag is zero, so Here notes who measures one.
func (h *shell) behind(who model.Instance, lag time.Duration) {
	if h.Here != nil {
		h.Here.lagging.LoadOrStore(who.App, true)
	}
	h.system.Root.Send(h.self, lagged{who, lag})
}
