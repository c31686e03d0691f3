package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/internal/nodecmd"
	"github.com/gendac/gendac/cluster/internal/plural"
	"github.com/gendac/gendac/cluster/internal/storage/archive"
	"github.com/gendac/gendac/cluster/internal/storage/disk"
	"github.com/gendac/gendac/cluster/node"
)

// serviceSettings exists where the package is installed. The service's state is not in the default directory of a shell.
const serviceSettings = "/etc/default/gendac"

type restoreFlags struct {
	node.RestoreConfig
	file  string
	check bool
	form  form
}

func restoreCommand() *cobra.Command {
	var f restoreFlags
	cmd := &cobra.Command{
		Use:   "restore (FILE | DIR)",
		Short: "Restore a cluster from a backup or a data directory",
		Long: `restore fills the data directory of one member. The source is a file of "gendac backup", or a stopped member's data directory:
that of a survivor, or a cold copy. What the member's directory held before is kept in a folder there.

Stop all members, restore on one, and start it. Start the others with empty data directories. The cluster is paused, so units
start only where they were active, until "gendac resume". Epochs and revisions are above all former ones.

A source that is damaged or foreign is refused, and nothing is changed.`,
		Example: "  gendac restore monday.backup --name a1 --data /var/lib/gendac/shop/a1\n" +
			"  gendac restore /var/lib/gendac/shop/b1 --data /var/lib/gendac/shop/b1\n" +
			"  gendac restore monday.backup --check",
		Args: named("FILE", cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			f.From = args[0]
			run := f.restore
			if f.check {
				run = f.verify
			}
			err := run(cmd, newProgressLine(cmd.ErrOrStderr()))
			if errors.Is(err, disk.ErrLocked) {
				err = fmt.Errorf("%w; stop the member first", err)
			}
			return failed(cmd, err)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&f.Name, "name", "", "the member to restore (default: the one that the source is from)")
	flags.StringVar(&f.DataDir, "data", "", `its data directory (default: as for "gendac node")`)
	flags.StringVar(&f.Cluster, "cluster", "", "refuse a source of another cluster than this one")
	flags.StringVarP(&f.file, "file", "f", "", "specification to store as the next version, for example with other addresses")
	flags.IntVar(&f.Expect, "expect", 0, "how many members must be present before the cluster starts (default: electorate.expect)")
	flags.Uint64Var(&f.EpochsAbove, "epochs-above", 0, "lower bound for new epochs, if a clock was wrong")
	flags.BoolVar(&f.check, "check", false, "only verify the source, and say what is in it; fails if it lacks a group")
	for _, other := range []string{"name", "data", "cluster", "file", "expect", "epochs-above"} {
		cmd.MarkFlagsMutuallyExclusive("check", other)
	}
	formFlags(cmd, &f.form)
	return cmd
}

func (f restoreFlags) verify(cmd *cobra.Command, progress *progressLine) error {
	a, err := archive.Open(cmd.Context(), f.From, progress.show)
	if progress.erase(); err != nil {
		return err
	}
	defer a.Close()
	return cmp.Or(printArchive(cmd, f.form, f.From, a), checkComplete(a))
}

func (f restoreFlags) restore(cmd *cobra.Command, progress *progressLine) (err error) {
	if f.DataDir == "" && os.Getenv("STATE_DIRECTORY") == "" && exists(serviceSettings) {
		return usage("--data is needed where gendac is installed as a service; the service uses /var/lib/gendac/CLUSTER/MEMBER")
	}
	if f.file != "" {
		if f.Spec, err = nodecmd.Load(f.file, warnOnStderr(cmd)); err != nil {
			return err
		}
	}
	f.Progress = progress.show
	done, err := node.Restore(cmd.Context(), f.RestoreConfig)
	if progress.erase(); err != nil {
		return err
	}
	warnLeftOut(cmd, done.LeftOut)
	return whole(f.form, printRestored)(cmd.OutOrStdout(), done)
}

func printRestored(w io.Writer, r node.Restored) error {
	fmt.Fprintf(w, "restored cluster %s as of %s into %s\n", r.Cluster, r.Taken.Format(time.RFC3339), r.DataDir)
	fmt.Fprintf(w, "%s, specification version %d, epochs above %d\n", plural.Of(r.Keys, "key"), r.Version, r.EpochsAbove)
	if r.Replaced != "" {
		fmt.Fprintf(w, "the former state is in %s\n", r.Replaced)
	}
	_, err := fmt.Fprintf(w, "next: start %s, then the others with empty data directories. With %s the cluster runs, paused until \"gendac resume\"\n",
		r.Name, plural.Of(r.Expect, "member"))
	return err
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
