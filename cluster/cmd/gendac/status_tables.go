package main

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/wishes"
)

// mostAcross is for how many members instances are shown as a matrix, which has a column for each.
const mostAcross = 8

// printStatus writes a status as tables whose columns are separated by at least two spaces.
func printStatus(w io.Writer, o overview) error {
	s := o.Status
	printHead(w, s)
	for _, alarm := range s.Alarms {
		label := "alarm"
		if strings.HasPrefix(alarm, "bootstrap: ") { // every healthy cluster begins with this notice
			label = admin.Notice
		}
		fmt.Fprintf(w, "%s: %s\n", label, alarm)
	}
	t := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, "\nMEMBER\tADDRESS\tSTATE\tPART\tLOG\tINCARNATION")
	for _, m := range s.Members {
		fmt.Fprintf(t, "%s\t%s\t%s\t%s\t%s\t%s\n", m.Name, orDash(m.Addr), was(m.State, m.Last), o.partOf(m), progress(m), incarnation(m.Incarnation))
	}
	fmt.Fprintln(t, "\nGROUP\tACTIVE\tSTANDBY\tEPOCH\tSTART\tPHASE\tSINCE\tLAST OUTAGE")
	for _, g := range s.Groups {
		fmt.Fprintf(t, "%s\t%s\t%s\t%d\t%s\t%s\t%s\t%s\n", g.Name, was(orDash(g.Active), g.Lost), orDash(strings.Join(g.Standby, ",")), g.Epoch,
			orDash(wishes.Spelled(g.Start)), phaseOf(g, o.wishes), clock(g.ActiveSince), lastOutage(o.moved[g.Name]))
	}
	if err := t.Flush(); err != nil || len(s.Instances) == 0 {
		return err
	}
	if len(s.Members) > mostAcross {
		return printInstances(w, s.Instances)
	}
	return printMatrix(w, s)
}

// printInstances prints a line for each instance.
func printInstances(w io.Writer, instances []admin.Instance) error {
	t := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, "\nINSTANCE\tMEMBER\tROLE\tPHASE\tEPOCH\tSTART\tERROR")
	for _, i := range instances {
		fmt.Fprintf(t, "%s\t%s\t%s\t%s\t%d\t%s\t%s\n",
			i.Name, i.Member, orDash(i.Role)+probed(i), was(i.Phase, i.Last), i.Epoch, orDash(wishes.Spelled(i.Start)), orDash(i.Err))
	}
	return t.Flush()
}

// printMatrix prints what each member has of each application, and below it what has failed there.
func printMatrix(w io.Writer, s admin.Status) error {
	t := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	names := []string{}
	at := map[[2]string]admin.Instance{}
	for _, i := range s.Instances {
		if !slices.Contains(names, i.Name) {
			names = append(names, i.Name)
		}
		at[[2]string{i.Name, i.Member}] = i
	}
	cells := []string{"\nINSTANCE"}
	for _, m := range s.Members {
		cells = append(cells, m.Name)
	}
	fmt.Fprintln(t, strings.Join(cells, "\t"))
	for _, name := range names {
		cells = append(cells[:0], name)
		for _, m := range s.Members {
			cells = append(cells, cell(at[[2]string{name, m.Name}])+probed(at[[2]string{name, m.Name}]))
		}
		fmt.Fprintln(t, strings.Join(cells, "\t"))
	}
	if err := t.Flush(); err != nil {
		return err
	}
	for _, i := range s.Instances {
		text := strings.Join(slices.DeleteFunc([]string{i.Err, i.Objection, i.Note}, func(s string) bool { return s == "" }), "; ")
		if text == "" {
			continue
		}
		if _, err := fmt.Fprintf(w, "%s on %s: %s\n", i.Name, i.Member, orDash(text)); err != nil {
			return err
		}
	}
	return nil
}

// probed is what a probe adds to the role of an instance: the role that it has found, if that is another, the position, and how it replicates.
func probed(i admin.Instance) (text string) {
	if i.Found != "" && (i.Phase != "running" || i.Found != i.Role) {
		text = " (" + orDash(i.Found) + ")"
	}
	if i.Position != "" {
		text += " at " + orDash(i.Position)
	}
	if i.Replayed != "" {
		text += ", replayed to " + orDash(i.Replayed)
	}
	if i.Found != "" && i.Lag > 0 {
		text += fmt.Sprintf(", %v behind", time.Duration(i.Lag)*time.Millisecond)
	}
	if i.Sync == "-" {
		text += ", in sync with nobody"
	} else if i.Sync != "" {
		text += ", in sync with " + orDash(i.Sync)
	}
	return text
}

// cell is the role of an instance, and its phase if it does not run.
func cell(i admin.Instance) string {
	switch i.Phase {
	case "":
		return "-"
	case "running":
		return orDash(i.Role)
	case "idle":
		return i.Phase
	default:
		return strings.TrimSpace(i.Role + " " + was(i.Phase, i.Last))
	}
}
