package ocf

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"github.com/gendac/gendac/cluster/internal/driver"
)

// A stage is how far the driver's latest start or stop of a resource has come since the machine was booted. Empty is none.
type stage string

const (
	untouched stage = "untouched" // a start has begun, and has run no action that changes the resource
	starting  stage = "starting"  // it has run one, and has not succeeded
	started   stage = "started"
	stopped   stage = "stopped" // the agent's stop has succeeded
)

const stageFile = "stage"

func (s state) stage() stage { return stage(s.read(stageFile)) }

func (s state) reach(next stage) error { return os.WriteFile(s.path(stageFile), []byte(next), 0o600) }

// hold stands for the resource while an instance has it, and returns at its signal.
func (r *resource) hold() error {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	file, err := r.state.take(ctx, holding)
	if err != nil {
		return err
	}
	defer file.Close()
	<-ctx.Done()
	return nil
}

// held says whether an instance of a member has the resource.
func (s state) held() bool {
	file, err := os.Open(s.path(string(holding)))
	if err != nil {
		return false
	}
	defer file.Close()
	return !tryShare(file)
}

// startOrGiveUp marks a failed start as final if the agent says that another would fail too, and nothing of it is left.
func (r *resource) startOrGiveUp(ctx context.Context) error {
	err := r.start(ctx)
	if !lasting(err) {
		return err
	}
	if r.state.stage() != untouched && r.release(ctx) != nil {
		return err
	}
	return driver.Final(err)
}

// release stops the resource. Many agents fail to stop what they have failed to start: after such a start, the monitor decides.
func (r *resource) release(ctx context.Context) error {
	before := r.state.stage()
	failed := r.stop(ctx)
	if failed == nil {
		_ = r.state.reach(stopped) // a full disk must not fail a stop
		return nil
	}
	if before != untouched && before != starting {
		return failed
	}
	found, err := r.monitor(ctx, changing, r.interval)
	seenStopped := err == nil && found.Code == notRunning
	seenRunning := err == nil && (found.Code.unpromoted() || found.Code.promoted())
	if seenStopped || (before == untouched && !seenRunning) {
		fmt.Fprintln(os.Stderr, "after a failed start:", failed)
		return nil
	}
	return failed
}

// demote makes a standby of the resource. One that has failed and that no instance has is stopped instead: nothing else would recover it.
func (r *resource) demote(ctx context.Context) error {
	if !r.state.held() {
		if found, err := r.monitor(ctx, changing, 0); err == nil && (found.Code.failed() || found.Code == failedPromoted) {
			return r.release(ctx)
		}
	}
	return r.must(ctx, "demote")
}

// reportFailed is the probe's line for a monitor that has failed. Until a stop has succeeded the resource may hold anything, so it counts as
// active, and the member stops it. The check judges a resource that an instance has.
func (r *resource) reportFailed(found result) (string, error) {
	switch {
	case !found.Code.failed() || r.state.held():
		return "", found
	case r.state.stage() == stopped:
		return report("stopped", true, found.Error()), nil
	}
	return report("active", !r.promotable, found.Error()), nil
}
