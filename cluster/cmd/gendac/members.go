package main

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

func membersCommand() *cobra.Command {
	var f askFlags
	cmd := &cobra.Command{
		Use:   "members",
		Short: "List members with their state, load and wishes",
		Long: `members lists each member as one running member sees it: its state and since when, whether it leads or votes, its numbers of
actives and standbys, its version, wishes such as a block, and its type and labels if any member has some.
With -o wide it adds the address, the link from the member that you ask, the log position, and the version of the specification.

If the member that is asked knows no leader, members prints what it knows, and exits with 6.`,
		Example: "  gendac members\n  gendac members -w\n  gendac members -o wide --admin 127.0.0.1:7401",
		Args:    noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return askMember(cmd, f, askMembers, func(w io.Writer, m members) error {
				show := func(w io.Writer, all []memberJSON) error { return printMembers(w, f.form, m.status.Member, all) }
				if err := each(f.form, show)(w, m.all); err != nil {
					return err
				}
				return led(cmd, m.status)
			})
		},
	}
	f.register(cmd)
	watchFlag(cmd, &f.every)
	return cmd
}

// members are all of them, in a status without units.
type members struct {
	status admin.Status
	all    []memberJSON
}

// memberJSON is a member as programs get it.
type memberJSON struct {
	admin.Member
	Leads   bool         `json:"leads,omitempty"`
	Active  int          `json:"active"` // for how many units
	Standby int          `json:"standby"`
	Wishes  []model.Wish `json:"wishes,omitempty"` // about it that hold
}

func askMembers(ctx context.Context, c admin.Client) (members, error) {
	o, err := c.Overview(ctx, admin.Selection{})
	if err != nil {
		return members{}, err
	}
	all, err := c.Controls().Wishes(ctx)
	return members{o.Status, membersOf(o, all)}, err
}

func membersOf(o admin.Overview, known []model.Wish) []memberJSON {
	all := make([]memberJSON, len(o.Status.Members))
	for i, m := range o.Status.Members {
		all[i] = memberJSON{Member: m, Leads: m.Name == o.Status.Leader, Active: o.Members[i].Active, Standby: o.Members[i].Standby}
		for _, w := range known {
			if w.Member == m.Name && w.Holds() {
				all[i].Wishes = append(all[i].Wishes, w)
			}
		}
	}
	return all
}

func printMembers(out io.Writer, f form, asked string, all []memberJSON) error {
	t := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	described := slices.ContainsFunc(all, func(m memberJSON) bool { return m.Type != "" || m.Labels != "" })
	header := []string{"MEMBER", "STATE", "SINCE", "PART", "ACTIVE", "STANDBY", "VERSION", "WISHES"}
	if described {
		header = append(header, "TYPE", "LABELS")
	}
	columns(t, f, header, "ADDRESS", "LINK", "LOG", "SPEC", "INCARNATION")
	for _, m := range all {
		leader, link := "", "down"
		if m.Leads {
			leader = m.Name
		}
		if m.Linked {
			link = "up"
		} else if m.Name == asked {
			link = "-"
		}
		var asked []string
		for _, w := range m.Wishes {
			asked = append(asked, fmt.Sprintf("%s (%d)", w.What.Command(), w.ID))
		}
		cells := []string{
			m.Name, was(m.State, m.Last), clock(m.Since), part(m.Member, leader), fmt.Sprint(m.Active), fmt.Sprint(m.Standby), orDash(m.Program),
			orDash(strings.Join(asked, ", ")),
		}
		if described {
			cells = append(cells, shownOrDash(m.Type), shownOrDash(m.Labels))
		}
		columns(t, f, cells, orDash(m.Addr), link, progress(m.Member), orDash(m.Spec), incarnation(m.Incarnation))
	}
	return t.Flush()
}

// columns writes a line of a table, with more columns in a wide one.
func columns(t io.Writer, f form, cells []string, wide ...string) {
	if f == asWide {
		cells = append(cells, wide...)
	}
	fmt.Fprintln(t, strings.Join(cells, "\t"))
}
