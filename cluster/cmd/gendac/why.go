package main

import (
	"context"
	"fmt"
	"io"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

func whyCommand() *cobra.Command {
	var f askFlags
	cmd := &cobra.Command{
		Use:   "why UNIT",
		Short: "Explain the placement of a unit",
		Long: `why explains why a group, or one of its copies (GROUP/COPY), is active on its member, why each other member was not chosen,
and what the unit is waiting for.`,
		Example: "  gendac why billing\n  gendac why billing/3",
		Args:    named("UNIT", cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			var unit model.Unit
			if err := unit.UnmarshalText([]byte(args[0])); err != nil {
				return usage("why: %q: want GROUP or GROUP/COPY", args[0])
			}
			return askMember(cmd, f, func(ctx context.Context, c admin.Client) (model.Explanation, error) {
				return c.Controls().Why(ctx, unit)
			}, whole(f.form, printExplanation))
		},
	}
	f.register(cmd)
	return cmd
}

func printExplanation(out io.Writer, e model.Explanation) error {
	where := "has no active member"
	if e.Active != "" {
		where = "is active on " + e.Active
	}
	fmt.Fprintf(out, "%v %s: %s\n", e.Unit, where, e.Why)
	if e.Awaits != "" {
		fmt.Fprintf(out, "awaited: %s%s\n", e.Awaits, by(e.Until))
	}
	if !e.Leads && !e.AsOf.IsZero() {
		fmt.Fprintf(out, "as %s knew it at %s\n", e.Member, clock(e.AsOf))
	}
	if len(e.Others) == 0 {
		return nil
	}
	fmt.Fprintln(out)
	t := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, "MEMBER\tWHY NOT THERE")
	for _, o := range e.Others {
		fmt.Fprintf(t, "%s\t%s%s\n", o.Member, o.Why, by(o.Until))
	}
	return t.Flush()
}

func by(until time.Time) string {
	if until.IsZero() {
		return ""
	}
	return " (until " + clock(until) + ")"
}
