package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"os/user"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/wishes"
	"github.com/gendac/gendac/cluster/model"
)

// A verb is a command that asks the cluster for something, or takes that back.
type verb struct {
	use   string // with the arguments in capitals: UNIT, MEMBER and MODE are known
	short string
	long  string
	what  model.Asked
	back  bool // it takes back what another verb has asked for

	watches bool // the command watches whether the member's units start elsewhere
}

var verbs = []verb{
	{
		use: "block MEMBER", what: model.Block, watches: true, short: "Move all units off a member, and keep it empty",
		long: `block empties a member, for example before an upgrade. Its active units move gracefully to a standby or another member. The
member stays empty until "gendac unblock" or --until, even if it restarts.`,
	},
	{use: "unblock MEMBER", what: model.Block, back: true, short: "Let a blocked member have units again"},
	{
		use: "drain MEMBER", what: model.Drain, watches: true, short: "Empty a member by a deadline",
		long: `drain empties a member as block does, until "gendac undrain". If units remain at the --deadline, the drain fails and names
them, and the member may take units again.`,
	},
	{use: "undrain MEMBER", what: model.Drain, back: true, short: "Let a drained member have units again"},
	{
		use: "unpermit UNIT MEMBER", what: model.Bar, watches: true, short: "Keep one group or unit away from a member",
		long: `unpermit moves a group, or one of its copies (GROUP/COPY), away from a member and keeps it away until "gendac permit".`,
	},
	{use: "permit UNIT MEMBER", what: model.Bar, back: true, short: "Let a group or unit run on a member again"},
	{
		use: "pause [UNIT]", what: model.Pause, short: "Stop new placements",
		long: `pause stops new placements, for one group or for all. Running units continue, standbys may still take over, and the last
active may resume. Use it while you work on several members, and end it with "gendac resume" or --until.`,
	},
	{use: "resume [UNIT]", what: model.Pause, back: true, short: "End a pause"},
	{
		use: "halt UNIT", what: model.Halt, short: "Stop a group or unit everywhere",
		long: `halt gracefully stops a group, or one of its copies (GROUP/COPY). It stays stopped until "gendac start", even if members
restart.`,
	},
	{use: "start UNIT", what: model.Halt, back: true, short: "Start a group or unit that was halted"},
	{
		use: "move UNIT MEMBER", what: model.Move, short: "Make a member active for a group or unit",
		long: `move hands a group, or one of its copies (GROUP/COPY), over to MEMBER. The present active stops acting first. If MEMBER cannot become
active, the unit goes back. With a probe, MEMBER has to be promotable and to catch up first, unless you give --force.`,
	},
	{
		use: "lock UNIT", what: model.Lock, short: "Keep a group or unit where it is",
		long: `lock keeps a group, or one of its copies (GROUP/COPY), on its present member. It still fails over if the member is lost or
the unit fails there.`,
	},
	{use: "unlock UNIT", what: model.Lock, back: true, short: "Let a locked group or unit move again"},
	{
		use: "rebalance [UNIT]", what: model.Rebalance, short: "Spread actives and standbys evenly over the members",
		long: `rebalance evens out the actives of one group, or of all, with as few moves as possible. Then it spreads the standbys, and
starts each new one before it stops the old one. Use it after a member has returned or was added. A group with
rebalance_after does this by itself.`,
	},
	{
		use: "mode MODE", what: model.Mode, short: "Run only the groups of a mode",
		long: `mode stops all groups that the specification does not name for MODE (modes: {night: [billing]}), until "gendac leave-mode".`,
	},
	{use: "leave-mode", what: model.Mode, back: true, short: "Run all groups again"},
	{use: "restart UNIT", what: model.Restart, short: "Restart the active of a group or unit where it is"},
	{
		use: "clear UNIT [MEMBER]", what: model.Clear, short: "Forget failures, so that a member may be tried again",
		long: `clear forgets that a group or unit has failed, on MEMBER or everywhere. A member where it failed recently is avoided for a while.`,
	},
	{
		use: "confirm-stopped UNIT MEMBER", what: model.ConfirmStopped, short: "Confirm that a member has released a unit's resources",
		long: `confirm-stopped ends the alarms stop-failed and fence-required, and lets the unit go on. First make sure that MEMBER has no process,
mount or address of it left: the cluster does not check.`,
	},
	{
		use: "maintain [UNIT]", what: model.Maintain, short: "Let members restart while their services keep running",
		long: `maintain puts a group, one of its copies, or all units into maintenance, on all members or only on --member. These units do
not fail over, even if their member is lost. A member that stops leaves their processes running, and adopts them when it
starts again.`,
	},
	{use: "unmaintain [UNIT]", what: model.Maintain, back: true, short: "End a maintenance"},
}

