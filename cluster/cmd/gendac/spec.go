package main

import (
	"context"
	"fmt"
	"io"
	"strconv"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/spec"
)

func specCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "spec",
		Short: "The versions of the specification: show, diff, history, rollback",
		Long:  `spec shows the present and former versions of the specification. The latest version and ten former ones are kept.`,
	}
	cmd.AddCommand(specShowCommand(), specDiffCommand(), specHistoryCommand(), specRollbackCommand())
	return cmd
}

// versionNumber reads the number of a version.
func versionNumber(cmd *cobra.Command, text string) (uint64, error) {
	n, err := strconv.ParseUint(text, 10, 64)
	if err != nil || n == 0 {
		return 0, usage("%s: %q: want the number of a version; \"gendac spec history\" lists them", words(cmd), text)
	}
	return n, nil
}

func specShowCommand() *cobra.Command {
	var f askFlags
	cmd := &cobra.Command{
		Use:   "show [VERSION]",
		Short: "Print the specification, with all defaults",
		Long:  `show prints the latest version, or a former one, in a form that "gendac apply" reads.`,
		Args:  named("VERSION", cobra.MaximumNArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			number := uint64(0)
			if len(args) > 0 {
				if number, err = versionNumber(cmd, args[0]); err != nil {
					return err
				}
			}
			return askMember(cmd, f, func(ctx context.Context, c admin.Client) (*spec.Spec, error) {
				_, s, err := c.Specifications().Version(ctx, number)
				return s, err
			}, func(out io.Writer, s *spec.Spec) error { return printExpanded(out, s, f.form) })
		},
	}
	f.register(cmd)
	return cmd
}

func specDiffCommand() *cobra.Command {
	var f askFlags
	cmd := &cobra.Command{
		Use:     "diff VERSION [VERSION]",
		Short:   "Show what differs between two versions",
		Long:    `diff shows what has changed since a version, or from one version to the next. To compare with a file, use "gendac apply --dry-run".`,
		Example: "  gendac spec diff 3\n  gendac spec diff 3 4",
		Args:    named("VERSION", cobra.RangeArgs(1, 2)),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			var numbers [2]uint64
			for i, text := range args {
				if numbers[i], err = versionNumber(cmd, text); err != nil {
					return err
				}
			}
			return askMember(cmd, f, func(ctx context.Context, c admin.Client) ([]spec.Change, error) {
				_, from, err := c.Specifications().Version(ctx, numbers[0])
				if err != nil {
					return nil, err
				}
				_, to, err := c.Specifications().Version(ctx, numbers[1])
				if err != nil {
					return nil, err
				}
				return spec.Compare(from, to), nil
			}, each(f.form, printChanges))
		},
	}
	f.register(cmd)
	return cmd
}

func printChanges(out io.Writer, changes []spec.Change) error {
	if len(changes) == 0 {
		fmt.Fprintln(out, "nothing differs")
	}
	for _, c := range changes {
		fmt.Fprintln(out, c)
	}
	return nil
}

func specHistoryCommand() *cobra.Command {
	var f askFlags
	cmd := &cobra.Command{
		Use:   "history",
		Short: "List the versions that are kept, and who stored them",
		Args:  noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return askMember(cmd, f, func(ctx context.Context, c admin.Client) ([]spec.Version, error) {
				return c.Specifications().Versions(ctx)
			}, each(f.form, printVersions))
		},
	}
	f.register(cmd)
	return cmd
}

func printVersions(out io.Writer, versions []spec.Version) error {
	t := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, "VERSION\tDIGEST\tSTORED\tBY\tWHY")
	for _, v := range versions {
		fmt.Fprintf(t, "%d\t%s\t%s\t%s\t%s\n", v.Number, v.Digest, clock(v.At), orDash(v.By), orDash(v.Why))
	}
	return t.Flush()
}

func specRollbackCommand() *cobra.Command {
	var f applyFlags
	cmd := &cobra.Command{
		Use:   "rollback VERSION",
		Short: "Apply a former version again",
		Long:  `rollback makes a former version the next one, as "gendac apply" does with a file.`,
		Args:  named("VERSION", cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			number, err := versionNumber(cmd, args[0])
			if err != nil {
				return err
			}
			if err := checkAdmin(cmd, f.addr); err != nil {
				return err
			}
			_, s, err := order(f.addr, f.reason).Specifications().Version(cmd.Context(), number)
			if err != nil {
				return failed(cmd, err)
			}
			if f.reason == "" {
				f.reason = fmt.Sprintf("back to version %d", number)
			}
			return f.run(cmd, s)
		},
	}
	f.register(cmd)
	return cmd
}
