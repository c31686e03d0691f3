package main

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"net"
	"slices"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/internal/nodecmd"
	"github.com/gendac/gendac/cluster/internal/plural"
	"github.com/gendac/gendac/cluster/spec"
)

func checkCommand() *cobra.Command {
	var file string
	var f form
	var expand bool
	cmd := &cobra.Command{
		Use:   "check -f FILE",
		Short: "Check a specification",
		Long: `check reads a specification and reports the first mistake in it, with field, value and line. It warns of
what is allowed but probably a mistake; warnings do not change the exit status.

With --expand it prints the specification instead, with all defaults filled in, and with pair, singleton, pool and
each_member written out in the general form.`,
		Example: "  gendac check -f cluster.yaml\n" +
			"  gendac check -f cluster.yaml --expand",
		Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			warnings := []string{}
			warn := func(warning string) { warnings = append(warnings, warning) }
			if expand {
				warn = warnOnStderr(cmd)
			}
			s, err := nodecmd.Load(file, warn)
			if err != nil {
				return err
			}
			if err := cmp.Or(checkDialable(s), s.CheckNew(nil)); err != nil {
				return usage("%s: %w", file, err)
			}
			out := cmd.OutOrStdout()
			if expand {
				return printExpanded(out, s, f)
			}
			warnings = append(warnings, s.Lint()...)
			if f.data() {
				return f.print(out, checkedJSON{file, s.Cluster, len(s.Members), len(s.Groups), len(s.Applications), warnings})
			}
			for _, warning := range warnings {
				fmt.Fprintf(out, "warning: %s\n", warning)
			}
			fmt.Fprintf(out, "%s: cluster %s is valid: %s, %s, %s\n", file, s.Cluster,
				membersSummary(s), plural.Of(len(s.Groups), "group"), plural.Of(len(s.Applications), "application"))
			return nil
		},
	}
	specFlag(cmd, &file)
	formFlags(cmd, &f)
	cmd.Flags().BoolVar(&expand, "expand", false, "print the specification with all defaults, and its groups in the general form")
	return cmd
}

// membersSummary counts the named members and the open types.
// checkDialable refuses a member at an address that stands for all interfaces. Parse allows it, because --advertise can make up for it.
func checkDialable(s *spec.Spec) error {
	for _, name := range slices.Sorted(maps.Keys(s.Members)) {
		addr := s.Members[name].Addr
		if host, _, _ := net.SplitHostPort(addr); net.ParseIP(host).IsUnspecified() {
			return &spec.Error{Field: "members." + name + ".addr", Value: addr, Problem: "the others cannot dial it: write the member's address here, and give this one to --bind"}
		}
	}
	return nil
}

func membersSummary(s *spec.Spec) string {
	named, open := plural.Of(len(s.Members), "member"), len(s.OpenTypes())
	switch {
	case open == 0:
		return named
	case len(s.Members) == 0:
		return plural.Of(open, "open member type")
	default:
		return named + ", " + plural.Of(open, "open member type")
	}
}

// printExpanded prints a specification that can be read again.
func printExpanded(out io.Writer, s *spec.Spec, f form) error {
	if f == asJSON {
		return printJSON(out, s)
	}
	text, err := s.YAML()
	if err != nil {
		return err
	}
	_, err = verbatim(out).Write(text)
	return err
}

// checkedJSON is a specification that is right.
type checkedJSON struct {
	File         string   `json:"file"`
	Cluster      string   `json:"cluster"`
	Members      int      `json:"members"`
	Groups       int      `json:"groups"`
	Applications int      `json:"applications"`
	Warnings     []string `json:"warnings"`
}

func specFlag(cmd *cobra.Command, file *string) {
	cmd.Flags().StringVarP(file, "file", "f", "", "the specification, YAML (required)")
	if err := cmd.MarkFlagRequired("file"); err != nil {
		panic(err) // the flag is defined one line above
	}
}

func warnOnStderr(cmd *cobra.Command) func(string) {
	return func(warning string) { cmd.PrintErrln("warning:", warning) }
}
