package main

import (
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/actors/plumbing/tail"
	"github.com/gendac/gendac/cluster/internal/plural"
)

func logCommand() *cobra.Command {
	var addr string
	var latest int
	var follow bool
	var f form
	cmd := &cobra.Command{
		Use:   "log [MEMBER]",
		Short: "Show the recent log of a member",
		Long: `log prints the latest lines of the log of the member that you ask, or of MEMBER. Each member keeps 512 KiB in memory,
wherever its stderr goes. It needs operator access.`,
		Example: "  gendac log\n  gendac log b1 --follow --latest 20",
		Args:    named("MEMBER", cobra.MaximumNArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := checkAdmin(cmd, addr); err != nil {
				return err
			}
			if latest < 0 {
				return usage("log: --latest %d: want 0, for all, or more", latest)
			}
			c := order(addr, "")
			if len(args) > 0 {
				c.Member = args[0]
			}
			var last uint64
			for line, err := range c.Log(cmd.Context(), latest, follow) {
				if err == nil {
					err = printLogged(cmd.OutOrStdout(), f, last, line)
				}
				if err != nil {
					return failed(cmd, err)
				}
				last = line.N
			}
			return nil
		},
	}
	adminFlag(cmd, &addr)
	cmd.Flags().BoolVarP(&follow, "follow", "f", false, "keep printing new lines")
	cmd.Flags().IntVarP(&latest, "latest", "n", 0, "number of lines to print (default: all)")
	formFlags(cmd, &f)
	return cmd
}

// loggedJSON is a line of a log for programs.
type loggedJSON struct {
	Number uint64    `json:"number"` // where one is missing, it was not kept
	At     time.Time `json:"at"`
	Text   string    `json:"text"`
}

// printLogged prints a line, and before it what is missing since the last one.
func printLogged(out io.Writer, f form, last uint64, line tail.Line) error {
	if f.data() {
		return f.item(out, loggedJSON{line.N, line.At, line.Text})
	}
	switch {
	case last > 0 && line.N > last+1:
		fmt.Fprintf(out, "%s missing\n", plural.Of(int(line.N-last-1), "line"))
	case line.N <= last:
		fmt.Fprintln(out, "the member has been started again")
	}
	_, err := fmt.Fprintln(out, logged(line))
	return err
}

func logged(line tail.Line) string {
	return line.At.Local().Format("2006-01-02 15:04:05.000") + "  " + line.Text
}
