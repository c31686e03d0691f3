package main

import (
	"context"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/wishes"
	"github.com/gendac/gendac/cluster/internal/plural"
	"github.com/gendac/gendac/cluster/model"
)

const (
	// mostListed is how many units a status lists without being asked for them.
	mostListed = 100
	// mostAlarms is how many alarms a summary has.
	mostAlarms = 10
)

// statusFlags say what of a status is shown, and how.
type statusFlags struct {
	askFlags
	what            admin.Selection
	summary, alarms bool
	save            string // a file for what the member knows
}

func (f *statusFlags) register(cmd *cobra.Command) {
	f.askFlags.register(cmd)
	watchFlag(cmd, &f.every)
	selectionFlags(cmd, &f.what)
	flags := cmd.Flags()
	flags.StringVar(&f.what.Group, "group", "", "only this group, or one of its copies (GROUP/COPY)")
	flags.BoolVar(&f.summary, "summary", false, "show counts instead of units")
	flags.StringVar(&f.save, "save", "", "save the member's view of the cluster to this file, for \"gendac plan --saved\"")
	flags.BoolVar(&f.alarms, "alarms", false, "show only alarms, with severity and remedy")
}

// selection is what the member is asked for. It lists units only for people, and only if they are few.
func (f *statusFlags) selection() admin.Selection {
	what := f.what
	if !f.summary && !f.alarms && !f.form.data() {
		what.List = mostListed
	}
	return what
}

// An overview is what the member answers, with the latest move of each unit that is listed.
type overview struct {
	admin.Overview
	moved  map[string]*admin.UnitMove
	wishes []model.Wish
}

func (f *statusFlags) ask(ctx context.Context, c admin.Client) (o overview, err error) {
	if o.Overview, err = c.Overview(ctx, f.selection()); err != nil || f.form.data() {
		return o, err
	}
	o.wishes = knownWishes(ctx, c)
	if !o.Listed || o.Units == 0 {
		return o, nil
	}
	o.moved = map[string]*admin.UnitMove{}
	for u, err := range c.Units(ctx, f.what) {
		if err != nil {
			break // the status is worth more than this column
		}
		o.moved[u.Name] = u.Moved
	}
	return o, nil
}

// knownWishes returns the wishes, or none if the member does not tell them: a listing is worth more than what they add to it.
func knownWishes(ctx context.Context, c admin.Client) []model.Wish {
	all, err := c.Controls().Wishes(ctx)
	if err != nil {
		return nil
	}
	return all
}

// partOf is the part of a member in the election, and the wish that keeps it empty. Its state stays "up", for which scripts wait.
func (o overview) partOf(m admin.Member) string {
	if state := wishes.MemberState(m, o.wishes); state != m.State {
		return part(m, o.Status.Leader) + "," + state
	}
	return part(m, o.Status.Leader)
}

// phaseOf is the phase of a unit, and the wish that explains it.
func phaseOf(g admin.Group, known []model.Wish) string {
	if state := wishes.UnitState(g, known); state != g.Phase {
		return g.Phase + " (" + state + ")"
	}
	return orDash(g.Phase)
}

// statusJSON is a status as programs get it. It has the same fields however many units there are, and not the units themselves.
type statusJSON struct {
	admin.Status
	Members []memberJSON  `json:"members"`
	Units   int           `json:"units"`  // how many are selected
	Phases  []admin.Count `json:"phases"` // how many of them are in each
	Alarms  []admin.Alarm `json:"alarms"` // the most urgent one first

	Groups    *struct{} `json:"groups,omitempty"`    // hides those of the status
	Instances *struct{} `json:"instances,omitempty"` // likewise
}

func (f *statusFlags) print(w io.Writer, o overview) error {
	switch data := f.form.data(); {
	case data && f.alarms:
		return each[admin.Alarm](f.form, nil)(w, o.Alarms)
	case data:
		return f.form.print(w, statusJSON{Status: o.Status, Members: membersOf(o.Overview, nil), Units: o.Units, Phases: o.Phases, Alarms: o.Alarms})
	case f.alarms:
		if len(o.Alarms) == 0 {
			fmt.Fprintln(w, "no alarms")
		}
		return printAlarms(w, o.Alarms)
	case f.summary, !o.Listed:
		return printOverview(w, o)
	default:
		return printStatus(w, o)
	}
}

// printAlarms prints each alarm on one line, and below it since when it lasts and what to do.
func printAlarms(w io.Writer, alarms []admin.Alarm) error {
	for _, a := range alarms {
		text := strings.Join(strings.Fields(a.Text), " ")
		if a.Severity != "" {
			text = a.Severity + ": " + text
		}
		if !a.Since.IsZero() {
			text += "\n  since: " + clock(a.Since)
		}
		if a.Remedy != "" {
			text += "\n  to do: " + a.Remedy
		}
		if _, err := fmt.Fprintln(w, text); err != nil {
			return err
		}
	}
	return nil
}

// printOverview prints as many lines as there are members, and a few more.
func printOverview(w io.Writer, o overview) error {
	printHead(w, o.Status)
	phases := make([]string, len(o.Phases))
	for i, c := range o.Phases {
		phases[i] = fmt.Sprintf("%d %s", c.Units, c.Phase)
	}
	fmt.Fprintf(w, "%s: %s\n", plural.Of(o.Units, "unit"), orDash(strings.Join(phases, ", ")))
	if len(o.Alarms) > 0 {
		fmt.Fprintln(w)
	}
	if err := printAlarms(w, o.Alarms[:min(mostAlarms, len(o.Alarms))]); err != nil {
		return err
	}
	if len(o.Alarms) > mostAlarms {
		fmt.Fprintln(w, "and more: gendac status --alarms")
	}
	t := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, "\nMEMBER\tSTATE\tPART\tACTIVE\tSTANDBY")
	for i, l := range o.Members {
		m := o.Status.Members[i]
		fmt.Fprintf(t, "%s\t%s\t%s\t%d\t%d\n", l.Member, was(m.State, m.Last), o.partOf(m), l.Active, l.Standby)
	}
	if err := t.Flush(); err != nil || o.Units == 0 {
		return err
	}
	_, err := fmt.Fprintln(w, "\nTo see them: gendac units. To choose some: --group, --member, --state")
	return err
}
