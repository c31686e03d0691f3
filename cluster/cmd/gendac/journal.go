package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/plural"
	"github.com/gendac/gendac/cluster/model"
)

func journalCommand() *cobra.Command {
	var addr string
	var f form
	cmd := &cobra.Command{
		Use:   "journal [UNIT]",
		Short: "Show the recent state transitions of a member's instances",
		Long: `journal prints the latest 32 steps of each instance on the member: the event, and the phases before and after it. For a
UNIT it also asks the other members that run it, and names them. With --json it prints a file for "gendac replay".
Attach that to a bug report.`,
		Example: "  gendac journal billing/3\n  gendac journal --json > journal.json",
		Args:    named("UNIT", cobra.MaximumNArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			var unit model.Unit
			if len(args) > 0 {
				if err := unit.UnmarshalText([]byte(args[0])); err != nil {
					return usage("journal: %q: want GROUP or GROUP/COPY", args[0])
				}
			}
			if err := checkAdmin(cmd, addr); err != nil {
				return err
			}
			if err := printJournals(cmd, order(addr, ""), unit, f); err != nil {
				return failed(cmd, err)
			}
			return nil
		},
	}
	adminFlag(cmd, &addr)
	formFlags(cmd, &f)
	return cmd
}

// printJournals prints the journal of the member that is asked, and for a unit also those of the other members that run it. A member
// that does not answer is an error, after the journals of the others.
func printJournals(cmd *cobra.Command, c admin.Client, unit model.Unit, f form) error {
	ctx, out := cmd.Context(), cmd.OutOrStdout()
	printed, err := printJournal(ctx, out, c, unit, f)
	if err != nil || unit == (model.Unit{}) {
		return err
	}
	others, err := otherHolders(ctx, c, unit)
	if err == nil && printed == 0 && len(others) == 0 {
		fmt.Fprintf(cmd.ErrOrStderr(), "no member runs %v: ask \"gendac why %[1]v\"\n", unit)
	}
	for _, member := range others {
		c.Member = member
		if _, failure := printJournal(ctx, out, c, unit, f); failure != nil {
			err = errors.Join(err, fmt.Errorf("member %s: %w", member, failure))
		}
	}
	return err
}

// otherHolders returns the members that have an instance of a group or unit, without the member that is asked.
func otherHolders(ctx context.Context, c admin.Client, unit model.Unit) ([]string, error) {
	selection := admin.Selection{Group: unit.String()}
	asked, err := c.Overview(ctx, selection)
	if err != nil {
		return nil, err
	}
	members := map[string]bool{}
	for u, err := range c.Units(ctx, selection) {
		if err != nil {
			return nil, err
		}
		for _, i := range u.Instances {
			members[i.Member] = true
		}
	}
	delete(members, asked.Status.Member)
	return slices.Sorted(maps.Keys(members)), nil
}

func printJournal(ctx context.Context, out io.Writer, c admin.Client, unit model.Unit, f form) (printed int, err error) {
	for line, err := range c.Journal(ctx, unit) {
		if err == nil {
			err = printEntry(out, line, c.Member, f)
		}
		if err != nil {
			return printed, err
		}
		printed++
	}
	return printed, nil
}

// printEntry prints one step. Member is empty for a step of the member that is asked.
func printEntry(out io.Writer, line []byte, member string, f form) error {
	if f.data() && member == "" {
		return f.item(out, json.RawMessage(line))
	}
	e := struct {
		Member string `json:"member"`
		appctrl.Entry
	}{Member: member}
	err := json.Unmarshal(line, &e.Entry)
	switch {
	case err != nil:
		err = fmt.Errorf("%w: %w", admin.ErrBadReply, err)
	case f.data():
		err = f.item(out, e)
	case member == "":
		_, err = fmt.Fprintln(out, e.Entry)
	default:
		_, err = fmt.Fprintf(out, "%v (on %s)\n", e.Entry, member)
	}
	return err
}

func replayCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "replay FILE",
		Short: "Check that this version repeats the steps of a journal",
		Long: `replay reads the output of "gendac journal --json", and checks that this version of gendac takes the same steps. If not, it
names the first step that differs. FILE may be - for the standard input.`,
		Args: named("FILE", cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			in := cmd.InOrStdin()
			if args[0] != "-" {
				file, err := os.Open(args[0])
				if err != nil {
					return usage("replay: %w", err)
				}
				defer file.Close()
				in = file
			}
			entries, err := readEntries(in)
			if err != nil {
				return usage("replay: %s: %w", args[0], err)
			}
			if err := appctrl.Replay(entries); err != nil {
				return failed(cmd, err)
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "%s: the same outcome\n", plural.Of(len(entries), "step"))
			return err
		},
	}
}

func readEntries(in io.Reader) (entries []appctrl.Entry, err error) {
	for d := json.NewDecoder(bufio.NewReader(in)); ; {
		var e appctrl.Entry
		switch err := d.Decode(&e); {
		case errors.Is(err, io.EOF) && len(entries) == 0:
			return nil, errors.New(`has no step: write one with "gendac journal --json" on a member that runs the unit`)
		case errors.Is(err, io.EOF):
			return entries, nil
		case err != nil:
			return nil, fmt.Errorf("entry %d: %w", len(entries)+1, err)
		}
		entries = append(entries, e)
	}
}
