package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/nodecmd"
	"github.com/gendac/gendac/cluster/internal/operate/wishes"
	"github.com/gendac/gendac/cluster/spec"
)

// applyFlags are what commands have in common that change the specification.
type applyFlags struct {
	addr, reason string
	wait         time.Duration
	rollback     bool
	form         form
	options      admin.ApplyOptions
}

func (f *applyFlags) register(cmd *cobra.Command) {
	adminFlag(cmd, &f.addr)
	formFlags(cmd, &f.form)
	flags := cmd.Flags()
	flags.StringVar(&f.reason, "reason", "", "reason to record in the history")
	flags.DurationVar(&f.wait, "wait", time.Minute, "how long to wait for the rollout; 0s: do not")
	flags.BoolVar(&f.options.DryRun, "dry-run", false, "show the changes without applying them")
	flags.Uint64Var(&f.options.Expect, "expect", 0, "fail unless this is the current version; 0: do not check")
	flags.BoolVar(&f.options.StopRemoved, "stop-removed", false, "allow the removal of active groups, which stops them")
	flags.BoolVar(&f.options.Ahead, "ahead", false, "allow applications that no member can run yet")
}

func applyCommand() *cobra.Command {
	var f applyFlags
	var file string
	cmd := &cobra.Command{
		Use:   "apply -f FILE",
		Short: "Change the specification of the running cluster",
		Long: `apply stores a file as the next version of the specification, and waits for the rollout. It first prints the differences,
the steps that the leader will take, and the alarms that will remain. With --dry-run it stops there.

Removed applications stop before anything replaces them. "gendac spec rollback" returns to an earlier version.`,
		Example: "  gendac apply -f cluster.yaml --dry-run\n  gendac apply -f cluster.yaml --reason \"a third copy\"",
		Args:    noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			s, err := nodecmd.Load(file, warnOnStderr(cmd))
			if err != nil {
				return err
			}
			return f.run(cmd, s)
		},
	}
	specFlag(cmd, &file)
	cmd.Flags().BoolVar(&f.rollback, "rollback", false, "apply the previous version again if the rollout fails within --wait")
	f.register(cmd)
	return cmd
}

// run shows what s changes, and then applies just that.
func (f *applyFlags) run(cmd *cobra.Command, s *spec.Spec) error {
	if f.wait < 0 {
		return usage("%s: --wait %s: want 0s or more", words(cmd), f.wait)
	}
	if f.rollback && f.wait == 0 {
		return usage("%s: --rollback does not go with --wait 0s: it has to see the rollout fail", words(cmd))
	}
	if err := checkAdmin(cmd, f.addr); err != nil {
		return err
	}
	specifications, o, out := order(f.addr, f.reason).Specifications(), f.options, cmd.OutOrStdout()
	o.By, o.Why, o.DryRun = whoAsks(), f.reason, true
	applied, err := specifications.Apply(cmd.Context(), s, o)
	if err != nil {
		return failed(cmd, err)
	}
	if f.form.data() {
		printRemains(cmd.Context(), order(f.addr, ""), cmd.ErrOrStderr(), applied.Changes)
	} else {
		printApplied(out, applied)
		printRemains(cmd.Context(), order(f.addr, ""), out, applied.Changes)
	}
	if f.options.DryRun || len(applied.Changes) == 0 {
		return f.finish(out, applied, "")
	}
	o.DryRun, o.Expect = false, applied.Version.Number
	if applied, err = specifications.Apply(cmd.Context(), s, o); err != nil {
		return failed(cmd, err)
	}
	if f.wait == 0 {
		return f.finish(out, applied, "is stored")
	}
	ctx, cancel := context.WithTimeout(cmd.Context(), f.wait)
	defer cancel()
	if err := specifications.AwaitVersion(ctx, applied.Version.Number); err != nil {
		if unsettled, is := errors.AsType[*admin.Unsettled](err); is && unsettled.Failed {
			return failed(cmd, f.rolloutFailed(cmd.Context(), specifications, unsettled))
		}
		return failed(cmd, goesOn(ctx, applied.Version, err))
	}
	return f.finish(out, applied, "is carried out")
}

// rolloutFailed goes back to the previous version if that was asked for, and says what has happened.
func (f *applyFlags) rolloutFailed(ctx context.Context, specifications admin.Specifications, u *admin.Unsettled) error {
	what := fmt.Sprintf("the rollout of version %d has failed", u.Version)
	if !f.rollback {
		return fmt.Errorf("%s (\"gendac spec rollback %d\" goes back): %s", what, u.Version-1, u.Missing)
	}
	ctx, cancel := context.WithTimeout(ctx, f.wait)
	defer cancel()
	var back admin.Applied
	_, previous, err := specifications.Version(ctx, u.Version-1)
	if err == nil {
		back, err = specifications.Apply(ctx, previous, admin.ApplyOptions{By: whoAsks(), Why: what, Expect: u.Version, StopRemoved: true, Ahead: true})
	}
	if err == nil {
		err = specifications.AwaitVersion(ctx, back.Version.Number)
	}
	if err != nil {
		return fmt.Errorf("%s: %s. The rollback is not complete: %w", what, u.Missing, err)
	}
	return fmt.Errorf("%s, and version %d has rolled it back: %s", what, back.Version.Number, u.Missing)
}

// goesOn says that the new version stands whatever has become of the wait for it.
func goesOn(ctx context.Context, v spec.Version, err error) error {
	if unsettled, is := errors.AsType[*admin.Unsettled](err); is {
		return fmt.Errorf("version %d is stored, and the cluster goes on with it: %s", v.Number, unsettled.Missing)
	}
	if ctx.Err() != nil {
		return fmt.Errorf("version %d is stored, and the cluster goes on with it", v.Number)
	}
	return fmt.Errorf("version %d is stored: %w", v.Number, err)
}

func (f *applyFlags) finish(out io.Writer, applied admin.Applied, state string) error {
	if f.form.data() {
		return f.form.print(out, applied)
	}
	if state != "" {
		fmt.Fprintf(out, "%v %s\n", applied.Version, state)
	}
	return nil
}

// mostLines is how many steps and alarms are printed of many.
const mostLines = 10

func printApplied(out io.Writer, a admin.Applied) {
	if len(a.Changes) == 0 {
		fmt.Fprintf(out, "nothing differs from %v\n", a.Version)
		return
	}
	for _, c := range a.Changes {
		fmt.Fprintln(out, c)
	}
	printFirst(out, "then: ", a.Steps)
	printFirst(out, "alarm: ", a.Alarms)
	printFirst(out, "new risk: ", a.GivesUp)
}

// printFirst prints the first of many.
func printFirst[T fmt.Stringer](out io.Writer, what string, all []T) {
	for _, one := range all[:min(mostLines, len(all))] {
		fmt.Fprintf(out, "%s%s\n", what, wishes.Spelled(one.String()))
	}
	if more := len(all) - mostLines; more > 0 {
		fmt.Fprintf(out, "%sand %d more\n", what, more)
	}
}
