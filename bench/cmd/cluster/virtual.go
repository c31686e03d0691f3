package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"syscall"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/plumbing/leaderbench"
)

// losses is how many members a herd loses at most, one after the other.
const losses = 10

// A projection is what the leader of so many members has to do. Times are in milliseconds, and those of the processor are of all
// cores together.
type projection struct {
	Members int `json:"members"`
	Units   int `json:"units"`

	leaderbench.PlanTimes

	FirstStart float64 `json:"first_start_ms"`   // until every unit has been given to a member
	Moved      int     `json:"moved"`            // units of a lost member
	Elsewhere  float64 `json:"elsewhere_ms"`     // from the loss until all of them were given to others; the median
	Longest    float64 `json:"elsewhere_max_ms"` // of so many losses
	CPU        float64 `json:"cpu_ms"`           // of one loss, with its standbys and what the members write
	Records    float64 `json:"records"`          // written for each unit that moved
	Bytes      float64 `json:"bytes"`            // the same
	Heap       float64 `json:"heap"`             // bytes
}

// project measures one size.
func project(ctx context.Context, s size, progress io.Writer) (projection, error) {
	names, addrs := memberNames(s.members), map[string]string{}
	for i, name := range names {
		addrs[name] = fmt.Sprintf("127.0.0.1:%d", 1000+i) // nobody listens there
	}
	what, err := specOf(addrs, names, s.units, s.mix, s.failover)
	if err != nil {
		return projection{}, err
	}
	p := projection{Members: s.members, Units: s.units, PlanTimes: leaderbench.TimePlans(what)}
	began := time.Now()
	h, err := leaderbench.NewHerd(ctx, what)
	if err != nil {
		return p, err
	}
	defer h.Close()
	if err := h.Settle(ctx, s.patience); err != nil {
		return p, err
	}
	_, whole := h.Sum()
	p.FirstStart = milliseconds(int64(whole.Sub(began)))
	fmt.Fprintf(progress, "%d virtual members, %d units: all given out after %.0f ms\n", s.members, s.units, p.FirstStart)
	if err := p.lose(ctx, h, s.patience); err != nil {
		return p, err
	}
	p.Heap = float64(heapNow())
	return p, nil
}

// lose takes members away, one after the other, and gives each back before the next.
func (p *projection) lose(ctx context.Context, h *leaderbench.Herd, patience time.Duration) error {
	var times []int64
	used, moved, wrote := time.Duration(0), 0, leaderbench.Traffic{}
	for range losses {
		at, member := h.Busiest()
		before, _ := h.Sum()
		began, cpu := time.Now(), ownCPU()
		hit := h.Change(at, genleader.MemberStatus{Member: member, State: genleader.Dead})
		if hit == 0 {
			break // of three members the leader is active for everything after a while
		}
		moved += hit
		if err := h.Settle(ctx, patience); err != nil {
			return err
		}
		used += ownCPU() - cpu
		after, whole := h.Sum()
		times = append(times, int64(whole.Sub(began)))
		wrote.Records += after.Records - before.Records
		wrote.Bytes += after.Bytes - before.Bytes
		member.Incarnation++
		h.Change(at, genleader.MemberStatus{Member: member, State: genleader.Up})
		if err := h.Settle(ctx, patience); err != nil {
			return err
		}
	}
	if len(times) == 0 {
		return errors.New("only the leader was active for any unit")
	}
	slices.Sort(times)
	p.Moved, p.CPU = moved/len(times), milliseconds(int64(used)/int64(len(times)))
	p.Elsewhere, p.Longest = milliseconds(quantile(times, 50)), milliseconds(quantile(times, 100))
	p.Records = float64(wrote.Records) / float64(max(moved, 1))
	p.Bytes = float64(wrote.Bytes) / float64(max(moved, 1))
	return nil
}

// ownCPU is the processor time that this process has had.
func ownCPU() time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		return 0
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
