package assembly

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/agent"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

const (
	holdUp      = 30 * time.Second // for the others to catch up, if the caller of Stop sets no deadline
	leaveWithin = 5 * time.Second  // to say goodbye and to close everything, after the instances have stopped
	goOvertime  = 5 * time.Second  // for which app actors may wait for their goroutines, on top of a stop timeout

	announceAgain = 50 * time.Millisecond // after a failed write of the record that says that the member leaves
)

// StopTimeout implements node.Node.StopTimeout.
func (n *Member) StopTimeout() time.Duration { return holdUp + n.stopPatience() + leaveWithin }

// Stop implements node.Node.Stop.
func (n *Member) Stop(ctx context.Context, force bool) error { return n.stop(ctx, force, nil) }

// stop ends the member gracefully. Err returns reason afterwards.
func (n *Member) stop(ctx context.Context, force bool, reason error) error {
	if _, bounded := ctx.Deadline(); !bounded {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, n.StopTimeout())
		defer cancel()
	}
	if !force && !n.stopping.Load() {
		before, cancel := beforeStopping(ctx, n.stopPatience())
		defer cancel()
		if err := n.giveUpVotes(before); err != nil {
			return err
		}
	}
	var problems []error
	if n.stopping.CompareAndSwap(false, true) {
		n.losses.begin()
		leading := beginLeaderStop(n)
		version := n.Specification().Number
		n.roster.dismissed.Store(errors.Is(reason, ErrRemoved))
		patience := n.stopPatienceWith(func(spec.Application) time.Duration { return 0 })
		n.tell(&n.agentPID, agent.Stop{Patience: patience, Drain: n.stopPatience() - patience})
		if !errors.Is(reason, ErrFailed) {
			recordStop(ctx, n)
		}
		var unstopped error
		var writing context.Context
		var endWriting context.CancelFunc
		if errors.Is(reason, ErrRemoved) {
			unstopped = windDownRemoved(ctx, n, version)
			if _, listed := n.Specification().Spec.Members[n.cfg.Name]; listed && !n.roster.toldToStop.Load() {
				reason = ErrRelisted
			}
			var cancel context.CancelFunc
			ctx, cancel = context.WithTimeout(context.Background(), leaveWithin)
			defer cancel()
			writing, endWriting = context.WithCancel(ctx)
		} else {
			writing, endWriting = untilMajorityIsGone(ctx, n)
			unstopped = windDown(ctx, n)
		}
		defer endWriting()
		if unstopped != nil {
			problems = append(problems, unstopped)
		} else {
			leading.awaitHistory(writing, n)
			if n.released.Load() {
				giveUpLateVotes(ctx, n.Groups.Running(), n.cfg.Logger)
			}
			n.trial.withdraw(writing)
			n.cfg.Hooks.Leaving(writing)
			n.releaseClaim(ctx)
			problems = append(problems, n.Groups.Leave(ctx), n.group.Leave(ctx))
			n.transport.Part(ctx)
		}
		go n.end(reason)
	} else {
		n.roster.toldToStop.Store(true)
	}
	select {
	case <-n.ended:
	case <-ctx.Done():
		problems = append(problems, fmt.Errorf("node: not everything has ended: %w", context.Cause(ctx)))
	}
	return errors.Join(append(problems, n.losses.err())...)
}

// windDown waits for the instances, and then for the routers. Its error is that of awaitStopped.
func windDown(ctx context.Context, n *Member) error {
	if err := n.awaitStopped(ctx); err != nil {
		return err
	}
	linger(ctx, n)
	return nil
}

// windDownRemoved is windDown for a member that the version dismissedBy has removed. It may get its vote back during any wait, so
// keepVoting comes last.
func windDownRemoved(ctx context.Context, n *Member, dismissedBy uint64) error {
	_ = n.awaitStopped(ctx) // the vote may be needed whatever the result, and instances may stop meanwhile
	n.keepVoting(dismissedBy)
	ctx, cancel := context.WithTimeout(context.Background(), leaveWithin)
	defer cancel()
	err := windDown(ctx, n)
	n.keepVoting(dismissedBy)
	return err
}

// linger stays for the routers, if they need that. The leader must then give this member no unit, since its agent has ended. An agent that
// had nothing to hand over has not told the leader of the stop.
func linger(ctx context.Context, n *Member) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	announce := time.AfterFunc(time.Millisecond, func() { announceLeaving(ctx, n.dict, n.member()) })
	defer announce.Stop()
	n.routers.Linger(ctx, n.cfg.System)
}

// announceLeaving tries until the record is stored, or ctx ends.
func announceLeaving(ctx context.Context, dict store.Writer, member model.Member) {
	for ctx.Err() == nil && store.Write(ctx, dict, []store.Record{store.LeavingRecord(member)})[0].Err != nil {
		select {
		case <-ctx.Done():
		case <-time.After(announceAgain):
		}
	}
}

