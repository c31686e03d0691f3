package main

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/plural"
	"github.com/gendac/gendac/cluster/spec"
)

func purgeCommand() *cobra.Command {
	var addr, reason string
	var dryRun bool
	cmd := &cobra.Command{
		Use:   "purge GROUP",
		Short: "Erase what a removed group of entities has left",
		Long: `purge erases the state, the remembered replies and the pending messages of a group that the specification no longer has. That
cannot be undone. If it is interrupted, run it again. It needs admin access.

A group in a database is purged by a running group that uses the same one.`,
		Example: "  gendac purge carts --dry-run\n  gendac purge carts",
		Args:    named("GROUP", cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := checkAdmin(cmd, addr); err != nil {
				return err
			}
			return failed(cmd, purge(cmd.Context(), order(addr, reason), cmd.OutOrStdout(), args[0], dryRun))
		},
	}
	adminFlag(cmd, &addr)
	auditReasonFlag(cmd, &reason)
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "say what the group has, and erase nothing")
	return cmd
}

func purge(ctx context.Context, c admin.Client, out io.Writer, group string, dryRun bool) error {
	left, err := c.Remains(ctx, group)
	if err != nil {
		return err
	}
	if !left.HasRun {
		return fmt.Errorf("%w: nothing is stored of %.200q", admin.ErrUnknownGroup, group)
	}
	fmt.Fprintf(out, "%s has %s\n", group, remainsText(left))
	if dryRun {
		return nil
	}
	for isDone := false; !isDone; {
		if isDone, err = c.Purge(ctx, group); err != nil {
			return err
		}
	}
	fmt.Fprintf(out, "%s is purged\n", group)
	return nil
}

func remainsText(r entity.Remains) string {
	text := plural.Of(r.Keys, "key") + " and " + plural.Of(r.Messages, "pending message")
	if r.AtLeast {
		text = "at least " + text
	}
	if r.Store == "" {
		return text + " in the dictionary"
	}
	return text + " in the store " + r.Store
}

// printRemains says what the groups of entities leave that a change of the specification removes.
func printRemains(ctx context.Context, c admin.Client, out io.Writer, changes []spec.Change) {
	for _, change := range changes {
		if change.Kind != "group" || !change.Removed() {
			continue
		}
		switch left, err := c.Remains(ctx, change.Name); {
		case err != nil:
			fmt.Fprintf(out, "group %s: what it leaves is not known: %v\n", change.Name, err)
		case left.HasRun:
			fmt.Fprintf(out, "group %[1]s leaves %[2]s; \"gendac purge %[1]s\" erases them\n", change.Name, remainsText(left))
		}
	}
}
