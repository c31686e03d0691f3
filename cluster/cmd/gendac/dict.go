package main

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/gdict"
)

// maxValue is how much of stdin is read for a value; what a member takes is its own limit.
const maxValue = 16 << 20

// dictFlags are what all commands of the dictionary have in common.
type dictFlags struct {
	askFlags
	name string
	read string
}

func (f *dictFlags) register(cmd *cobra.Command) {
	f.askFlags.register(cmd)
	cmd.Flags().StringVar(&f.name, "dict", "", "name of a dictionary that a program has opened (default: the cluster's own)")
}

func dictCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "dict",
		Short: "Read and change the shared dictionary",
		Long: `dict reads and changes the dictionary that all members of the cluster share, through the admin API of one of them. With
--dict NAME it is one that programs have opened under that name on the member that is asked; "gendac group" lists them.

Keys and values are bytes. The output quotes those that are not one line of text; --json prints one JSON object per line, in
which bytes that are not UTF-8 are in base64.

Exit status: 0 done, 1 anything else, 2 usage, 3 no such key, 4 the key has changed, 5 not known whether it was done, 6 no
leader, or the member asked is not in its group yet. After 5, check before you repeat. You can always repeat
"cas": if it was done the first time, it exits with 4.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(dictGet(), dictPut(), dictDel(), dictCas(), dictList(), dictWatch(), dictExport(), dictImport())
	return cmd
}

// readFlag adds the read level.
func (f *dictFlags) readFlag(cmd *cobra.Command, unlessTold gdict.Level) {
	cmd.Flags().StringVar(&f.read, "read", unlessTold.String(),
		"how fresh: local, linearizable, bounded=2s (no older), rev=17 (wait for it)")
}

// open checks the flags and returns the dictionary and the read level.
func (f *dictFlags) open(cmd *cobra.Command) (d admin.Dict, level gdict.Level, err error) {
	if f.read != "" {
		if level, err = gdict.ParseLevel(f.read); err != nil {
			return d, level, usage("dict %s: --read %q: want local, linearizable, bounded=DURATION or rev=REVISION", cmd.Name(), f.read)
		}
	}
	if err := f.check(cmd); err != nil {
		return d, level, err
	}
	return order(f.addr, f.reason).Dict().Named(f.name).BeginWithin(f.timeout), level, nil
}

func dictGet() *cobra.Command {
	var f dictFlags
	cmd := &cobra.Command{
		Use:   "get KEY",
		Short: "Print the value of a key",
		Long: `get prints exactly the bytes of a key's value, and on a terminal a line end after them. With --json it prints key, value and
revision.`,
		Example: "  gendac dict get orders/pair\n  gendac dict get orders/pair --read linearizable --json",
		Args:    named("KEY", cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			d, level, err := f.open(cmd)
			if err != nil {
				return err
			}
			ctx, cancel := f.bounded(cmd)
			defer cancel()
			e, err := d.Get(ctx, args[0], level)
			if err != nil {
				return failed(cmd, err)
			}
			if f.form.data() {
				return f.form.print(cmd.OutOrStdout(), entryJSON(e))
			}
			return printValue(cmd.OutOrStdout(), e.Value)
		},
	}
	f.register(cmd)
	f.readFlag(cmd, gdict.Local)
	return cmd
}

func dictPut() *cobra.Command {
	var f dictFlags
	cmd := &cobra.Command{
		Use:   "put KEY [VALUE]",
		Short: "Set a key",
		Long: `put sets a key to a value and prints the revision of the change. Without VALUE it reads the value from stdin, byte for
byte to its end. Put -- before a value that begins with -.`,
		Example: "  gendac dict put orders/pair open\n  gendac dict put certs/a1 < a1.pem\n  gendac dict put stock -- -5",
		Args:    named("KEY", cobra.RangeArgs(1, 2)),
		RunE: func(cmd *cobra.Command, args []string) error {
			return f.write(cmd, args, func(ctx context.Context, d admin.Dict, value []byte) (uint64, error) {
				return d.Store(ctx, args[0], value)
			})
		},
	}
	f.register(cmd)
	auditReasonFlag(cmd, &f.reason)
	return cmd
}

func dictCas() *cobra.Command {
	var f dictFlags
	var rev uint64
	cmd := &cobra.Command{
		Use:   "cas KEY [VALUE] --rev N",
		Short: "Set a key if it has not changed",
		Long: `cas (compare and set) sets a key to a value if its revision is still N, and prints the revision of the change; 0 means
