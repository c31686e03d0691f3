package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/wishes"
	"github.com/gendac/gendac/cluster/model"
)

const pollStatus = 50 * time.Millisecond

func switchoverCommand() *cobra.Command {
	var addr, reason, to, expect string
	var wait time.Duration
	var dry bool
	var f form
	cmd := &cobra.Command{
		Use:   "switchover GROUP",
		Short: "Make the standby of a group take over",
		Long: `switchover orders a group's active member to hand over to its standby, and waits until the standby is active and runs. The
active one stops acting first, and its handover goes to the other one. A group without standbys goes to its next candidate.
If no member can take over, or the group is moving already, nothing is ordered. If another member becomes active, or the standby
is lost, the command fails and says what happened. With --to it does what "gendac move" does.`,
		Example: "  gendac switchover pair --dry-run\n  gendac switchover pair --to c1",
		Args:    named("GROUP", cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if wait < 0 {
				return usage("switchover: --wait %s: want 0s or more", wait)
			}
			if err := checkAdmin(cmd, addr); err != nil {
				return err
			}
			if to != "" || expect != "" || dry {
				v := verb{use: "switchover UNIT MEMBER", what: model.Move}
				w, err := v.wish(slices.DeleteFunc([]string{args[0], to}, func(arg string) bool { return arg == "" }))
				if err != nil {
					return usage("switchover: %w", err)
				}
				return v.run(cmd, wishFlags{addr: addr, reason: reason, wait: wait, dry: dry, expect: expect, form: f}, w)
			}
			now, err := switchover(cmd.Context(), order(addr, reason), args[0], wait)
			switch {
			case err != nil:
				return failed(cmd, err)
			case f.data():
				return f.print(cmd.OutOrStdout(), now)
			default:
				_, err := fmt.Fprintln(cmd.OutOrStdout(), now)
				return err
			}
		},
	}
	adminFlag(cmd, &addr)
	auditReasonFlag(cmd, &reason)
	formFlags(cmd, &f)
	dryRunFlag(cmd, &dry)
	expectFlag(cmd, &expect)
	cmd.Flags().StringVar(&to, "to", "", "member that takes over; without it the first standby")
	cmd.Flags().DurationVar(&wait, "wait", time.Minute, "how long to wait for the other member to act; 0s: do not")
	return cmd
}

// switchedJSON is what a switchover came to. Without waiting there is no more than its order.
type switchedJSON struct {
	Group  string `json:"group"`
	Done   bool   `json:"done"`
	Active string `json:"active,omitempty"`
	Start  string `json:"start,omitempty"`
	Epoch  uint64 `json:"epoch,omitempty"`
}

func (s switchedJSON) String() string {
	if !s.Done {
		return s.Group + ": ordered"
	}
	return fmt.Sprintf("%s: %s is active, %s, epoch %d", s.Group, s.Active, wishes.Spelled(s.Start), s.Epoch)
}

// switchover orders one and follows it for as long as wait.
func switchover(ctx context.Context, member admin.Client, group string, wait time.Duration) (switchedJSON, error) {
	if wait == 0 {
		return switchedJSON{Group: group}, member.Switchover(ctx, group)
	}
	begun, err := wishes.Switchover(ctx, member, group)
	if err != nil {
		return switchedJSON{}, err
	}
	waiting, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	w, err := member.Controls().Await(waiting, begun.ID)
	for err != nil && pause(waiting, pollStatus) == nil { // the member may be restarting
		w, err = member.Controls().Await(waiting, begun.ID)
	}
	o, err := member.Overview(ctx, admin.Selection{Group: group, List: 1})
	if err != nil {
		return switchedJSON{}, fmt.Errorf("%w; \"gendac wishes --all\" shows what has become of wish %d", err, begun.ID)
	}
	return switched(group, w, o.Status, wait)
}

// switched puts the leader's verdict on a switchover into words. The status only adds detail.
func switched(group string, w model.Wish, s admin.Status, wait time.Duration) (switchedJSON, error) {
	now, _ := s.Group(group)
	switch w.State {
	case model.Done:
		if !w.Succeeded() {
			return switchedJSON{}, &unfulfilled{w}
		}
		return switchedJSON{Group: group, Done: true, Active: now.Active, Start: now.Start, Epoch: now.Epoch}, nil
	case model.Open:
		return switchedJSON{}, fmt.Errorf("group %q: ordered, and not done within %s: active %s, epoch %d%s",
			group, wait, orDash(now.Active), now.Epoch, whyNot(w.Member, s, group))
	default:
		return switchedJSON{}, fmt.Errorf("group %q: %s did not take over: %s is active, epoch %d%s",
			group, w.Member, cmp.Or(now.Active, "nobody"), now.Epoch, cmp.Or(whyNot(w.Member, s, group), ": "+w.Reason))
	}
}

// whyNot says what is known of a member that did not take over: its state, if that is not up, else what failed there.
func whyNot(target string, s admin.Status, group string) string {
	for _, m := range s.Members {
		if m.Name == target && m.State != model.Up.String() {
			return fmt.Sprintf(": %s is %s", target, was(m.State, m.Last))
		}
	}
	if text := alarmsOf(group, s); text != "" {
		return text
	}
	for _, i := range s.Instances {
		if i.Member == target && i.Err != "" && strings.HasPrefix(i.Name, group+"/") {
			return fmt.Sprintf(": %s: %s", i.Name, i.Err)
		}
	}
	return ""
}

// alarmsOf are the alarms of one group. They name the reason, and until when something is waited for.
func alarmsOf(group string, s admin.Status) string {
	var text strings.Builder
	for _, alarm := range s.Alarms {
		if what, of := strings.CutPrefix(alarm, group+": "); of {
			text.WriteString(": " + what)
		}
	}
	return text.String()
}
