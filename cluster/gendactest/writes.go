package gendactest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

const writeInterval = 200 * time.Millisecond

// An account is what was written by the options Writes, and acknowledged.
type account struct {
	mu    sync.Mutex
	last  int
	acked []acknowledged
	// targets are the groups for which Member.Active was called since takeTargets.
	targets []string
}

type acknowledged struct {
	key string
	at  time.Duration
	by  *writes
}

func (a *account) noteTarget(name string) {
	group, _, _ := strings.Cut(name, "/")
	a.mu.Lock()
	defer a.mu.Unlock()
	if !slices.Contains(a.targets, group) {
		a.targets = append(a.targets, group)
	}
}

func (a *account) takeTargets() []string {
	a.mu.Lock()
	defer a.mu.Unlock()
	targets := a.targets
	a.targets = nil
	return targets
}

// write writes a new key. After an error, the key may be there or not.
func (r *run) write(ctx context.Context, m *Member, w *writes) error {
	r.kept.mu.Lock()
	r.kept.last++
	key := fmt.Sprintf("w%d", r.kept.last)
	r.kept.mu.Unlock()
	r.seen.writes.Add(1)
	if err := w.write(ctx, m, key); err != nil {
		return err
	}
	r.seen.acknowledged.Add(1)
	r.kept.mu.Lock()
	defer r.kept.mu.Unlock()
	r.kept.acked = append(r.kept.acked, acknowledged{key, r.now(), w})
	return nil
}

// judgeWrites asks for everything that was acknowledged.
func (r *run) judgeWrites() {
	lost := 0
	for _, a := range r.kept.acked {
		ctx, cancel := context.WithTimeout(context.Background(), callTime)
		there, err := a.by.read(ctx, (&Cluster{run: r}).Members()[0], a.key)
		cancel()
		switch {
		case err != nil:
			r.judge.find("read", "the write %s cannot be read although all is well: %v", a.key, err)
			return
		case !there && lost == 0:
			r.judge.find("lost", "the write %s is lost. It was acknowledged at %.3fs", a.key, a.at.Seconds())
			fallthrough
		case !there:
			lost++
		}
	}
	if lost > 1 {
		r.judge.note("%d of %d acknowledged writes are lost", lost, len(r.kept.acked))
	}
}

// demandWrite finds a service that takes no write although all has been well since a moment. If the load has had no acknowledgement since
// then, it writes on through each member in turn.
func (r *run) demandWrite(w *writes, wellSince time.Duration) {
	if slices.ContainsFunc(r.kept.acked, func(a acknowledged) bool { return a.by == w && a.at >= wellSince }) {
		return
	}
	acked, tried, deadline := len(r.kept.acked), r.kept.last, r.now()+r.patience
	r.kept.takeTargets()
	for turn := 0; !r.judge.failed(); turn++ {
		r.supervise()
		members := (&Cluster{run: r}).Members()
		ctx, cancel := context.WithTimeout(context.Background(), callTime)
		err := r.write(ctx, members[turn%len(members)], w)
		cancel()
		actorstest.Sleep(writeInterval)
		// A store of entities is the test's own mock. Its outage fails the reads, unless the test means to leave it down.
		isLeftToReads := acked > 0 && errors.Is(err, entity.ErrUnavailable)
		if err == nil || isLeftToReads || r.hasCompleted(r.kept.takeTargets()) {
			return
		}
		if r.now() > deadline {
			r.judge.find("no service", "all is well, and no write succeeds for %v. Before that, %d of %d were acknowledged. The last error: %v", r.patience, acked, tried, err)
		}
	}
}

// hasCompleted says whether an application of some groups has ended on purpose. Without groups, any application counts.
func (r *run) hasCompleted(groups []string) bool {
	leader := r.leader()
	if leader == nil {
		return false
	}
	for unit, order := range leader.core.Records().View().Orders {
		isMeant := len(groups) == 0 || slices.Contains(groups, unit.Group)
		if isMeant && order.Order != nil && len(order.Completed) > 0 {
			return true
		}
	}
	return false
}