that the key must not exist. Otherwise nothing is changed and the exit status is 4. Without VALUE it reads stdin.`,
		Example: "  gendac dict cas lock a1 --rev 0\n  gendac dict cas orders/pair closed --rev 17",
		Args:    named("KEY", cobra.RangeArgs(1, 2)),
		RunE: func(cmd *cobra.Command, args []string) error {
			return f.write(cmd, args, func(ctx context.Context, d admin.Dict, value []byte) (uint64, error) {
				return d.CompareAndStore(ctx, args[0], rev, value)
			})
		},
	}
	f.register(cmd)
	auditReasonFlag(cmd, &f.reason)
	cmd.Flags().Uint64Var(&rev, "rev", 0, "the revision that the key must have; 0: it must not exist (required)")
	if err := cmd.MarkFlagRequired("rev"); err != nil {
		panic(err) // the flag is defined one line above
	}
	return cmd
}

// write takes the value from the arguments or from stdin, has it written and prints the revision.
func (f *dictFlags) write(cmd *cobra.Command, args []string, write func(context.Context, admin.Dict, []byte) (uint64, error)) error {
	var value []byte
	if len(args) > 1 {
		value = []byte(args[1])
	} else {
		var err error
		if value, err = io.ReadAll(io.LimitReader(cmd.InOrStdin(), maxValue+1)); err != nil {
			return fmt.Errorf("dict %s: stdin: %w", cmd.Name(), err)
		}
		if len(value) > maxValue {
			return fmt.Errorf("dict %s: stdin: more than %d bytes", cmd.Name(), maxValue)
		}
	}
	d, _, err := f.open(cmd)
	if err != nil {
		return err
	}
	ctx, cancel := f.bounded(cmd)
	defer cancel()
	rev, err := write(ctx, d, value)
	if err != nil {
		return failed(cmd, err)
	}
	return f.printDone(cmd, doneJSON{Rev: rev}, fmt.Sprint(rev))
}

func (f *dictFlags) printDone(cmd *cobra.Command, done doneJSON, text string) error {
	if f.form.data() {
		return f.form.print(cmd.OutOrStdout(), done)
	}
	_, err := fmt.Fprintln(cmd.OutOrStdout(), text)
	return err
}

func dictDel() *cobra.Command {
	var f dictFlags
	var rev uint64
	var prefix string
	cmd := &cobra.Command{
		Use:   "del KEY [--rev N] | del --prefix PREFIX",
		Short: "Erase a key, or all keys that begin with a prefix",
		Long: `del erases a key and prints the revision of the erasing; a missing key is no error. With --rev it erases the key
only if its revision is still N; otherwise nothing is changed and the exit status is 4. With --prefix all keys that begin
with it are erased at once, and their number is printed.`,
		Example: "  gendac dict del orders/pair\n  gendac dict del orders/pair --rev 17\n  gendac dict del --prefix orders/",
		Args:    named("KEY", cobra.MaximumNArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			byPrefix, compares := cmd.Flags().Changed("prefix"), cmd.Flags().Changed("rev")
			if byPrefix == (len(args) == 1) || byPrefix && compares || byPrefix && prefix == "" {
				return usage("dict del: want either KEY, with --rev or without, or --prefix PREFIX")
			}
			d, _, err := f.open(cmd)
			if err != nil {
				return err
			}
			ctx, cancel := f.bounded(cmd)
			defer cancel()
			if byPrefix {
				n, err := d.ErasePrefix(ctx, prefix)
				if err != nil {
					return failed(cmd, err)
				}
				return f.printDone(cmd, doneJSON{Erased: &n}, fmt.Sprint(n))
			}
			var at uint64
			if compares {
				at, err = d.CompareAndErase(ctx, args[0], rev)
			} else {
				at, err = d.Erase(ctx, args[0])
			}
			if err != nil {
				return failed(cmd, err)
			}
			return f.printDone(cmd, doneJSON{Rev: at}, fmt.Sprint(at))
		},
	}
	f.register(cmd)
	auditReasonFlag(cmd, &f.reason)
	cmd.Flags().Uint64Var(&rev, "rev", 0, "erase only if the key has this revision")
	cmd.Flags().StringVar(&prefix, "prefix", "", "erase all keys that begin with this")
	return cmd
}
