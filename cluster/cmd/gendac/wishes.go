package main

import (
	"context"
	"fmt"
	"io"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

func wishesCommand() *cobra.Command {
	var f askFlags
	var all bool
	cmd := &cobra.Command{
		Use:   "wishes",
		Short: "List operators' requests, such as moves and blocks",
		Long: `wishes lists the requests that are in force or under way: who made each, when and why, and what it waits for. With --all it
also lists the latest ended ones.`,
		Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return askMember(cmd, f, func(ctx context.Context, c admin.Client) (wishes []model.Wish, err error) {
				known, err := c.Controls().Wishes(ctx)
				for _, w := range known {
					if all || w.Holds() {
						wishes = append(wishes, w)
					}
				}
				return wishes, err
			}, each(f.form, printWishes))
		},
	}
	f.register(cmd)
	cmd.Flags().BoolVar(&all, "all", false, "include wishes that have ended")
	return cmd
}

func printWishes(out io.Writer, wishes []model.Wish) error {
	if len(wishes) == 0 {
		_, err := fmt.Fprintln(out, "there are no wishes")
		return err
	}
	t := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, "WISH\tWHAT\tSTATE\tSINCE\tUNTIL\tBY\tWHY\tREASON")
	for _, w := range wishes {
		fmt.Fprintf(t, "%d\t%s\t%v\t%s\t%s\t%s\t%s\t%s\n", w.ID, w.Subject(), w.Status(), clock(w.At), clock(w.Until), orDash(w.By), orDash(w.Why), orDash(w.Reason))
	}
	return t.Flush()
}

func cancelCommand() *cobra.Command {
	var f askFlags
	cmd := &cobra.Command{
		Use:   "cancel WISH",
		Short: "Withdraw a wish, by its number",
		Long:  `cancel withdraws a wish. It does not undo its effects: a unit that has moved stays where it is.`,
		Args:  named("WISH", cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			id, err := strconv.ParseUint(args[0], 10, 64)
			if err != nil {
				return usage("cancel: %q: want the number of a wish; \"gendac wishes\" lists them", args[0])
			}
			return askMember(cmd, f, func(ctx context.Context, c admin.Client) (string, error) {
				return fmt.Sprintf("wish %d: taken back", id), c.Controls().Withdraw(ctx, id, whoAsks())
			}, func(w io.Writer, line string) error {
				_, err := fmt.Fprintln(w, line)
				return err
			})
		},
	}
	adminFlag(cmd, &f.addr)
	auditReasonFlag(cmd, &f.reason)
	f.timeout = admin.RequestTimeout / 2
	return cmd
}

func historyCommand() *cobra.Command {
	var f askFlags
	cmd := &cobra.Command{
		Use:   "history [UNIT]",
		Short: "Show recent failovers and moves, with their outages",
		Long: `history lists the latest failovers, moves and restarts, and the times without a majority. An outage lasts from the last
moment at which a unit is known to have served until it runs again. For several units, OUTAGE is the longest.
UNIT is a group or one of its copies. An event with many units names only the first.`,
		Example: "  gendac history\n  gendac history billing/3",
		Args:    named("UNIT", cobra.MaximumNArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			return askMember(cmd, f, func(ctx context.Context, c admin.Client) (events []model.Event, err error) {
				known, err := c.Controls().History(ctx)
				for _, e := range known {
					if len(args) == 0 || concerns(e, args[0]) {
						events = append(events, e)
					}
				}
				return events, err
			}, each(f.form, printHistory))
		},
	}
	f.register(cmd)
	return cmd
}

// concerns says whether an event names a unit, or one of a group.
func concerns(e model.Event, name string) bool {
	for _, u := range e.Units {
		if u.String() == name || u.Group == name {
			return true
		}
	}
	return false
}

func printHistory(out io.Writer, events []model.Event) error {
	if len(events) == 0 {
		_, err := fmt.Fprintln(out, "no recent failovers or moves")
		return err
	}
	t := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, "WHEN\tWHAT\tUNITS\tOUTAGE\tMEDIAN\tCAUSE")
	for _, e := range events {
		fmt.Fprintf(t, "%s\t%s\t%s\t%s\t%s\t%s\n", clock(e.At), e.What(), orDash(unitsOf(e)), short(e.Longest), short(e.Median), orDash(e.Cause))
	}
	return t.Flush()
}

// unitsOf names the units of an event, or the first of many.
func unitsOf(e model.Event) string {
	const most = 3
	var names []string
	for _, u := range e.Units[:min(most, len(e.Units))] {
		names = append(names, u.String())
	}
	if e.Count > len(names) {
		names = append(names, fmt.Sprintf("and %d more", e.Count-len(names)))
	}
	return strings.Join(names, ", ")
}

func clock(t time.Time) string {
	if t.IsZero() {
		return "-"
	}
	return t.Local().Format(time.DateTime)
}

func short(d time.Duration) string { return d.Round(100 * time.Microsecond).String() }
