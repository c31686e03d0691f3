package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/plural"
	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/backup"
)

func dictExport() *cobra.Command {
	var f dictFlags
	var prefix string
	cmd := &cobra.Command{
		Use:   "export FILE",
		Short: "Write a backup",
		Long: `export writes the dictionary as of one revision into a file, which must not exist yet, and checks it. It leaves
out the cluster's own keys, which are useless elsewhere.

The backup has every write that was acknowledged before. That needs a leader with a majority. In an emergency, "--read local"
writes the copy of the member that you ask, which may be old.`,
		Example: "  gendac dict export monday.gdict\n  gendac dict export orders.gdict --prefix orders/",
		Args:    named("FILE", cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			d, level, err := f.open(cmd)
			if err != nil {
				return err
			}
			b, err := exportTo(cmd.Context(), d, args[0], prefix, level)
			if err != nil {
				return failed(cmd, err)
			}
			if level == gdict.Local {
				fmt.Fprintf(cmd.ErrOrStderr(), "gendac: %s: --read local: what this member has may be old\n", words(cmd))
			}
			return f.printBackup(cmd, args[0], b)
		},
	}
	f.register(cmd)
	f.readFlag(cmd, gdict.Linearizable)
	cmd.Flags().StringVar(&prefix, "prefix", "", "only keys that begin with this")
	return cmd
}

// exportTo writes and checks a backup.
func exportTo(ctx context.Context, d admin.Dict, name, prefix string, level gdict.Level) (b backup.Info, err error) {
	err = putWhole(name, func(part *os.File) error {
		if err := d.Export(ctx, prefix, level, part); err != nil {
			return err
		}
		if _, err := part.Seek(0, io.SeekStart); err != nil {
			return err
		}
		b, err = backup.Check(part)
		return err
	})
	return b, err
}

// withoutPath drops the name of the file beside the backup, of which nobody has heard.
func withoutPath(err error) error {
	var at *fs.PathError
	if errors.As(err, &at) {
		return at.Err
	}
	return err
}

func (f *dictFlags) printBackup(cmd *cobra.Command, name string, b backup.Info) error {
	if f.form.data() {
		return f.form.print(cmd.OutOrStdout(), map[string]any{"file": name, "rev": b.Rev, "entries": b.Entries, "bytes": b.Bytes})
	}
	_, err := fmt.Fprintf(cmd.OutOrStdout(), "%s: %s as of revision %d\n", name, entries(b.Entries), b.Rev)
	return err
}

func dictImport() *cobra.Command {
	var f dictFlags
	var prefix, under, after string
	var check bool
	cmd := &cobra.Command{
		Use:   "import FILE",
		Short: "Store the entries of a backup",
		Long: `import stores the entries of a backup. It overwrites keys that exist and does not touch others. It refuses a damaged file
before it stores anything. It stores in batches: if it fails in the middle, it prints the --after with which to go on.`,
		Example: "  gendac dict import monday.gdict --check\n  gendac dict import monday.gdict --prefix orders/ --under old/",
		Args:    named("FILE", cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			d, _, err := f.open(cmd)
			if err != nil {
				return err
			}
			file, err := os.Open(args[0])
			if err != nil {
				return usage("dict import: %w", err)
			}
			defer func() { _ = file.Close() }() // it was only read
			if check {
				b, err := backup.Check(file)
				if err != nil {
					return failed(cmd, err)
				}
				return f.printBackup(cmd, args[0], b)
			}
			done, err := backup.Import(cmd.Context(), d, file, backup.Options{
				Keep: func(e gdict.Entry) bool { return strings.HasPrefix(e.Key, prefix) }, Under: under, After: after,
			})
			if err != nil && done.Stored > 0 {
				err = fmt.Errorf("%w; stored are %s: go on with --after %q", err, entries(done.Stored), done.Last)
			}
			if err != nil {
				return failed(cmd, err)
			}
			return f.printImported(cmd, done)
		},
	}
	f.register(cmd)
	auditReasonFlag(cmd, &f.reason)
	cmd.Flags().StringVar(&prefix, "prefix", "", "only keys of the backup that begin with this")
	cmd.Flags().StringVar(&under, "under", "", "put this in front of every key")
	cmd.Flags().StringVar(&after, "after", "", "only keys of the backup after this one")
	cmd.Flags().BoolVar(&check, "check", false, "only check the file and say what is in it")
	return cmd
}

func (f *dictFlags) printImported(cmd *cobra.Command, done backup.Imported) error {
	if f.form.data() {
		return f.form.print(cmd.OutOrStdout(), map[string]any{"stored": done.Stored, "skipped": done.Skipped, "rev": done.Rev})
	}
	_, err := fmt.Fprintf(cmd.OutOrStdout(), "%s stored, %d left out\n", entries(done.Stored), done.Skipped)
	return err
}

func entries(n int) string { return plural.Either(n, "entry", "entries") }
