package main

import (
	"context"
	"fmt"
	"io"
	"iter"
	"time"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/plural"
	"github.com/gendac/gendac/cluster/model"
)

func logsCommand() *cobra.Command {
	var addr, member string
	var latest int
	var follow bool
	var f form
	cmd := &cobra.Command{
		Use:   "logs UNIT",
		Short: "Show the recent output of a unit's processes",
		Long: `logs prints the latest lines that the processes of a group, or of one of its copies (GROUP/COPY), have written where it is
active. If the unit has no active member, as after a crash, it prints the last lines of each member. After a failover, --member shows
those of the former member. A member keeps 128 KiB of each unit. With --follow it goes on, also when the unit moves. It needs
operator access.`,
		Example: "  gendac logs web\n  gendac logs web --member a1\n  gendac logs billing/3 --follow --latest 20",
		Args:    named("UNIT", cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			var unit model.Unit
			if err := unit.UnmarshalText([]byte(args[0])); err != nil {
				return usage("logs: %q: want GROUP or GROUP/COPY", args[0])
			}
			if err := checkAdmin(cmd, addr); err != nil {
				return err
			}
			if latest < 0 {
				return usage("logs: --latest %d: want 0, for all, or more", latest)
			}
			lines := order(addr, "").Output(cmd.Context(), unit, latest, follow)
			if member != "" {
				lines = keptAt(cmd.Context(), order(addr, ""), member, unit, latest)
			}
			var last admin.Written
			for line, err := range lines {
				if err == nil {
					err = printWritten(cmd.OutOrStdout(), f, last, line)
				}
				if err != nil {
					return failed(cmd, err)
				}
				last = line
			}
			return nil
		},
	}
	adminFlag(cmd, &addr)
	cmd.Flags().BoolVarP(&follow, "follow", "f", false, "keep printing new lines")
	cmd.Flags().IntVarP(&latest, "latest", "n", 0, "number of lines to print (default: all)")
	cmd.Flags().StringVar(&member, "member", "", "print the lines of this member, even if the unit has moved")
	cmd.MarkFlagsMutuallyExclusive("member", "follow")
	formFlags(cmd, &f)
	return cmd
}

// keptAt yields the lines that one member has kept of a unit.
func keptAt(ctx context.Context, c admin.Client, member string, unit model.Unit, latest int) iter.Seq2[admin.Written, error] {
	return func(yield func(admin.Written, error) bool) {
		if _, err := c.Controls().Why(ctx, unit); err != nil { // an unknown unit is an error, not an empty list
			yield(admin.Written{}, err)
			return
		}
		c.Member = member
		lines, err := c.Lines(ctx, unit, latest)
		if err != nil {
			yield(admin.Written{}, err)
			return
		}
		for _, line := range lines {
			if !yield(admin.Written{Member: member, Line: line}, nil) {
				return
			}
		}
	}
}

// writtenJSON is a line of a process for programs.
type writtenJSON struct {
	Member string    `json:"member"`
	Number uint64    `json:"number"` // where one is missing, it was not kept
	At     time.Time `json:"at"`
	Text   string    `json:"text"`
}

// printWritten prints a line, and before it where it comes from or what is missing since the last one.
func printWritten(out io.Writer, f form, last, line admin.Written) error {
	if f.data() {
		return f.item(out, writtenJSON{line.Member, line.N, line.At, line.Text})
	}
	switch {
	case line.Member != last.Member:
		fmt.Fprintf(out, "on %s:\n", line.Member)
	case line.N > last.N+1:
		fmt.Fprintf(out, "%s missing\n", plural.Of(int(line.N-last.N-1), "line"))
	}
	_, err := fmt.Fprintln(out, logged(line.Line))
	return err
}
