package gendactest

import (
	"context"
	"errors"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/planner"
)

var (
	errFenceBroken = errors.New("gendactest: the fence device does not answer")
	errFenceMemory = errors.New("gendactest: a member that keeps its state in memory is not powered off")
)

// fenceRetry is after how long a required fence is tried again.
const fenceRetry = 5 * time.Second

// fence stands in for the fence command of every group: after up to three quarters of a lease it powers the machine off, whichever process
// runs there by then. The member starts again within a second, unless a fault keeps it down.
func (m *Member) fence(ctx context.Context, f planner.Fence, _ []string) error {
	r, name := m.run, f.Member.Name
	failure := cause{kind: unfenced, member: name}
	if r.brokenFences.Load() > 0 {
		r.causes.add(failure, fenceRetry)
		return errFenceBroken
	}
	d := chance(r.seed, numberOf(name), uint64(r.now()))
	select {
	case <-time.After(d.between(0, r.first.Timing.Lease.Std()*3/4, time.Millisecond)):
	case <-ctx.Done():
		return ctx.Err()
	}
	target := r.member(name)
	switch {
	case m.dead.Load():
		return errKilled
	case r.inMemory && !target.dead.Load():
		r.causes.add(failure, fenceRetry)
		return errFenceMemory
	}
	r.judge.note("the fence of %s powers %s off", f.Group, name)
	r.judgeFence(m, target)
	r.causes.add(cause{kind: down, member: name}, lookEvery)
	target.die(poweredOff)
	return nil
}