// condemned stops the member in order because an application has failed. As long as the others cannot do without its state it stays.
func (n *Member) condemned(reason error) {
	n.cfg.Logger.Error("the member stops: an application has failed", slog.Any("err", reason))
	reason = fmt.Errorf("%w: %w", ErrFailed, reason)
	for {
		err := n.stop(context.Background(), false, reason)
		if err != nil {
			n.cfg.Logger.Error("stop failed", slog.Any("err", err))
		}
		if !errors.Is(err, admin.ErrHeld) {
			return
		}
	}
}

// Shutdown implements node.Node.Shutdown.
func (n *Member) Shutdown(ctx context.Context, force bool) error {
	if !force && !n.stopping.Load() {
		if err := n.giveUpVotes(ctx); err != nil {
			return err
		}
	}
	adminserver.RecordNow(ctx) // later there may be no group to keep it
	go func() {
		if err := n.Stop(context.Background(), true); err != nil {
			n.cfg.Logger.Error("stop failed", slog.Any("err", err))
		}
	}()
	return nil
}

// giveUpVotes returns nil once all groups can do without this member. If one of them cannot, the member keeps its vote in all.
func (n *Member) giveUpVotes(ctx context.Context) error {
	if len(n.Specification().Spec.Members) == 1 {
		return nil
	}
	groups := n.openGroups()
	held := giveUpVotesIn(ctx, groups)
	n.released.Store(held == nil)
	if held == nil || n.stopping.Load() {
		return nil // or somebody has forced it meanwhile
	}
	for _, group := range groups {
		group.KeepVote()
	}
	n.cfg.Logger.Warn("stop held", slog.Any("err", held))
	return fmt.Errorf("%w: %w", admin.ErrHeld, held)
}

// giveUpLateVotes is for groups in memory that have begun while the instances were stopping. It is too late to hold the stop.
func giveUpLateVotes(ctx context.Context, groups map[string]*genleader.Group, log *slog.Logger) {
	maps.DeleteFunc(groups, func(_ string, g *genleader.Group) bool {
		return g.Config().Storage != nil || !slices.Contains(g.View().Voters, g.Member())
	})
	ctx, cancel := context.WithTimeout(ctx, leaveWithin/2)
	defer cancel()
	if err := giveUpVotesIn(ctx, groups); err != nil {
		log.Warn("leaves with a vote", slog.Any("err", err))
	}
}

// giveUpVotesIn asks all groups at once, and returns the first refusal.
func giveUpVotesIn(ctx context.Context, groups map[string]*genleader.Group) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	asked := make(chan error, len(groups))
	for name, group := range groups {
		go func() {
			err := group.GiveUpVote(ctx)
			switch {
			case err == nil, errors.Is(err, genleader.ErrStopped):
				asked <- nil
			default:
				asked <- fmt.Errorf("group %s: %w", name, err)
			}
		}()
	}
	var held error
	for range groups {
		if err := <-asked; err != nil && held == nil {
			held = err
			cancel() // the others need not be waited for
		}
	}
	return held
}

// beforeStopping leaves time to stop the instances, or half of what there is.
func beforeStopping(ctx context.Context, patience time.Duration) (context.Context, context.CancelFunc) {
	deadline, _ := ctx.Deadline()
	left := time.Until(deadline)
	return context.WithTimeout(ctx, left-min(left/2, patience+leaveWithin))
}

// openGroups are the groups that have not ended here: the cluster's own and the users'.
func (n *Member) openGroups() map[string]*genleader.Group {
	all := n.Groups.Running()
	select {
	case <-n.group.Done():
	default:
		all[ClusterGroup] = n.group
	}
	return all
}

// awaitStopped returns nil once no instance runs any more. An error means that some may, and then the goodbye of the
// group must not be said: the leader takes it as a promise that nothing acts here.
func (n *Member) awaitStopped(ctx context.Context) error {
	select {
	case <-n.agentDone:
	case <-ctx.Done():
		return fmt.Errorf("node: instances have not stopped, and their leases run out instead: %w", context.Cause(ctx))
	}
	if !errors.Is(n.agentErr, process.ErrNormal) {
		return fmt.Errorf("node: instances may still run, and their leases run out instead: %w", n.agentErr)
	}
	return nil
}

// stopPatience is the time that instances may take to stop.
func (n *Member) stopPatience() time.Duration {
	return n.stopPatienceWith(spec.Application.DrainWithin)
}

func (n *Member) stopPatienceWith(drain func(spec.Application) time.Duration) time.Duration {
	var longest time.Duration
	s := n.Specification()
	var advice map[string]model.Timeouts
	if said := n.records.View().Members[model.Member(n.Self())]; said.Program != nil {
		advice = said.Program.Advice
	}
	stopWithin := func(name string) time.Duration {
		a := s.Spec.Applications[name]
		if !a.Guarded() && a.StopTimeout.Std() != appctrl.PatientStopTimeout {
			return drain(a) + a.StopWithin() + min(a.StopWithin(), goOvertime)
		}
		return drain(a) + a.Advised(advice[a.OCF]).StopWithin()
	}
	for name := range s.Spec.Applications {
		longest = max(longest, stopWithin(name))
	}
	for _, u := range s.Units.All {
		if u.Ordered {
			longest = max(longest, u.Together(stopWithin))
		}
	}
	return longest + stopMargin
}
