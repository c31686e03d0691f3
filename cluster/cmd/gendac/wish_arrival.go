package main

import (
	"context"
	"fmt"
	"io"
	"math"
	"path"
	"time"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// A drain, a block or an unpermit is done once the units have left the member. The command also watches whether they start elsewhere.

// arrivalHolds is for how long the units must be seen to run. A command without a readiness check runs for a moment even if it fails.
const arrivalHolds = 250 * time.Millisecond

// retriedWithin is how soon Go code without an active is tried again. Until then, an alarm may stand for failures from before the wish.
const retriedWithin = 5 * time.Second

// askToEmpty is askFor for such a wish. It fails if a unit is down because its start has failed on the other members.
func askToEmpty(cmd *cobra.Command, member admin.Client, w model.Wish, wait time.Duration) (model.Wish, error) {
	ctx, cancel := context.WithTimeout(cmd.Context(), wait)
	defer cancel()
	all := admin.Selection{Group: w.Unit.String(), List: math.MaxInt32}
	own := all
	own.Member, own.Role = w.Member, "active"
	before, unseen := member.Overview(ctx, own)
	w, err := askFor(cmd, member.Controls(), w, wait)
	switch {
	case err != nil:
		return w, err
	case unseen != nil:
		fmt.Fprintf(cmd.ErrOrStderr(), "it is not known whether the units run elsewhere: %v\n", unseen)
	case len(before.Status.Groups) > 0:
		look := func() (admin.Overview, error) { return member.Overview(ctx, all) }
		if down := awaitArrival(ctx, before.Status.Groups, look, cmd.ErrOrStderr()); down != "" {
			w.Reason = w.Member + " has given up a unit that does not start elsewhere: " + down
			return w, &unfulfilled{w}
		}
	}
	return w, nil
}

// awaitArrival returns the alarm of a unit that has failed to arrive. A start that outlasts ctx is no failure, and is only told.
func awaitArrival(ctx context.Context, left []admin.Group, look func() (admin.Overview, error), tell io.Writer) (down string) {
	doubt, calmSince, retried := "", time.Now(), time.Now().Add(retriedWithin)
	for {
		began := time.Now()
		if now, err := look(); err == nil {
			doubt, down = judgeArrival(left, now)
		} else if doubt == "" {
			doubt = "it is not known whether the units run elsewhere: " + err.Error()
		}
		if doubt != "" || down != "" {
			calmSince = time.Now()
		}
		if (down != "" && began.After(retried)) || began.Sub(calmSince) >= arrivalHolds {
			return down
		}
		if pause(ctx, max(pollStatus, 4*time.Since(began))) != nil { // a large cluster has other work to do
			if doubt != "" {
				fmt.Fprintln(tell, doubt)
			}
			return down
		}
	}
}

// judgeArrival names a unit that is still on its way, or returns the alarm of one that is down. left are the units as they were before
// the wish. A unit that no other member has tried to run is meant to stop, and is neither.
func judgeArrival(left []admin.Group, now admin.Overview) (pending, down string) {
	was, hasFailed, alarms := map[string]admin.Group{}, map[string]bool{}, map[string]string{}
	for _, unit := range left {
		was[unit.Name] = unit
	}
	for _, i := range now.Status.Instances {
		if unit := path.Dir(i.Name); i.Err != "" && i.Member != was[unit].Active {
			hasFailed[unit] = true
		}
	}
	for _, a := range now.Alarms {
		if model.AlarmKindOf(a.Name).NeedsOperator && model.AlarmKindOf(a.Name).UnitDown {
			alarms[a.Unit] = a.Text
		}
	}
	for _, unit := range now.Status.Groups {
		before, hasLeft := was[unit.Name]
		isWell := unit.Phase == record.Running.String() || unit.Phase == record.Completed.String()
		wasTried := unit.Epoch > before.Epoch || hasFailed[unit.Name]
		switch {
		case !hasLeft || isWell || !wasTried:
		case alarms[unit.Name] != "":
			return "", alarms[unit.Name]
		default:
			pending = unit.Name + " does not run yet: gendac why " + unit.Name
		}
	}
	return pending, ""
}
