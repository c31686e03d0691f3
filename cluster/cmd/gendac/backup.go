package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/plural"
	"github.com/gendac/gendac/cluster/internal/storage/archive"
)

func backupCommand() *cobra.Command {
	var f askFlags
	var local bool
	cmd := &cobra.Command{
		Use:   "backup FILE",
		Short: "Save the state of the cluster",
		Long: `backup saves all dictionaries, the specification with its versions, wishes, tokens, epochs and who is active. FILE must not
exist, and appears only when it is complete and verified. It holds the specification's secrets, so the command needs admin access.

The backup has every write that was acknowledged before. That needs a majority; --local does without.

If a group of a program gives no state, FILE is written without it, and the command fails with an error that names it.`,
		Example: "  gendac backup monday.backup\n  gendac backup rescue.backup --local",
		Args:    named("FILE", cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := checkAdmin(cmd, f.addr); err != nil {
				return err
			}
			var saved *archive.Archive
			var incomplete error
			progress := newProgressLine(cmd.ErrOrStderr())
			err := putWhole(args[0], func(part *os.File) (err error) {
				to := &archive.Meter{To: part, Wrote: func(n int64) error {
					progress.show("receiving", n, 0)
					return nil
				}}
				if err := order(f.addr, f.reason).Backup(cmd.Context(), to, local); errors.Is(err, admin.ErrIncompleteBackup) {
					incomplete = err
				} else if err != nil {
					return err
				}
				if saved, err = archive.Open(cmd.Context(), part.Name(), progress.show); err == nil {
					saved.Close()
				}
				return err
			})
			progress.erase()
			if errors.Is(err, admin.ErrNoLeader) {
				err = fmt.Errorf("%w; --local saves what this member has, which may be old", err)
			}
			if err != nil {
				return failed(cmd, err)
			}
			return failed(cmd, cmp.Or(printArchive(cmd, f.form, args[0], saved), incomplete, checkComplete(saved)))
		},
	}
	adminFlag(cmd, &f.addr)
	auditReasonFlag(cmd, &f.reason)
	formFlags(cmd, &f.form)
	cmd.Flags().BoolVar(&local, "local", false, "save the member's own copy, which may be stale; needs no majority")
	return cmd
}

func printArchive(cmd *cobra.Command, as form, name string, a *archive.Archive) error {
	if as.data() {
		return as.print(cmd.OutOrStdout(), a)
	}
	text := fmt.Sprintf("%s: cluster %s, from %s at %s\n", name, a.Cluster, a.Member, a.Taken.Format(time.RFC3339))
	for _, d := range a.Dicts {
		text += fmt.Sprintf("dictionary %s: %s, term %d, revision %d\n", d.Name, plural.Of(d.Keys, "key"), d.Term, d.Rev)
	}
	for _, g := range a.Groups {
		text += fmt.Sprintf("group %s: %s, term %d\n", g.Name, plural.Of(int(g.Bytes), "byte"), g.Term)
	}
	_, err := fmt.Fprint(cmd.OutOrStdout(), text)
	return err
}

func checkComplete(a *archive.Archive) error {
	if len(a.LeftOut) == 0 {
		return nil
	}
	return fmt.Errorf("%w: it lacks the groups %q, which a restore would begin empty", admin.ErrIncompleteBackup, a.LeftOut)
}

func warnLeftOut(cmd *cobra.Command, groups []string) {
	for _, name := range groups {
		fmt.Fprintf(cmd.ErrOrStderr(), "warning: group %q is left out, and begins empty: it was not open, had no state, or has no snapshot that works\n", name)
	}
}
