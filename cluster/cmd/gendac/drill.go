package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/plural"
	"github.com/gendac/gendac/cluster/model"
)

type drillFlags struct {
	addr, reason            string
	also                    []string
	kill, pause, switchover bool
	pauseFor, wait          time.Duration
	yes, force              bool
	form                    form
}

func drillCommand() *cobra.Command {
	var f drillFlags
	cmd := &cobra.Command{
		Use:   "drill UNIT (--kill | --pause | --switchover) --reason WHY",
		Short: "Make the active of a unit fail on purpose, and measure the outage",
		Long: `drill causes a fault on the active member of a group, or of one of its copies (GROUP/COPY), and measures the outage:

  --kill        its process ends as by "kill -9", with everything that is active there; whoever supervises it has to start it again
  --pause       its process stands still as by SIGSTOP, for as long as --for says, and then goes on
  --switchover  it hands over to its standby, in order

drill first checks that the cluster can lose the member: a majority must remain, a standby must be ready, and each of its
active units must have another member to go to. --force skips these checks.

drill polls the role and lease of every member, as a load balancer does. It does not check that the application works. It
polls through the member of --admin, so name others with --also if that member may be the one that fails.`,
		Example: "  gendac drill billing --kill --reason \"drill of May\"\n  gendac drill billing/3 --pause --for 5s --yes --reason drill --also 127.0.0.1:7401",
		Args:    named("UNIT", cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := f.check(cmd); err != nil {
				return err
			}
			return failed(cmd, f.run(cmd, args[0]))
		},
	}
	adminFlag(cmd, &f.addr)
	flags := cmd.Flags()
	flags.StringVar(&f.reason, "reason", "", "reason to record for \"gendac audit\" (required)")
	flags.StringSliceVar(&f.also, "also", nil, "admin addresses to use if the member of --admin is the one that fails")
	flags.BoolVar(&f.kill, "kill", false, "kill the active member")
	flags.BoolVar(&f.pause, "pause", false, "stop the active member for a while")
	flags.BoolVar(&f.switchover, "switchover", false, "make the standby take over")
	flags.DurationVar(&f.pauseFor, "for", 2*time.Second, "how long --pause lasts, at most 1m")
	flags.DurationVar(&f.wait, "wait", 30*time.Second, "how long to wait for another active, after a pause has ended")
	flags.BoolVar(&f.yes, "yes", false, "do not ask on the terminal")
	flags.BoolVar(&f.force, "force", false, "skip the safety checks")
	formFlags(cmd, &f.form)
	return cmd
}

func (f *drillFlags) check(cmd *cobra.Command) error {
	chosen := 0
	for _, one := range []bool{f.kill, f.pause, f.switchover} {
		if one {
			chosen++
		}
	}
	switch {
	case chosen != 1:
		return usage("drill: want one of --kill, --pause and --switchover")
	case strings.TrimSpace(f.reason) == "":
		return usage("drill: --reason is missing: others will ask why this has failed")
	case f.pauseFor <= 0 || f.pauseFor > admin.MaxPause:
		return usage("drill: --for %s: want more than 0s and at most %s", f.pauseFor, admin.MaxPause)
	case f.wait <= 0:
		return usage("drill: --wait %s: want more than 0s", f.wait)
	}
	for _, addr := range append([]string{f.addr}, f.also...) {
		if err := checkAdmin(cmd, addr); err != nil {
			return err
		}
	}
	return nil
}

func (f *drillFlags) run(cmd *cobra.Command, unit string) error {
	through, s, was, err := f.outsider(cmd.Context(), unit)
	if err != nil {
		return err
	}
	if !f.force {
		if err := f.safe(cmd.Context(), through, s, was); err != nil {
			return fmt.Errorf("%w; nothing was done, and --force does it anyway", err)
		}
	}
	what, err := f.about(cmd.Context(), through, was)
	if err != nil {
		return err
	}
	if !f.yes {
		if err := confirm(cmd, what); err != nil {
			return err
		}
	}
	r, err := f.drill(cmd.Context(), through, s, was)
	r.Done = what
	if err == nil {
		err = whole(f.form, printDrill)(cmd.OutOrStdout(), r)
	}
	if err != nil {
		return err
	}
	return r.failure()
}

// outsider returns a member that can tell what becomes of the active of a unit, because it is another one; what it knows; and the unit.
func (f *drillFlags) outsider(ctx context.Context, unit string) (through admin.Client, s admin.Status, was admin.Group, err error) {
	for _, addr := range append([]string{f.addr}, f.also...) {
		through = order(addr, f.reason)
		all, failed := through.Overview(ctx, admin.Selection{})
		if failed != nil {
			err = errors.Join(err, failed)
			continue
		}
		now := all.Status
		here, failed := through.Overview(ctx, admin.Selection{Group: unit, List: 1})
		was, one := here.Status.Group(unit)
		switch {
		case failed != nil:
			return through, now, was, failed
		case !one:
			return through, now, was, usage("%s has %d copies: name one of them, such as %s/1", unit, here.Units, unit)
		case now.Leader == "":
			return through, now, was, fmt.Errorf("%w, as %s sees it: nobody would take over", admin.ErrNoLeader, now.Member)
		case was.Active == "" || was.Phase != record.Running.String():
			return through, now, was, fmt.Errorf("%w that runs: %s", admin.ErrNoActive, unit)
		case f.switchover || now.Member != was.Active:
			return through, now, was, nil
		}
		err = usage("%s is active for %s and answers at %s: it cannot tell how it fails, so name another member with --also HOST:PORT", now.Member, unit, addr)
	}
	return through, s, was, err
}

