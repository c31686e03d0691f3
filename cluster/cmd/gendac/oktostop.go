package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/admin"
)

func okToStopCommand() *cobra.Command {
	var addr string
	var wait time.Duration
	var f form
	cmd := &cobra.Command{
		Use:   "ok-to-stop MEMBER",
		Short: "Check whether a member may stop without a loss, or wait until it may",
		Long: `ok-to-stop checks whether MEMBER may stop now. An up-to-date majority of the voters must remain. Each of its active units
needs another member to go to. Each unit with standbys needs "floor" places on other members, or one by default. If a check
fails, ok-to-stop says what would be lost and exits with 1; --json has the full list. With --wait it retries until the
checks pass or the time is over, and reports on stderr what it waits for. It changes nothing.`,
		Example: "  gendac ok-to-stop c1 --wait 5m && gendac drain c1 --deadline 5m",
		Args:    named("MEMBER", cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if wait < 0 {
				return usage("ok-to-stop: --wait %s: want 0s or more", wait)
			}
			if err := checkAdmin(cmd, addr); err != nil {
				return err
			}
			losses, err := awaitOkToStop(cmd.Context(), order(addr, "").Controls(), args[0], wait, cmd.ErrOrStderr())
			switch {
			case err != nil:
				return failed(cmd, err)
			case f.data():
				err = f.print(cmd.OutOrStdout(), okToStopJSON{Member: args[0], OK: len(losses) == 0, Losses: losses})
			case len(losses) == 0:
				_, err = fmt.Fprintf(cmd.OutOrStdout(), "%s: ok to stop\n", args[0])
			}
			return cmp.Or(err, failed(cmd, lossOf(losses)))
		},
	}
	adminFlag(cmd, &addr)
	formFlags(cmd, &f)
	cmd.Flags().DurationVar(&wait, "wait", 0, "how long to wait for a yes; 0s: do not")
	return cmd
}

// okToStopJSON is the answer for programs.
type okToStopJSON struct {
	Member string       `json:"member"`
	OK     bool         `json:"ok"`
	Losses []admin.Loss `json:"losses,omitempty"`
}

// awaitOkToStop asks until a member may stop, and returns what would be lost if it is not to. It tells what it waits for, each time that this is
// something else.
func awaitOkToStop(ctx context.Context, c admin.Controls, member string, wait time.Duration, tell io.Writer) ([]admin.Loss, error) {
	told := ""
	for deadline := time.Now().Add(wait); ; {
		each, cancel := context.WithTimeout(ctx, admin.RequestTimeout/2)
		losses, err := c.OkToStop(each, member)
		cancel()
		why := cmp.Or(err, lossOf(losses))
		if why == nil || hopeless(err) || !time.Now().Before(deadline) {
			return losses, err
		}
		if told != why.Error() {
			told = why.Error()
			fmt.Fprintf(tell, "%s: waits: %s\n", member, told)
		}
		if pause(ctx, askAgain) != nil {
			return losses, err
		}
	}
}

// lossOf is the first loss as an error, with the number of the others; nil if there is none.
func lossOf(losses []admin.Loss) error {
	switch len(losses) {
	case 0:
		return nil
	case 1:
		return &losses[0]
	default:
		return fmt.Errorf("%w (1 of %d losses)", &losses[0], len(losses))
	}
}

// hopeless says whether the answer will be the same however often somebody asks.
func hopeless(err error) bool {
	return admin.IsForbidden(err) || errors.Is(err, admin.ErrUnknownMember) || errors.Is(err, admin.ErrBadRequest) || errors.Is(err, admin.ErrNotFound)
}
