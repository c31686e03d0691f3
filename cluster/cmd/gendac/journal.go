package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"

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
		Long: `journal prints the latest 32 steps of each instance on the member: the event, and the phases before and after it. With
--json it prints a file for "gendac replay". Attach that to a bug report.`,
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
			for line, err := range order(addr, "").Journal(cmd.Context(), unit) {
				if err == nil {
					err = printEntry(cmd.OutOrStdout(), line, f)
				}
				if err != nil {
					return failed(cmd, err)
				}
			}
			return nil
		},
	}
	adminFlag(cmd, &addr)
	formFlags(cmd, &f)
	return cmd
}

func printEntry(out io.Writer, line []byte, f form) error {
	if f.data() {
		return f.item(out, json.RawMessage(line))
	}
	var e appctrl.Entry
	if err := json.Unmarshal(line, &e); err != nil {
		return fmt.Errorf("%w: %w", admin.ErrBadReply, err)
	}
	_, err := fmt.Fprintln(out, e)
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
