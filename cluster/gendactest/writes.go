package gendactest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/cluster/spec"
)

const writeInterval = 200 * time.Millisecond

// writesEnded is the kind of problem of a service that has taken writes, and refuses all after the recovery.
const writesEnded = "no more service"

// An account is what was written by the options Writes, and acknowledged.
type account struct {
	mu   sync.Mutex
	last int
	// byLoad is last at the end of the load.
	byLoad int
	acked  []acknowledged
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
		ctx, cancel := context.WithTimeout(context.Background(), r.clientTime())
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

// demandWrites is demandWrite for each option Writes.
func demandWrites(r *run, wellSince time.Duration) {
	r.kept.byLoad = r.kept.last
	if r.mayRunOut {
		return
	}
	for _, w := range r.writes {
		r.demandWrite(w, wellSince)
	}
	for r.kept.last < r.leastWrites && !r.judge.failed() {
		r.demandWrite(r.writes[r.kept.last%len(r.writes)], r.now())
	}
}

// runsOut reports whether a run has found that writes end, and they end without faults too, as in a shop that sells out.
func runsOut(t *testing.T, c *settings, s *spec.Spec, apps app.Registry, seed uint64, faulty outcome) bool {
	t.Helper()
	ends := func(out outcome) bool { return len(out.problems) > 0 && out.problems[0].kind == writesEnded }
	control := *c
	control.leastWrites = faulty.writes + len(c.writes)
	return ends(faulty) && ends(play(t, &control, s, apps, script{seed: seed}))
}

// demandWrite finds a service that takes no write although all has been well since a moment. If the load has had no acknowledgement since
// then, it writes on through each member in turn.
func (r *run) demandWrite(w *writes, wellSince time.Duration) {
	if slices.ContainsFunc(r.kept.acked, func(a acknowledged) bool { return a.by == w && a.at >= wellSince }) {
		return
	}
	acked, tried, deadline := len(r.kept.acked), r.kept.last, r.now()+r.patience
	hasWorked := slices.ContainsFunc(r.kept.acked, func(a acknowledged) bool { return a.by == w })
	r.kept.takeTargets()
	for turn := 0; !r.judge.failed(); turn++ {
		r.supervise()
		members := (&Cluster{run: r}).Members()
		ctx, cancel := context.WithTimeout(context.Background(), r.clientTime())
		err := r.write(ctx, members[turn%len(members)], w)
		kind := "no service"
		isUnanswered := ctx.Err() != nil || errors.Is(err, context.DeadlineExceeded) || errors.Is(err, actor.ErrTimeout)
		if hasWorked && !isUnanswered {
			kind = writesEnded
		}
		cancel()
		actorstest.Sleep(writeInterval)
		// A store of entities is the test's own mock. Its outage fails the reads, unless the test means to leave it down.
		isLeftToReads := acked > 0 && errors.Is(err, entity.ErrUnavailable)
		if err == nil || isLeftToReads || r.hasCompleted(r.kept.takeTargets()) {
			return
		}
		if r.now() > deadline {
			r.judge.find(kind, "all is well, and no write succeeds for %v. Before that, %d of %d were acknowledged. The last error: %v", r.patience, acked, tried, err)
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
