package main

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
	"github.com/gendac/gendac/cluster/model"
)

func eventsCommand() *cobra.Command {
	var addr, since, unit string
	var follow bool
	var f form
	cmd := &cobra.Command{
		Use:   "events",
		Short: "Show what happens: members, units, failovers with their outage, wishes, alarms",
		Long: `events prints the events that the member has seen since it started, one per line, with their reasons. A line of the kind
"move" includes the outage. With --follow it keeps printing until it is interrupted.

The member keeps only the latest events, and a line marks any gap. If the member is lost, the error says how to continue at
another one without a gap.`,
		Example: "  gendac events --since 10m\n  gendac events --follow --unit billing/3\n  gendac events --json --since 2026-01-02T15:04:05Z",
		Args:    noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := checkAdmin(cmd, addr); err != nil {
				return err
			}
			from, err := adminserver.ParseSince(since, time.Now())
			if err != nil {
				return usage("events: --since %q: want a duration such as 10m, a time such as 2026-01-02T15:04:05Z, or a position", since)
			}
			if err := from.Unit.UnmarshalText([]byte(unit)); err != nil {
				return usage("events: --unit %q: want GROUP or GROUP/COPY", unit)
			}
			from.Follow = follow
			return failed(cmd, printEvents(cmd, order(addr, ""), from, f))
		},
	}
	adminFlag(cmd, &addr)
	cmd.Flags().BoolVarP(&follow, "follow", "f", false, "keep printing new events")
	cmd.Flags().StringVar(&since, "since", "", "start at this age (10m), time or position")
	cmd.Flags().StringVar(&unit, "unit", "", "only what concerns this group, or one of its copies (GROUP/COPY)")
	formFlags(cmd, &f)
	return cmd
}

func printEvents(cmd *cobra.Command, c admin.Client, since model.Since, f form) error {
	show, out := printOccurrence, colored(cmd.OutOrStdout())
	if f.data() {
		show, out = func(w io.Writer, o model.Occurrence) error { return f.item(w, o) }, cmd.OutOrStdout()
	}
	var latest uint64
	for o, err := range c.Controls().Events(cmd.Context(), since) {
		switch {
		case err != nil && latest > 0:
			return fmt.Errorf("%w; go on with --since %d", err, latest)
		case err != nil:
			return err
		}
		if err := show(out, o); err != nil {
			return err
		}
		latest = o.Position
	}
	return nil
}

// printOccurrence prints one line: when, what kind, about whom, what, and why.
func printOccurrence(out io.Writer, o model.Occurrence) error {
	what := o.What
	if about := strings.Join(strings.Fields(unitsOf(model.Event{Units: o.Units, Count: o.Count})), " "); o.Kind != model.Missed && o.Kind != model.Wished && about != "" {
		what = about + ": " + what
	}
	switch o.Kind {
	case model.MemberChanged:
		what = o.Member + ": " + what
	case model.UnitsMoved:
		what += fmt.Sprintf(", outage %d ms", o.Outage)
		if o.Count > 1 {
			what += fmt.Sprintf(" (half of them %d ms or less)", o.Median)
		}
	case model.Wished:
		what = fmt.Sprintf("wish %d: %s", o.Wish, what)
	case model.Missed:
		if what = "some are missing: " + what; o.Count > 0 {
			what = fmt.Sprintf("%d are missing: %s", o.Count, o.What)
		}
	case model.UnitChanged, model.InstanceFailed, model.Alarmed, model.SpecificationChanged: // say it all
	}
	if o.Why != "" {
		what += ": " + o.Why
	}
	_, err := fmt.Fprintf(out, "%s  %-13s  %s\n", o.At.Local().Format("2006-01-02 15:04:05.000"), o.Kind, what)
	return err
}
