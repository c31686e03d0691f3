package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/admin"
)

func readyCommand() *cobra.Command {
	var addr string
	var wait time.Duration
	var proven bool
	cmd := &cobra.Command{
		Use:   "ready",
		Short: "Check whether a member is ready, or wait until it is",
		Long: `ready asks whether the member has joined the cluster, has all of the state, and votes if it should. If not, it prints the
reason and exits with 1. With --wait it first asks again until the member is ready or the time is over, also while the member
does not answer.

With --proven, a member with the label gendac/revision is ready only after its revision has run a unit of each group. As a
probe, that stalls a rollout whose applications fail.`,
		Example: "  gendac ready\n  gendac ready --wait 30s --admin 127.0.0.1:7402",
		Args:    noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if wait < 0 {
				return usage("ready: --wait %s: want 0s or more", wait)
			}
			if err := checkAdmin(cmd, addr); err != nil {
				return err
			}
			ask := order(addr, "").Ready
			if proven {
				ask = order(addr, "").Proven
			}
			name, err := awaitReady(cmd.Context(), ask, wait)
			if err != nil {
				return failed(cmd, err)
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "%s: ready\n", name)
			return err
		},
	}
	adminFlag(cmd, &addr)
	cmd.Flags().DurationVar(&wait, "wait", 0, "how long to wait for it; 0s: do not")
	cmd.Flags().BoolVar(&proven, "proven", false, "also require that the revision of the member has passed its trial")
	return cmd
}

// awaitReady asks a member until it is ready, and returns its name.
func awaitReady(ctx context.Context, ask func(context.Context) (admin.Readiness, error), wait time.Duration) (string, error) {
	for deadline := time.Now().Add(wait); ; {
		each, cancel := context.WithTimeout(ctx, admin.RequestTimeout/2)
		r, err := ask(each)
		cancel()
		switch {
		case err == nil && r.Ready:
			return r.Member, nil
		case err == nil:
			err = errors.New(r.Reason)
		}
		if !time.Now().Before(deadline) {
			return "", err
		}
		if err := pause(ctx, askAgain); err != nil {
			return "", err
		}
	}
}