func wishCommands() (all []*cobra.Command) {
	for _, v := range verbs {
		all = append(all, v.command())
	}
	return all
}

type wishFlags struct {
	addr, reason string
	until        time.Duration
	wait         time.Duration
	dry, force   bool
	member       string
	expect       string
	form         form
}

func (v verb) command() *cobra.Command {
	var f wishFlags
	words := strings.Fields(v.use)[1:]
	least, most := v.arguments()
	cmd := &cobra.Command{
		Use: v.use, Short: v.short, Long: v.long,
		Args: named(strings.Trim(strings.Join(words[:min(1, len(words))], ""), "[]"), cobra.RangeArgs(least, most)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if f.wait < 0 || f.until < 0 {
				return usage("%s: want durations of 0s or more", v.name())
			}
			if err := checkAdmin(cmd, f.addr); err != nil {
				return err
			}
			if v.what == model.Drain && f.until > 0 && !cmd.Flags().Changed("wait") {
				f.wait = f.until + admin.RequestTimeout // for the cluster to say how it ended
			}
			w, err := v.wish(args)
			if err != nil {
				return usage("%s: %w", v.name(), err)
			}
			w.Member, w.Force = cmp.Or(w.Member, f.member), f.force
			return v.run(cmd, f, w)
		},
	}
	adminFlag(cmd, &f.addr)
	formFlags(cmd, &f.form)
	if v.what == model.Maintain {
		cmd.Flags().StringVar(&f.member, "member", "", "only on this member")
	}
	if v.what == model.Move {
		cmd.Flags().BoolVar(&f.force, "force", false, "promote MEMBER despite the probes; writes that it lacks are lost")
	}
	if v.back {
		auditReasonFlag(cmd, &f.reason)
		return cmd
	}
	cmd.Flags().StringVar(&f.reason, "reason", "", "reason to record with the wish")
	cmd.Flags().DurationVar(&f.wait, "wait", time.Minute, "how long to wait until it is done; 0s: do not")
	dryRunFlag(cmd, &f.dry)
	expectFlag(cmd, &f.expect)
	if v.what == model.Drain {
		cmd.Flags().DurationVar(&f.until, "deadline", 0, "how long it may take; 0s: as long as it takes")
	} else if v.what.Stands() {
		cmd.Flags().DurationVar(&f.until, "until", 0, "when it expires; 0s: never")
	}
	return cmd
}

func (v verb) name() string { return strings.Fields(v.use)[0] }

// arguments is how many the verb takes, at least and at most.
func (v verb) arguments() (least, most int) {
	words := strings.Fields(v.use)[1:]
	return len(slices.DeleteFunc(slices.Clone(words), func(word string) bool { return word[0] == '[' })), len(words)
}

// wish is what the arguments say.
func (v verb) wish(args []string) (model.Wish, error) {
	w := model.Wish{What: v.what}
	for i, word := range strings.Fields(v.use)[1:][:len(args)] {
		if args[i] == "" {
			return w, fmt.Errorf("%s is empty", strings.Trim(word, "[]"))
		}
		switch strings.Trim(word, "[]") {
		case "MEMBER":
			w.Member = args[i]
		case "MODE":
			w.Mode = args[i]
		default:
			if err := w.Unit.UnmarshalText([]byte(args[i])); err != nil {
				return w, fmt.Errorf("%q: want GROUP or GROUP/COPY", args[i])
			}
		}
	}
	return w, nil
}

