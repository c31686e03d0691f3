package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/admin"
)

const (
	askAgain  = 200 * time.Millisecond // between two questions of a command that waits
	eachStop  = 5 * time.Second        // for one request to stop
	leastStop = 2 * time.Second        // the least time of a repeated request; the member leaves a tenth of it for the way of its answer
	endWithin = 30 * time.Second       // for the member to end, once nothing holds it up
)

func stopCommand() *cobra.Command {
	var addr, reason string
	var wait time.Duration
	var force bool
	cmd := &cobra.Command{
		Use:   "stop [MEMBER]",
		Short: "Stop a member gracefully",
		Long: `stop gracefully stops the member that you ask, and waits until it has ended. If you give MEMBER and another member answers,
nothing is stopped. A member without a data directory first waits until the others have all state. If that takes longer than
--wait, it keeps running, and the exit status is 4. The last request may outlast --wait by 2 s. --force skips the wait, and
loses the state that only this member has.`,
		Example: "  gendac stop\n  gendac stop c1 --admin 127.0.0.1:7402 --wait 1m\n  gendac stop --force",
		Args:    named("MEMBER", cobra.MaximumNArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if wait <= 0 {
				return usage("stop: --wait %s: want more than 0s", wait)
			}
			if err := checkAdmin(cmd, addr); err != nil {
				return err
			}
			c := order(addr, reason)
			if err := isMember(cmd.Context(), c, args); err != nil {
				return failed(cmd, err)
			}
			listens := memberAddress(cmd.Context(), c)
			name, err := stopMember(cmd.Context(), c, wait, force)
			if err != nil {
				return failed(cmd, err)
			}
			awaitClosed(cmd.Context(), listens)
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "%s: stopped\n", name)
			return err
		},
	}
	adminFlag(cmd, &addr)
	auditReasonFlag(cmd, &reason)
	cmd.Flags().DurationVar(&wait, "wait", 30*time.Second, "how long to wait for the others to have everything")
	cmd.Flags().BoolVar(&force, "force", false, "do not wait for the others: state that only this member has is lost")
	return cmd
}

// isMember refuses to go on if another member than the one that is meant answers.
func isMember(ctx context.Context, c admin.Client, args []string) error {
	if len(args) == 0 {
		return nil
	}
	o, err := c.Overview(ctx, admin.Selection{})
	if err != nil {
		return err
	}
	if name := o.Status.Member; name != args[0] {
		return fmt.Errorf("member %q answers at %s, not %q; nothing was done", name, c.Addr, args[0])
	}
	return nil
}

// stopMember asks until the member stops, and waits until it has.
func stopMember(ctx context.Context, c admin.Client, wait time.Duration, force bool) (string, error) {
	deadline := time.Now().Add(wait)
	for least := askAgain; ; least = leastStop {
		each, cancel := context.WithTimeout(ctx, max(least, min(eachStop, time.Until(deadline))))
		name, err := c.Stop(each, force)
		cancel()
		switch {
		case err == nil:
			return name, awaitEnd(ctx, c, name)
		case !errors.Is(err, admin.ErrHeld) || time.Until(deadline) <= askAgain:
			return "", err
		}
		if err := pause(ctx, askAgain); err != nil {
			return "", err
		}
	}
}

// awaitEnd waits until nobody answers at a member's admin address any more.
func awaitEnd(ctx context.Context, c admin.Client, name string) error {
	ctx, cancel := context.WithTimeout(ctx, endWithin)
	defer cancel()
	for {
		if _, err := c.Ready(ctx); errors.Is(err, admin.ErrUnreachable) && ctx.Err() == nil {
			return nil
		}
		if pause(ctx, pollStatus) != nil {
			return fmt.Errorf("%s: it stops, and has not ended within %s", name, endWithin)
		}
	}
}

// memberAddress returns where the member that answers listens for the others; empty if it does not tell soon.
func memberAddress(ctx context.Context, c admin.Client) string {
	ctx, cancel := context.WithTimeout(ctx, eachStop)
	defer cancel()
	o, _ := c.Overview(ctx, admin.Selection{}) // the stop reports what is wrong
	for _, m := range o.Status.Members {
		if m.Name == o.Status.Member {
			return m.Addr
		}
	}
	return ""
}

// awaitClosed waits until a member's port accepts no connection. The member closes it after its admin API and its storage, so only then can
// it be started again. The wait is short, because a supervisor may have done that already.
func awaitClosed(ctx context.Context, addr string) {
	ctx, cancel := context.WithTimeout(ctx, eachStop)
	defer cancel()
	dialer := net.Dialer{Timeout: time.Second}
	for {
		conn, err := dialer.DialContext(ctx, "tcp", addr)
		if err != nil {
			return
		}
		_ = conn.Close()
		time.Sleep(pollStatus)
	}
}

func pause(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-time.After(d):
		return nil
	}
}
