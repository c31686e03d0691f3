package main

import (
	"cmp"
	"fmt"
	"syscall"
	"time"
)

// overloadLease is half of the default, unless -lease gives another.
func overloadLease() time.Duration { return cmp.Or(*lease, 500*time.Millisecond) }

// overloadTiming has the proportions of the default.
func overloadTiming() string {
	l := overloadLease()
	return fmt.Sprintf("{heartbeat: %v, election: %v, lease: %v, start_after: %v, settle: %v}", l/10, l/2, l, l*13/10, 2*l)
}

// overload prints the leases that members lose, and the activations, while very many units start, are paused, and fail over. A pause of all
// members has to cost each its lease, and every unit one activation.
func overload(name, program string) error {
	fmt.Printf("%d units with a standby each, a lease of %v: %s\n", *units, overloadLease(), name)
	began := time.Now()
	c, err := launch(program, overloaded, 3)
	if err != nil {
		return err
	}
	defer c.stop()
	if err := c.settle("start", began, result{}, 0, float64(*units)); err != nil {
		return err
	}

	before, err := c.total("instances")
	if err != nil {
		return err
	}
	c.signal(syscall.SIGSTOP)
	time.Sleep(4 * overloadLease())
	c.signal(syscall.SIGCONT)
	if err := c.settle("pause of all", time.Now(), before, len(c.members), float64(*units)); err != nil {
		return err
	}

	leader, err := c.members[0].ask("instances", 0)
	if err != nil {
		return err
	}
	survivors := &cluster{members: c.members[1:]}
	if before, err = survivors.total("instances"); err != nil {
		return err
	}
	if err := c.members[0].Process.Kill(); err != nil {
		return err
	}
	return survivors.settle("kill -9 of m1", time.Now(), before, 0, leader.Active)
}

// printStrain prints how close the members came to a lapse, and how much of the machine they had.
func (c *cluster) printStrain(cpuBefore float64, since time.Time) error {
	var oldest float64
	for _, m := range c.members {
		r, err := m.ask("oldest", 0)
		if err != nil {
			return err
		}
		oldest = max(oldest, r.Seconds)
	}
	cpu, err := c.total("usage")
	if err != nil {
		return err
	}
	fmt.Printf("  %14s the oldest lease that was renewed had run %.0f ms; %.2f cores used\n", "", oldest*1000, (cpu.Seconds-cpuBefore)/time.Since(since).Seconds())
	return nil
}

func (c *cluster) signal(signal syscall.Signal) {
	for _, m := range c.members {
		_ = m.Process.Signal(signal) // the next order shows a member that has ended
	}
}

// settle waits until every unit has an active and a standby, and nothing has changed for some leases. It prints what has happened since
// before, beside what the cause accounts for.
func (c *cluster) settle(cause string, began time.Time, before result, lapses int, activations float64) error {
	var last result
	cpuBefore, err := c.total("usage")
	if err != nil {
		return err
	}
	measured := time.Now()
	changed := time.Now()
	for {
		now, err := c.total("instances")
		if err != nil {
			return err
		}
		if now != last {
			last, changed = now, time.Now()
		}
		whole := now.Active == float64(*units) && now.Standby == float64(*units) && now.Activations-before.Activations >= activations
		settled := whole && time.Since(changed) > 4*overloadLease()
		if settled || time.Since(began) > *settleWithin {
			fmt.Printf("  %-14s %6.1f s; %.0f leases lost, %d due; %.0f activations, %.0f due; %.0f lines logged\n", cause, changed.Sub(began).Seconds(),
				now.Lapses-before.Lapses, lapses, now.Activations-before.Activations, activations, now.Lines-before.Lines)
			if err := c.printStrain(cpuBefore.Seconds, measured); err != nil {
				return err
			}
			if !settled {
				return fmt.Errorf("%s: not settled within %v: %.0f active, %.0f standing by", cause, *settleWithin, now.Active, now.Standby)
			}
			return nil
		}
		time.Sleep(overloadLease() / 2)
	}
}