func (v verb) run(cmd *cobra.Command, f wishFlags, w model.Wish) error {
	if f.dry {
		return dryRun(cmd, f.addr, f.form, w)
	}
	controls := order(f.addr, f.reason).Controls()
	var err error
	if v.back {
		w, err = takeBack(cmd.Context(), controls, w)
	} else {
		w.By, w.Why, w.Expect = whoAsks(), f.reason, f.expect
		if f.until > 0 {
			w.Until = time.Now().Add(f.until)
		}
		if v.watches && f.wait > 0 {
			w, err = askToEmpty(cmd, order(f.addr, f.reason), w, f.wait)
		} else {
			w, err = askFor(cmd, controls, w, f.wait)
		}
	}
	if err != nil {
		return failed(cmd, err)
	}
	if f.form.data() {
		return f.form.print(cmd.OutOrStdout(), w)
	}
	_, err = fmt.Fprintln(cmd.OutOrStdout(), told(w))
	return err
}

// askFor asks, and waits until the wish has ended, or holds.
func askFor(cmd *cobra.Command, controls admin.Controls, w model.Wish, wait time.Duration) (model.Wish, error) {
	asked, err := controls.Ask(cmd.Context(), w)
	if err != nil || wait == 0 {
		return asked, err
	}
	ctx, cancel := context.WithTimeout(cmd.Context(), wait)
	defer cancel()
	now, err := awaitTelling(ctx, controls, asked.ID, cmd.ErrOrStderr())
	if now.ID == 0 { // the time was over before there was an answer
		now = asked
	}
	switch {
	case err != nil && ctx.Err() != nil:
		return now, fmt.Errorf("%s; it goes on, and \"gendac cancel %d\" takes it back", told(now), asked.ID)
	case err != nil:
		return now, fmt.Errorf("%w; wish %d was stored, and \"gendac wishes\" shows what becomes of it", err, asked.ID)
	case !now.Succeeded():
		return now, &unfulfilled{now}
	}
	return now, nil
}

// tellEvery is how long a wish may be open before the command says what it waits for, and how often it looks again.
const tellEvery = 2 * time.Second

// awaitTelling is Await, and tells what the wish waits for, each time that this is something else.
func awaitTelling(ctx context.Context, controls admin.Controls, id uint64, tell io.Writer) (model.Wish, error) {
	for told := ""; ; {
		each, cancel := context.WithTimeout(ctx, tellEvery)
		now, err := controls.Await(each, id)
		over := each.Err() == nil || ctx.Err() != nil
		cancel()
		if err == nil || over {
			return now, err
		}
		if now.Reason != told && now.Reason != "" {
			told = now.Reason
			fmt.Fprintf(tell, "wish %d: %s: waits: %s\n", id, now.Subject(), told)
		}
	}
}

// unfulfilled is a wish that has ended without being done, has lost a handover, or has left a unit down.
type unfulfilled struct{ model.Wish }

func (u *unfulfilled) Error() string { return told(u.Wish) }

// takeBack withdraws what holds and says just what w says.
func takeBack(ctx context.Context, controls admin.Controls, w model.Wish) (model.Wish, error) {
	all, err := controls.Wishes(ctx)
	if err != nil {
		return w, err
	}
	ended, err := wishes.End(all, w, func(id uint64) error { return controls.Withdraw(ctx, id, whoAsks()) })
	switch {
	case err != nil:
		return w, err
	case len(ended) == 0:
		return w, fmt.Errorf("%w: nobody has asked for %q", admin.ErrUnknownWish, w.Subject())
	}
	return ended[len(ended)-1], nil
}

// told is one line about a wish.
func told(w model.Wish) string {
	text := fmt.Sprintf("wish %d: %s: %v", w.ID, w.Subject(), w.State)
	if w.Reason != "" {
		text += ": " + w.Reason
	}
	return text
}

// whoAsks is the user of this process and the machine.
func whoAsks() string {
	name := "somebody"
	if u, err := user.Current(); err == nil {
		name = u.Username
	}
	if host, err := os.Hostname(); err == nil {
		name += "@" + host
	}
	return name
}
