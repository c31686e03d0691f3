package recorder

import (
	"strconv"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/member"
	"github.com/gendac/gendac/cluster/model"
)

// collect reports all observed metrics. It costs time in the number of series, and of the units that have changed.
func (r *Recorder) collect(report reporter) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.units.update(r.notes.takeRestarts())
	r.units.collect(report, r.cfg.PerUnit)
	view := r.from.Group.View()
	report("leader", oneIf(view.Phase == genleader.Leading))
	report("has_leader", oneIf(view.Leader.Name != ""))
	report("term", float64(view.Term))
	report("voters", float64(len(view.Voters)))
	if view.Phase == genleader.Leading {
		r.collectCluster(report, &view)
		if r.sampled.inspection.Term == view.Term {
			r.collectSampled(report)
		}
	}
	r.collectAlarms(report, &view)
	r.collectOwn(report)
	r.collectNetwork(report)
	r.collectEntities(report)
}

func oneIf(is bool) float64 {
	if is {
		return 1
	}
	return 0
}

func (r *Recorder) collectCluster(report reporter, view *genleader.View) {
	spare := -(len(view.Voters)/2 + 1)
	for _, voter := range view.Voters {
		if isUp(view.Members, voter) {
			spare++
		}
	}
	report("quorum_spare", float64(spare))
	up := map[string]bool{}
	for _, m := range view.Members {
		up[m.Name] = up[m.Name] || m.State == genleader.Up
	}
	for name := range r.from.Specification().Spec.Members {
		report("peer_up", oneIf(up[name]), "peer", name)
	}
	pauses := 0.0
	for _, w := range r.from.Records.Wishes() {
		pauses += oneIf(w.What == model.Pause && w.Holds())
	}
	report("paused", pauses)
}

func (r *Recorder) collectSampled(report reporter) {
	in := &r.sampled.inspection
	for _, p := range in.Peers {
		if !p.Linked || p.Progress == genleader.Unknown {
			continue
		}
		has := p.Match
		if has == 0 { // it has confirmed nothing to this leader, and indexes do not begin at zero
			has = in.Snapshot
		}
		report("peer_lag_entries", float64(in.Commit-min(has, in.Commit)), "peer", p.Name)
	}
	for peer, c := range r.sampled.clocks {
		if c.known {
			report("peer_clock_skew_seconds", c.skew.Seconds(), "peer", peer.Name)
		}
	}
}

func (r *Recorder) collectOwn(report reporter) {
	now := time.Now() // first: if this goroutine is held up, the disk must not look worse for it
	counts, length := r.notes.read(), r.timing().Lease.Std()
	report("lease_seconds", length.Seconds())
	report("lease_margin_seconds", r.LeaseMargin(r.from.Group.Lease()).Seconds())
	report("lease_lost_total", float64(counts.leasesLost))
	report("leader_changes_total", float64(counts.leaderChanges))
	report("loop_stall_seconds", r.sampled.stall.most(now).Seconds())
	report("fsync_pending_seconds", oneIf(!counts.saving.IsZero())*max(0, now.Sub(counts.saving).Seconds()))
	if r.from.SchedulerDelay != nil {
		report("scheduler_delay_seconds", r.from.SchedulerDelay().Seconds())
	}
	if r.from.SkippedCalls != nil {
		report("calls_skipped_total", float64(r.from.SkippedCalls()))
	}
	if budget := r.from.Waiting; budget != nil {
		report("waiting_bytes", float64(budget.Bytes()))
		report("waiting_limit_bytes", float64(budget.Limit()))
		report("messages_refused_total", float64(budget.Refused()))
	}
	for of, count := range counts.requests {
		report("admin_requests_total", float64(count), "procedure", of.procedure, "code", strconv.Itoa(of.status))
	}
	if used, limit := r.from.Dict.View().Bytes(); limit > 0 {
		report("dict_bytes", float64(used))
		report("dict_limit_bytes", float64(limit))
	}
}

func (r *Recorder) collectNetwork(report reporter) {
	found := r.from.Discovery()
	report("discovery_last_contact_seconds", oneIf(found.Source != member.Connected)*time.Since(r.sampled.discovered).Seconds())
	for use, ring := range r.from.Certificates {
		if ring != nil {
			report("certificate_expiry_timestamp_seconds", float64(ring.Keys().End.Unix()), "use", use)
		}
	}
	links := r.from.Links()
	report("frames_dropped_total", float64(r.sampled.inspection.Dropped), "reason", "overload")
	report("frames_dropped_total", float64(links.Foreign), "reason", "foreign")
	report("frames_dropped_total", float64(links.Unsupported), "reason", "unsupported")
	report("frames_dropped_total", float64(links.Stale), "reason", "stale")
	report("connections_refused_total", float64(links.Refused))
	report("connections_failed_total", float64(links.Failures))
}
