package main

import (
	"context"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/wishes"
)

func unitsCommand() *cobra.Command {
	var f askFlags
	var what admin.Selection
	cmd := &cobra.Command{
		Use:   "units [GROUP]",
		Short: "List units with their active, standbys and state",
		Long: `units lists the units of the cluster, or of a group, as one running member sees them. With -o wide it adds the epoch, the
kind of start, the lag of standbys, failures, and the last outage if the history has it. JSON also has every instance.

While the member that is asked knows no leader, states are unknown.`,
		Example: "  gendac units\n  gendac units billing --state failed -o wide\n  gendac units --member m7 --role active\n  gendac units --json | jq -r .name",
		Args:    named("GROUP", cobra.MaximumNArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			what.Group = strings.Join(args, "")
			return showAnswer(cmd, f, func(ctx context.Context, c admin.Client, out io.Writer) error {
				return failed(cmd, printUnits(ctx, c, what, out, f.form))
			})
		},
	}
	f.register(cmd)
	watchFlag(cmd, &f.every)
	selectionFlags(cmd, &what)
	cmd.Flags().StringVar(&what.Role, "role", "", "active or standby: only units with this role filled; with --member: by it")
	cmd.Flags().StringVar(&what.Prefix, "prefix", "", "only units whose names begin with this")
	return cmd
}

// selectionFlags choose units by where and how they are.
func selectionFlags(cmd *cobra.Command, what *admin.Selection) {
	cmd.Flags().StringVar(&what.Member, "member", "", "only units that are active on this member or stand by there")
	cmd.Flags().StringVar(&what.Phase, "state", "", "only units in this state, such as running, starting, failed or idle")
}

func printUnits(ctx context.Context, c admin.Client, what admin.Selection, out io.Writer, f form) error {
	t := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	listed, known := 0, knownWishes(ctx, c)
	for u, err := range c.Units(ctx, what) {
		switch {
		case err != nil:
			_ = t.Flush() // what is known up to here; the error says the rest
			return err
		case f.data():
			if err := f.item(out, u); err != nil {
				return err
			}
			continue
		case listed == 0:
			columns(t, f, []string{"UNIT", "ACTIVE", "STANDBY", "STATE", "SINCE"}, "EPOCH", "START", "BEHIND", "LAST OUTAGE", "ERROR")
		}
		listed++
		columns(t, f, []string{
			u.Name, was(orDash(u.Active), u.Lost), orDash(strings.Join(u.Standby, ",")), phaseOf(u.Group, known), clock(u.ActiveSince),
		}, fmt.Sprint(u.Epoch), orDash(wishes.Spelled(u.Start)), behind(u), lastOutage(u.Moved), failures(u))
	}
	if listed == 0 && !f.data() {
		fmt.Fprintln(t, "no such units")
	}
	return t.Flush()
}

// behind is how much of the active's work the standby lacks that is furthest behind.
func behind(u admin.Unit) string {
	most := int64(0)
	for _, i := range u.Instances {
		most = max(most, i.Lag)
	}
	if most == 0 {
		return "-"
	}
	return (time.Duration(most) * time.Millisecond).String()
}

func lastOutage(m *admin.UnitMove) string {
	if m == nil {
		return "-"
	}
	return fmt.Sprintf("%v, %s (%s)", time.Duration(m.Outage)*time.Millisecond, clock(m.At), kindOfMove(m.Kind))
}

// kindOfMove names a move by the kind of its start. A normal start after a move is on the same member.
func kindOfMove(start string) string {
	if start == app.Normal.String() {
		return "restart"
	}
	return start
}

func failures(u admin.Unit) string {
	var all []string
	for _, i := range u.Instances {
		if i.Err != "" {
			all = append(all, i.Member+": "+i.Err)
		}
	}
	return orDash(strings.Join(all, "; "))
}