// safe asks whether the cluster can do without the active now.
func (f *drillFlags) safe(ctx context.Context, c admin.Client, s admin.Status, was admin.Group) error {
	ready := func(name string) bool {
		return slices.ContainsFunc(s.Members, func(m admin.Member) bool { return m.Name == name && m.State == model.Up.String() })
	}
	switch {
	case !slices.ContainsFunc(was.Standby, ready):
		return fmt.Errorf("%w that is up: %s", admin.ErrNoStandby, was.Name)
	case f.switchover:
		return nil
	}
	losses, err := c.Controls().OkToStop(ctx, was.Active)
	if err != nil {
		return err
	}
	losses = slices.DeleteFunc(losses, func(l admin.Loss) bool { return l.Of == admin.LossOfPlace }) // for a moment
	if err := lossOf(losses); err != nil {
		return fmt.Errorf("the cluster cannot do without %s: %w", was.Active, err)
	}
	return nil
}

// about says what is going to happen.
func (f *drillFlags) about(ctx context.Context, c admin.Client, was admin.Group) (string, error) {
	if f.switchover {
		return fmt.Sprintf("%s goes from %s to its standby", was.Name, was.Active), nil
	}
	o, err := c.Overview(ctx, admin.Selection{Member: was.Active})
	with := ""
	for _, m := range o.Members {
		if m.Member == was.Active && m.Active > 1 {
			with = fmt.Sprintf(", and with it %s active there", plural.Of(m.Active-1, "other unit"))
		}
	}
	switch {
	case f.pause:
		return fmt.Sprintf("member %s, active for %s, stands still for %s%s", was.Active, was.Name, f.pauseFor, with), err
	default:
		return fmt.Sprintf("member %s, active for %s, is killed%s", was.Active, was.Name, with), err
	}
}

// confirm wants a yes from somebody at a terminal.
func confirm(cmd *cobra.Command, what string) error {
	if in, is := cmd.InOrStdin().(*os.File); is {
		if _, is := terminal(in); is {
			return agreed(in, cmd.ErrOrStderr(), what)
		}
	}
	return usage("%s: there is no terminal to ask on: say --yes", what)
}

func agreed(in io.Reader, out io.Writer, what string) error {
	fmt.Fprintf(out, "%s. Go on? [y/N] ", what)
	answer, _ := bufio.NewReader(in).ReadString('\n')
	if answer = strings.ToLower(strings.TrimSpace(answer)); answer == "y" || answer == "yes" {
		return nil
	}
	return errors.New("nothing was done")
}

// A drilled is the result.
type drilled struct {
	Unit       string  `json:"unit"`
	Done       string  `json:"done"`
	Spells     []spell `json:"spells"`
	Resolution int64   `json:"resolution_ms"`
	By         string  `json:"by"` // the member that passed on the questions
	Settled    bool    `json:"settled"`

	wait time.Duration
}

func printDrill(out io.Writer, d drilled) error {
	const clock = "15:04:05.000"
	fmt.Fprintf(out, "%s\n\n", d.Done)
	t := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, "MEMBER\tEPOCH\tACTIVE FROM\tACTIVE UNTIL\tOUTAGE\tOVERLAP")
	for i, s := range d.Spells {
		from, until, outage, overlap := "before", "now", "-", "-"
		if !s.Until.IsZero() {
			until = s.Until.Local().Format(clock)
		}
		if i > 0 {
			from, outage, overlap = s.From.Local().Format(clock), fmt.Sprintf("%d ms", s.Outage), "none"
		}
		if s.Overlap > 0 {
			overlap = fmt.Sprintf("%d ms", s.Overlap)
		}
		fmt.Fprintf(t, "%s\t%d\t%s\t%s\t%s\t%s\n", s.Member, s.Epoch, from, until, outage, overlap)
	}
	if err := t.Flush(); err != nil {
		return err
	}
	_, err := fmt.Fprintf(out, "\nOUTAGE is the time from the last yes of the former active to the first yes of the next one. The true one may be up to %d ms shorter.\n"+
		"Every member was asked, by way of %s, whether it has the role and its lease holds. What the application does was not looked at.\n", d.Resolution, d.By)
	return err
}

// failure is what has to worry somebody.
func (d drilled) failure() error {
	for _, s := range d.Spells {
		if s.Overlap > 0 {
			return fmt.Errorf("%s: two members were active at once for %d ms: report it as a bug of gendac", d.Unit, s.Overlap)
		}
	}
	if !d.Settled {
		return fmt.Errorf("%s: no other active within %s: \"gendac why %s\" says what is awaited", d.Unit, d.wait, d.Unit)
	}
	return nil
}
