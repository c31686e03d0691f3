// Package ocf is the driver for agents of the OCF resource agent API 1.1.
//
//	field of the expansion   actions of the agent
//	on_start                 meta-data, validate-all, monitor, stop if anything is left, start, monitor
//	command                  none: it waits for its signal
//	check, probe             monitor
//	promote, demote          the same
//	on_stop                  demote if it is promoted, stop
//
// Agents call Pacemaker's tools by name. The driver keeps the promotion score for them, and fails an action that calls any other.
package ocf

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/driver"
	"github.com/gendac/gendac/cluster/spec"
)

func init() {
	serveTool()
	driver.Serve("ocf", run)
}

func run(action string, a spec.Application) error {
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE) // the member, which reads the output, may be dead
	r, err := newResource(a, os.Environ())
	preflight := strings.HasPrefix(action, "preflight")
	switch {
	case err != nil && preflight:
		return json.NewEncoder(os.Stdout).Encode(record.Preflight{Problem: err.Error()})
	case err != nil && action == "start":
		return driver.Final(err)
	case err != nil:
		return err
	case preflight:
		return json.NewEncoder(os.Stdout).Encode(r.preflight(action == "preflight-prepared"))
	}
	a = a.Advised(r.advice())
	switch action {
	case "hold":
		return r.hold()
	case "start":
		return r.change(a.StartTimeout, r.startOrGiveUp)
	case "promote":
		return r.change(a.StartTimeout, r.promote)
	case "demote":
		return r.change(a.StopTimeout, r.demote)
	case "stop":
		return r.change(a.StopTimeout, r.release)
	case "check":
		return r.check(a.Check.Timeout)
	case "probe":
		line, err := r.probe(a.Probe.Timeout)
		if err == nil {
			_, err = fmt.Println(line)
		}
		return err
	}
	return fmt.Errorf("unknown action %q", action)
}

// within ends a little before the member gives up, so that the error can name the action that hangs.
func within(timeout spec.Duration) (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.Background(), timeout.Std()-min(timeout.Std()/10, time.Second))
}

// start begins from a stopped resource: a daemon that was running before would be out of the guard's reach.
func (r *resource) start(ctx context.Context) error {
	if err := r.state.reach(untouched); err != nil {
		return driver.Final(err)
	}
	if err := r.validate(ctx); err != nil {
		return err
	}
	if err := r.state.reach(starting); err != nil {
		return err
	}
	if found, err := r.monitor(ctx, changing, 0); err != nil || !found.Code.stopped() {
		if err := r.stop(ctx); err != nil {
			return err
		}
	}
	if err := errors.Join(r.state.setScore(""), os.WriteFile(r.state.path(startedIn), []byte(r.epoch), 0o600)); err != nil {
		return err
	}
	if err := r.must(ctx, "start"); err != nil {
		return err
	}
	found, err := r.monitor(ctx, changing, r.interval)
	switch {
	case err != nil:
		return err
	case !found.Code.unpromoted():
		return fmt.Errorf("after its start, %w", found)
	}
	return r.state.reach(started)
}

// promote waits for the score of a resource that was started for this activation: many agents set it only in a later monitor action.
// The leader has judged the score of any other by the probe, or an operator has overruled it.
func (r *resource) promote(ctx context.Context) error {
	end, _ := ctx.Deadline()
	giveUp := time.Now().Add(time.Until(end) / 2)
	for pause := time.Duration(0); r.state.read(startedIn) == r.epoch && r.objection() != ""; pause = time.Second / 2 {
		if time.Now().After(giveUp) {
			return fmt.Errorf("%s is not promoted: %s", r.name, r.objection())
		}
		time.Sleep(pause)
		if _, err := r.monitor(ctx, changing, r.interval); err != nil {
			return err
		}
	}
	return r.must(ctx, "promote")
}

func (r *resource) stop(ctx context.Context) error {
	if r.promotable {
		if found, err := r.monitor(ctx, changing, r.interval); err == nil && found.Code.promoted() {
			if err := r.must(ctx, "demote"); err != nil {
				fmt.Fprintln(os.Stderr, err) // stop may still succeed
			}
		}
	}
	did, err := r.call(ctx, changing, "stop")
	if err == nil && did.Code != success && did.Code != notRunning {
		err = did
	}
	return err
}

// must runs an action that has to succeed.
func (r *resource) must(ctx context.Context, action string) error {
	did, err := r.call(ctx, changing, action)
	if err == nil && (did.Code != success || did.Lacks != "") {
		return did
	}
	return err
}

// monitor asks for the resource's state. With an interval of zero the agent knows that the resource need not be set up here.
func (r *resource) monitor(ctx context.Context, by lock, interval time.Duration) (result, error) {
	found, err := r.call(ctx, by, "monitor", fmt.Sprintf("%sinterval=%d", meta, interval.Milliseconds()))
	if err == nil && found.Lacks != "" {
		err = found
	}
	return found, err
}

// check accepts both roles. The member compares the role with its order by the probe.
func (r *resource) check(timeout spec.Duration) error {
	found, err := r.observe(timeout, r.interval)
	switch code := found.Code; {
	case err != nil:
		return err
	case code.unpromoted(), r.promotable && code.promoted() && code != failedPromoted:
		return nil
	}
	return found
}

// probe returns the line for the member.
func (r *resource) probe(timeout spec.Duration) (string, error) {
	found, err := r.observe(timeout, 0)
	if errors.Is(err, errNotInstalled) {
		return report("stopped", false, err.Error()), nil
	}
	if err != nil {
		return "", err
	}
	reason := ""
	if found.Code != success && found.Code != notRunning && found.Code != promoted {
		reason = found.Error()
	}
	switch code := found.Code; {
	case code.stopped():
		return report("stopped", true, reason), nil
	case code.promoted(), code.unpromoted() && !r.promotable:
		return report("active", code != failedPromoted, reason), nil
	case !code.unpromoted():
		return r.reportFailed(found)
	}
	if why := r.objection(); why != "" {
		return report("standby", false, why), nil
	}
	return report("standby", true, reason), nil
}

func report(role string, promotable bool, reason string) string {
	line := fmt.Sprintf("role=%s promotable=%t", role, promotable)
	if reason != "" {
		line += " reason=" + strings.Join(strings.Fields(reason), " ")
	}
	return line
}

// objection says why the promotion score forbids a promotion; empty if it does not.
func (r *resource) objection() string {
	switch score := r.state.score(); {
	case score == "":
		return "the agent has set no promotion score"
	case strings.HasPrefix(score, "-"):
		return "its promotion score is " + score
	}
	return ""
}
