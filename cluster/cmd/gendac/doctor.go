package main

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
	"github.com/gendac/gendac/cluster/internal/plural"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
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
It also says whether the cluster survives the loss of each member, and of each region, zone, rack or value of a spread label.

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
	heard, members int
	found          []admin.Alarm
	survival       []admin.Survival
	unforeseen     error // why there is no survival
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
	for _, m := range members {
		if m.Err == "" {
			e.heard++
		}
	}
	e.members, e.found = len(members), adminserver.Diagnose(o, members, time.Now())
	if o.Status.Leader == "" {
		return e, nil
	}
	_, stored, err := c.Specifications().Version(ctx, 0)
	if err == nil { // a new cluster has none for a moment
		e.found = append(e.found, asynchronousByDefault(stored)...)
	}
	seen, err := c.Specifications().Foresee(ctx, admin.Supposition{Survival: true})
	e.survival, e.unforeseen = seen.Survival, err // the other findings stand without it
	for _, s := range e.survival {
		if a, found := s.Finding(); found {
			e.found = append(e.found, a)
		}
	}
	return e, nil
}

// asynchronousByDefault finds the databases that a release up to 0.8 has stored without the field synchronous.
func asynchronousByDefault(s *spec.Spec) (found []admin.Alarm) {
	for _, name := range slices.Sorted(maps.Keys(s.Applications)) {
		if p := s.Applications[name].Postgres; p != nil && p.Synchronous == nil {
			text := name + " replicates asynchronously, by the default of a former release, so a failover can lose acknowledged commits"
			found = append(found, admin.Alarm{Name: model.AlarmAsynchronous, Text: text}.Declared())
		}
	}
	return found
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
	urgent := 0
	for _, a := range e.found {
		if a.Severity != admin.Notice {
			urgent++
		}
		if f.data() {
			if err := f.item(w, a); err != nil {
				return err
			}
		}
	}
	if !f.data() {
		if err := printAlarms(w, e.found); err != nil {
			return err
		}
		hasWarned := printSurvival(w, e.survival)
		if e.unforeseen != nil {
			fmt.Fprintf(w, "it is not known which losses the cluster survives: %v\n", e.unforeseen)
		}
		if len(e.found) == 0 && !hasWarned && e.unforeseen == nil {
			fmt.Fprint(w, "all is well: ")
		}
		fmt.Fprintf(w, "%d of %s answered\n", e.heard, plural.Either(e.members, "member has", "members have"))
	}
	if urgent > 0 {
		return fmt.Errorf("findings that need an operator: %d", urgent)
	}
	return nil
}
