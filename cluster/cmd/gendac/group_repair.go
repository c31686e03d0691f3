package main

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/admin"
)

// An inEffect is the result of "group version", with what that version inherits.
type inEffect struct {
	Group      string            `json:"group"`
	Version    uint32            `json:"version"`
	Timers     int               `json:"timers,omitempty"`
	NextTimers []admin.RaftTimer `json:"next_timers,omitempty"`

	lacksTimers bool // the member asked has not shown the group, as one without a replica cannot
}

func setGroupVersion(ctx context.Context, c admin.Client, group string, version uint32) (inEffect, error) {
	if err := c.SetGroupVersion(ctx, group, version); err != nil {
		return inEffect{}, err
	}
	g, err := c.RaftGroup(ctx, group)
	return inEffect{Group: group, Version: version, Timers: g.Timers, NextTimers: g.NextTimers, lacksTimers: err != nil}, nil
}

func printVersionInEffect(w io.Writer, v inEffect) error {
	text := fmt.Sprintf("%s: version %d is in effect\n", shown(v.Group), v.Version)
	if v.lacksTimers {
		text += fmt.Sprintf("it applies the requests of pending timers; to see those, ask a server: gendac group show %s\n", shown(v.Group))
	} else if v.Timers > 0 {
		text += fmt.Sprintf("it will apply the requests of pending timers: %s\n", timerList(v.Timers, v.NextTimers))
	}
	_, err := io.WriteString(w, text)
	return err
}

func groupVersion() *cobra.Command {
	var f askFlags
	var to uint32
	cmd := &cobra.Command{
		Use:   "version GROUP --to VERSION",
		Short: "Return a group to a former version of its function",
		Long: `version puts a version of a leader behaviour into effect, at one entry of its log. The state stays as it is. Afterwards, a
release that has only this version can run the group again. "gendac group show" names the version in effect.

The group stays at this version until you choose another, or every replica has one that has never been in effect.`,
		Example: "  gendac group version orders --to 1",
		Args:    named("GROUP", cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if to == 0 {
				return usage("%s: --to 0: want a version, from 1 on", words(cmd))
			}
			return askMember(cmd, f, func(ctx context.Context, c admin.Client) (inEffect, error) {
				return setGroupVersion(ctx, c, args[0], to)
			}, whole(f.form, printVersionInEffect))
		},
	}
	f.register(cmd)
	auditReasonFlag(cmd, &f.reason)
	cmd.Flags().Uint32Var(&to, "to", 0, "the version; the first function is 1 (required)")
	return cmd
}

func groupAdopt() *cobra.Command {
	type adopted struct {
		Group string `json:"group"`
		From  string `json:"from"`
	}
	var f askFlags
	var from string
	cmd := &cobra.Command{
		Use:   "adopt GROUP --from MEMBER",
		Short: "Give every replica of a group the state of one member",
		Long: `adopt mends a leader behaviour whose replicas differ. It makes a voter lead, and writes its state into the log, where it replaces
the state of every replica. Whatever only the others have is lost, so choose a member that still serves, if there is one.

A majority of the voters must run the group, and the state may have up to 31 MiB.`,
		Example: "  gendac group adopt orders --from a1",
		Args:    named("GROUP", cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if from == "" {
				return usage("%s: --from \"\": want the name of a member", words(cmd))
			}
			return askMember(cmd, f, func(ctx context.Context, c admin.Client) (adopted, error) {
				return adopted{args[0], from}, c.AdoptGroupState(ctx, args[0], from)
			}, whole(f.form, func(w io.Writer, r adopted) error {
				_, err := fmt.Fprintf(w, "%s: every replica gets the state of %s\n", shown(r.Group), shown(r.From))
				return err
			}))
		},
	}
	f.register(cmd)
	auditReasonFlag(cmd, &f.reason)
	cmd.Flags().StringVar(&from, "from", "", "the member whose state counts (required)")
	return cmd
}
