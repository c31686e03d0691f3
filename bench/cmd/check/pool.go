package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"sync"
	"sync/atomic"
	"time"
)

// An outcome is how a command has ended.
type outcome struct {
	err       error
	output    string
	wall, cpu time.Duration
}

// execute collects the output in a file: a pipe would stay open as long as any process that the command has left behind.
func execute(scratch string, cmd *exec.Cmd) outcome {
	file, err := os.CreateTemp(scratch, "output")
	if err != nil {
		return outcome{err: err}
	}
	cmd.Stdout, cmd.Stderr = file, file
	began := time.Now()
	o := outcome{err: cmd.Run()}
	o.wall = time.Since(began)
	if cmd.ProcessState != nil {
		o.cpu = cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	}
	text, err := os.ReadFile(file.Name())
	o.output, o.err = string(text), errors.Join(o.err, err, file.Close())
	return o
}

// glance is how often a pool asks whether there is room.
const glance = 20 * time.Millisecond

// inPool starts the jobs in their order, each when there is room for it, and returns their outcomes in that order.
func inPool[J any](jobs []J, hasRoom func(running int) bool, do func(J) outcome) []outcome {
	outcomes := make([]outcome, len(jobs))
	var running atomic.Int64
	var all sync.WaitGroup
	for i, job := range jobs {
		for !hasRoom(int(running.Load())) {
			time.Sleep(glance)
		}
		running.Add(1)
		all.Go(func() {
			defer running.Add(-1)
			outcomes[i] = do(job)
		})
	}
	all.Wait()
	return outcomes
}

// Process tests mostly wait, but they measure real time, so the processors must keep a reserve for them.
const (
	testsPerCore = 4
	busiest      = 0.6                    // the share of all cores above which no further test starts
	settling     = 500 * time.Millisecond // until a test that has started shows in the load
)

// hasRoom says whether another test may start beside those that run.
func hasRoom(running, cores int, busy float64) bool {
	return running == 0 || running < testsPerCore*cores && busy < busiest
}

// A gauge admits tests by the load of the machine.
type gauge struct {
	at   time.Time
	last ticks
	busy float64 // an average in which older readings fade
}

func newGauge() *gauge { return &gauge{at: time.Now(), last: readTicks()} }

func (g *gauge) hasRoom(running int) bool {
	if running > 0 && time.Since(g.at) < settling {
		return false
	}
	now := readTicks()
	g.busy = (g.busy + now.busySince(g.last)) / 2
	g.at, g.last = time.Now(), now
	return hasRoom(running, runtime.NumCPU(), g.busy)
}

// ticks count the time of all cores. Work at a low priority gives way to tests, so it is not busy.
type ticks struct{ busy, all uint64 }

// readTicks returns zero where there is no /proc.
func readTicks() ticks {
	text, err := os.ReadFile("/proc/stat")
	if err != nil {
		return ticks{}
	}
	var user, nice, system, idle, disk, irq, softIRQ, stolen uint64
	if _, err := fmt.Sscanf(string(text), "cpu %d %d %d %d %d %d %d %d", &user, &nice, &system, &idle, &disk, &irq, &softIRQ, &stolen); err != nil {
		return ticks{}
	}
	busy := user + system + irq + softIRQ + stolen
	return ticks{busy: busy, all: busy + nice + idle + disk}
}

// busySince takes a machine whose load is not known for fully busy, so that its tests run one by one.
func (t ticks) busySince(before ticks) float64 {
	if t.all <= before.all {
		return 1
	}
	return float64(t.busy-before.busy) / float64(t.all-before.all)
}
