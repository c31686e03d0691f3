package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
	"github.com/gendac/gendac/cluster/internal/plural"
)

func doctorCommand() *cobra.Command {
	var f askFlags
	cmd := &cobra.Command{
		Use:   "doctor",
		Short: "Find what is wrong in the cluster, and say what to do",
		Long: `doctor asks one member, which asks all others. It looks for a majority that is lost or would be after one more loss, members
that do not answer or have no link to each other, clocks that differ, disks that are nearly full, certificates that end soon,
members with another program, specification or lease timing than the others, units that are down or keep restarting, a full
dictionary, labels or services that cannot be written, the alarms of each member, and those of the leader that are critical
or last for more than 5 minutes.
It also says whether the cluster survives the loss of each member, and of each region, zone, rack or value of a spread label,
and how much memory the members have for each budget.

Each finding comes with what to do. The exit status is 0 if nothing has to be done, and 1 otherwise.`,
		Example: "  gendac doctor\n  gendac doctor --json --admin 127.0.0.1:7401",
		Args:    noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return askMember(cmd, f, examine, func(w io.Writer, e examined) error { return failed(cmd, e.print(w, f.form)) })
		},
	}
	f.register(cmd)
	return cmd
}

// examined is what the members have said, and what is wrong with that.
type examined struct {
	adminserver.Examination
	found []admin.Alarm
}

func examine(ctx context.Context, c admin.Client) (e examined, err error) {
	members, err := c.Examine(ctx)
	if err != nil {
		return e, err
	}
	o, err := c.Overview(ctx, admin.Selection{})
	if err != nil {
		return e, err
	}
	e.Examination = adminserver.Examine(ctx, c, members, o.Status)
	e.found = e.Findings(o, time.Now())
	return e, nil
}

// printSurvival says what each loss would mean, unless a finding does. It reports whether it has named a loss that would stop something.
func printSurvival(w io.Writer, all []admin.Survival) (hasWarned bool) {
	var survived, unknown []string
	for _, s := range all {
		switch _, found := s.Finding(); {
		case s.Survives():
			survived = append(survived, s.Subject())
		case s.Unknown:
			unknown = append(unknown, s.Subject())
		case !found:
			fmt.Fprintln(w, s)
			hasWarned = true
		}
	}
	if len(survived) > 0 {
		fmt.Fprintf(w, "the cluster survives the loss of any one of: %s\n", strings.Join(survived, ", "))
	}
	if len(unknown) > 0 {
		fmt.Fprintf(w, "a majority survives the loss of any one of these; for the units, ask gendac plan: %s\n", strings.Join(unknown, ", "))
	}
	return hasWarned
}

// print returns an error if something has to be done.
func (e examined) print(w io.Writer, f form) error {
	if err := each(f, e.printText)(w, e.found); err != nil {
		return err
	}
	if verdict := adminserver.Verdict(e.found); verdict != "" {
		return errors.New(verdict)
	}
	return nil
}

func (e examined) printText(w io.Writer, found []admin.Alarm) error {
	if err := printAlarms(w, found); err != nil {
		return err
	}
	for _, line := range describeMemory(e.Members) {
		fmt.Fprintln(w, line)
	}
	hasWarned := printSurvival(w, e.Survival)
	if e.Unforeseen != nil {
		fmt.Fprintf(w, "it is not known which losses the cluster survives: %v\n", e.Unforeseen)
	}
	if len(found) == 0 && !hasWarned && e.Unforeseen == nil {
		fmt.Fprint(w, "all is well: ")
	}
	heard := slices.DeleteFunc(slices.Clone(e.Members), func(m admin.Checkup) bool { return m.Err != "" })
	_, err := fmt.Fprintf(w, "%d of %s answered\n", len(heard), plural.Either(len(e.Members), "member has", "members have"))
	return err
}
