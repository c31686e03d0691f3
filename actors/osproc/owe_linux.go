package osproc

import (
	"context"
	"encoding/json"
	"log/slog"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/plumbing/procguard"
)

func debtKey(ctx *app.Context) string { return ctx.Member() + " " + ctx.Instance() }

// owe records that the command is about to be active, if a kill may not end it.
func (c *child) owe(ctx *app.Context) {
	does, proves := c.remains(), c.hooks.Proves()
	cleansUp := len(does.Stop)+len(does.Lost) > 0 || does.VIP != nil
	if !cleansUp && !does.Roles && !proves {
		return
	}
	note := procguard.StopNote{Member: ctx.Member(), Instance: ctx.Instance(), Epoch: ctx.Epoch(), Cleanup: c.cleanupBy(does)}
	if does.Order != nil {
		note.Cleanup.Within += does.Order.Later
	}
	if does.Roles || proves {
		note.Cleanup.Hooks, note.Cleanup.Unproven = &c.hooks, !does.Roles
		note.Cleanup.HooksEnv = siteEnvironment(siteOf(ctx))
		note.Cleanup.Within += c.hooks.StopWithin + 2*c.hooks.ProbeWithin
	}
	text, err := json.Marshal(note)
	if err == nil {
		err = c.slot.Owe(debtKey(ctx), text)
	}
	if err != nil {
		ctx.Logger().Error("if this member dies, nobody reports or retries a failed stop", slog.String("command", c.name), slog.Any("err", err))
	}
}

// delegateProof lets the guard of an active command without roles ask the probe if the lease runs out. An adopted guard may
// not know the verb, and refuses it.
func (c *child) delegateProof(ctx *app.Context) {
	if ctx.Role() != app.Active || c.around.Roles || !c.hooks.Proves() {
		return
	}
	req := procguard.Request{Verb: procguard.VerbProve, Proof: &c.hooks, Env: siteEnvironment(siteOf(ctx))}
	_ = c.tell(procguard.LineDo + " " + procguard.Encode(req)) // fails when the guard has ended, which is about to be told
}

// settle undoes owe.
func (c *child) settle() { c.slot.Settle() }

// remains is what another guard would have to take down.
func (c *child) remains() procguard.Around {
	does := c.around
	if does.Roles {
		does.Lease = c.promoted.Load()
		if does.Lease == 0 {
			does.VIP = nil
		}
	}
	return does
}

func (c *child) cleanupBy(does procguard.Around) procguard.Cleanup {
	cmd := c.again(context.Background(), does)
	return procguard.Cleanup{Path: cmd.Path, Args: cmd.Args, Dir: cmd.Dir, Env: cmd.Env, Within: procguard.AnswerWithin + time.Duration(does.Within)}
}
