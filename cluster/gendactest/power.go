package gendactest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"
)

// The verbs of scripts that test what is on the disks.
const (
	diskTime = "disk-time"
	powerCut = "power-cut"
)

const (
	cutWithin   = 200 * time.Millisecond // how long one attempt at a power cut waits for its writes
	cutLatest   = 3 * time.Second        // after its time, a power cut comes even if nothing is acknowledged
	cutDiskTime = 30 * time.Millisecond  // the least disk-time before a cut, so that acknowledgements can overtake the disks
)

// cutAllPower switches all machines off at the instant at which a write is acknowledged, while further writes are on their way.
func (r *run) cutAllPower(f fault) (end func(), err error) {
	if r.inMemory {
		return nil, errors.New("the state is in memory")
	}
	if !r.writeUntilCut() && r.now() < r.opened+f.at+cutLatest {
		return nil, errNotYet
	}
	members := (&Cluster{run: r}).Members()
	if slices.ContainsFunc(members, func(m *Member) bool { return r.machines[m.Name()].dismissed }) {
		return nil, errNotYet // the others may still need its vote
	}
	r.judge.note("all machines lose power")
	return r.switchOff(members, down), nil
}

// writeUntilCut writes to the dictionary through all members. It returns true with one of the first acknowledgements, or false after cutWithin.
func (r *run) writeUntilCut() bool {
	ctx, cancel := context.WithTimeout(context.Background(), cutWithin)
	defer cancel()
	defer r.disks.longest.Store(r.disks.longest.Swap(max(r.disks.longest.Load(), int64(cutDiskTime))))
	acks, began := make(chan acknowledged), r.now()
	for _, m := range (&Cluster{run: r}).Members() {
		r.calls.Go(func() {
			for n := 0; ctx.Err() == nil; n++ {
				key := fmt.Sprintf("gendactest/%v/%s/%d", began, m.Name(), n)
				if _, err := m.Dict().Store(ctx, key, nil); err != nil {
					return
				}
				select {
				case acks <- acknowledged{key: key, at: r.now()}:
				case <-ctx.Done():
				}
			}
		})
	}
	d := chance(r.seed, numberOf(powerCut), uint64(began))
	for range 1 + d.roll(8) {
		select {
		case a := <-acks:
			r.beforeCuts = append(r.beforeCuts, a)
		case <-ctx.Done():
			return false
		}
	}
	return true
}

// judgeCuts looks for the writes that were acknowledged just before the power cuts.
func (r *run) judgeCuts() {
	for _, a := range r.beforeCuts {
		if _, found := (&Cluster{run: r}).Find(a.key); !found {
			r.judge.find("lost", "the write %s is lost in a power cut. It was acknowledged at %.3fs", a.key, a.at.Seconds())
		}
	}
}

// switchOff cuts the power of some machines, and returns what starts their members again.
func (r *run) switchOff(members []*Member, kind causeKind) (end func()) {
	var ends []func()
	for _, m := range members {
		box, over := r.machines[m.Name()], r.causes.open(cause{kind: kind, member: m.Name()})
		if r.inMemory && box.rejoined == nil {
			box.rejoined = r.causes.open(cause{kind: stateless | kind&zoned, member: m.Name()})
		}
		m.die(poweredOff)
		box.down++
		ends = append(ends, func() { r.again(m, "kill", over) })
	}
	return func() {
		for _, end := range ends {
			end()
		}
	}
}
