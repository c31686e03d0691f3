package page

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/shell"
	"github.com/gendac/gendac/cluster/model"
)

// A verb is a kind of wish, under the name that it has on the command line.
type verb struct {
	what      model.Asked
	arguments string // the parameters that it takes, in their order on the command line; one in brackets may be missing
	effect    string
}

var verbs = map[string]verb{
	"switchover": {model.Move, "unit", "The active stops gracefully, and its standby takes over."},
	"move":       {model.Move, "unit member", "The active stops gracefully, and this member takes over."},
	"restart":    {model.Restart, "unit", "The active stops, and starts again where it is."},
	"halt":       {model.Halt, "unit", "The unit stops everywhere until you cancel this wish."},
	"lock":       {model.Lock, "unit", "Only a loss or a failure moves the unit until you cancel this wish."},
	"clear":      {model.Clear, "unit", "The cluster forgets where the unit has failed, and may try it there again."},
	"unpermit":   {model.Bar, "unit member", "The unit leaves this member, and stays away until you cancel this wish."},
	"block":      {model.Block, "member", "Everything leaves this member, and it gets nothing until you cancel this wish."},
	"pause":      {model.Pause, "[unit]", "No unit gets a new member until you cancel this wish. Standbys still take over."},
	"rebalance":  {model.Rebalance, "[unit]", "Actives and standbys move until they are spread evenly over the members."},
	"cancel":     {model.NothingAsked, "wish", "The wish ends. What it has done stays done."},
}

// switchoverWithin is the deadline of a switchover, which would otherwise stop the active at some later time that nobody expects.
const switchoverWithin = time.Minute + admin.RequestTimeout

// An action is a wish that the visitor has yet to confirm.
type action struct {
	Command, Effect string
	Forecast        *forecast
	Ended           bool // the wish that is to be cancelled has ended
	wish            model.Wish
}

// Possible says whether the visitor can confirm. Without a basis the forecast could not be checked.
func (a *action) Possible() bool {
	if a.Forecast == nil {
		return a.wish.What == model.NothingAsked && !a.Ended
	}
	return a.Forecast.Basis != "" && len(a.Forecast.Refused) == 0
}

// loadAction shows a wish and what would follow. Only a POST makes it. If that fails, the form is shown again with a new forecast.
func loadAction(ctx context.Context, v *visit) (any, error) {
	a, err := actionOf(v.Query)
	if err != nil {
		return nil, err
	}
	var failure error
	if v.Posted {
		if failure = a.give(ctx, v); failure == nil {
			return redirect(fmt.Sprintf("overview?wish=%d", a.wish.ID)), nil
		}
	}
	if a.wish.What == model.NothingAsked {
		return a, cmp.Or(failure, a.describeCancelled(ctx, v))
	}
	a.wish.By = v.Client.By
	a.Forecast, err = v.foresee(ctx, admin.Status{Leader: v.Group.Leader}, admin.Supposition{Wishes: []model.Wish{a.wish}})
	if errors.Is(failure, admin.ErrChanged) {
		failure = fmt.Errorf("%w. Read the new forecast below before you confirm again", failure)
	}
	return a, cmp.Or(failure, err)
}

// actionOf reads a wish. It has only what the command line shows.
func actionOf(q url.Values) (a *action, err error) {
	verb, known := verbs[q.Get("do")]
	if !known {
		return nil, fmt.Errorf("%w: do: %q: the page has no such command", admin.ErrBadRequest, q.Get("do"))
	}
	a = &action{Command: "gendac " + q.Get("do"), Effect: verb.effect, wish: model.Wish{What: verb.what}}
	for argument := range strings.FieldsSeq(verb.arguments) {
		name := strings.Trim(argument, "[]")
		value := q.Get(name)
		switch {
		case value == "" && name != argument:
			continue
		case name == "unit":
			a.wish.Unit, err = unitNamed(value)
		case name == "member":
			a.wish.Member = value
		default:
			a.wish.ID, err = strconv.ParseUint(value, 10, 64)
		}
		if err != nil || value == "" {
			return nil, fmt.Errorf("%w: %s: %q: this command needs a %s", admin.ErrBadRequest, name, value, name)
		}
		a.Command += " " + shell.Quote(value)
	}
	return a, nil
}

// describeCancelled says which wish a number stands for.
func (a *action) describeCancelled(ctx context.Context, v *visit) error {
	all, err := v.Client.Controls().Wishes(ctx)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(all, func(w model.Wish) bool { return w.ID == a.wish.ID })
	if i < 0 {
		return fmt.Errorf("%w: %d", admin.ErrUnknownWish, a.wish.ID)
	}
	a.Ended = !all[i].Holds()
	if a.Ended {
		a.Effect = "The wish has ended already: it is " + all[i].State.String() + "."
	}
	a.Effect = fmt.Sprintf("%s has asked for %q (%s). %s", all[i].By, all[i].Subject(), cmp.Or(all[i].Why, "no reason"), a.Effect)
	return nil
}

func (a *action) give(ctx context.Context, v *visit) error {
	c, err := v.reasoned()
	if err != nil {
		return err
	}
	if a.wish.What == model.NothingAsked {
		return c.Controls().Withdraw(ctx, a.wish.ID, c.By)
	}
	w := a.wish
	w.Expect = v.Q("expect")
	if w.Expect == "" {
		return fmt.Errorf("%w: expect: the form does not say which forecast it has shown", admin.ErrBadRequest)
	}
	if v.Q("do") == "switchover" {
		w.Until = time.Now().Add(switchoverWithin)
	}
	if w, err = c.Controls().Ask(ctx, w); err == nil {
		a.wish.ID = w.ID
	}
	return err
}

// reasoned returns a client that gives the reason of the form.
func (v *visit) reasoned() (admin.Client, error) {
	c := v.Client
	if c.Why = strings.TrimSpace(v.Q("reason")); c.Why == "" {
		return c, fmt.Errorf("%w: reason: say why, for those who read the audit", admin.ErrBadRequest)
	}
	return c, nil
}
