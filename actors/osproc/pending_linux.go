package osproc

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"os"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/osproc/internal/tree"
)

type debt = tree.Debt

// unconfirmed is the Failure of a service whose probe has not confirmed its end within the lease.
const unconfirmed = "its lease is over, and its probe has not yet reported role=stopped or role=standby"

// PendingStops takes the Ledger of a process that has ended, and returns the instances that it has left active, or has failed to stop.
func PendingStops(ledger *os.File) []PendingStop {
	return stopsOf(tree.Debts(ledger, sinceBoot(), false))
}

// FailedStops returns those of the PendingStops that have a Failure. A stop that a probe has to confirm has one from the end of the lease
// until that confirmation, even if its hooks still run. FailedStops is also safe while the ledger's process lives.
func FailedStops(ledger *os.File) []PendingStop {
	stops := slices.DeleteFunc(stopsOf(tree.Debts(ledger, sinceBoot(), true)), func(p PendingStop) bool { return p.Failure == "" })
	for i := range stops {
		stops[i].memberMayLive = true
	}
	return stops
}

func stopsOf(debts []tree.Debt) (stops []PendingStop) {
	for _, d := range debts {
		var note stopNote
		if json.Unmarshal(d.Note, &note) != nil { // the member is writing it
			continue
		}
		needsProof := note.Cleanup.Hooks != nil && note.Cleanup.Hooks.proves()
		if d.Failure == "" && d.Overdue && needsProof {
			d.Failure = unconfirmed
		}
		stops = append(stops, PendingStop{Member: note.Member, Instance: note.Instance, Epoch: note.Epoch, Failure: d.Failure, cleanup: note.Cleanup, debt: d})
	}
	return stops
}

// Await waits until the instance's guard has stopped it, and returns why that has failed. It runs the hooks in place of a guard that was killed.
// For a result of FailedStops, whose member may live, it runs no hook: it only asks the probe, if nothing else is missing.
func (p PendingStop) Await() error {
	if p.memberMayLive {
		return p.askProbe()
	}
	const forTheLease = time.Minute // during which a guard may demote its command, or wait for its turn
	switch err := p.debt.Await(forTheLease + p.cleanup.Within); {
	case errors.Is(err, tree.ErrUnfinished):
		return p.runHooks()
	case err == nil && p.cleanup.Unproven:
		return p.cleanup.run(verbProbe)
	default:
		return err
	}
}

// askProbe returns nil if the probe confirms the stop.
func (p PendingStop) askProbe() error {
	c := p.cleanup
	if !p.debt.OnlyProof || c.Hooks == nil || !c.Hooks.proves() {
		return errors.New(p.Failure)
	}
	onlyProbe := *c.Hooks
	onlyProbe.Demote, onlyProbe.Stop = nil, nil
	onlyProbe.Signs.None = onlyProbe.Signs.None && p.Failure == unconfirmed
	c.Hooks = &onlyProbe
	return c.run(verbProbe)
}

// Retry runs the hooks again, within their timeouts. Call it only when the member has ended, after Await, and not once the member has
// activated the instance anew.
func (p PendingStop) Retry() error {
	if p.cleanup.Hooks != nil { // the stop has failed once, which is a sign
		p.cleanup.Hooks = new(*p.cleanup.Hooks)
		p.cleanup.Hooks.Signs.None = false
	}
	return p.runHooks()
}

func (p PendingStop) runHooks() error {
	if err := p.debt.Sweep(); err != nil {
		return err
	}
	return p.cleanup.run(verbStop)
}

func debtKey(ctx *app.Context) string { return ctx.Member() + " " + ctx.Instance() }

// owe records that the command is about to be active, if a kill may not end it.
func (c *child) owe(ctx *app.Context) {
	does, proves := c.remains(), c.hooks.proves()
	cleansUp := len(does.Stop)+len(does.Lost) > 0 || does.VIP != nil
	if !cleansUp && !does.Roles && !proves {
		return
	}
	note := stopNote{Member: ctx.Member(), Instance: ctx.Instance(), Epoch: ctx.Epoch(), Cleanup: c.cleanupBy(does)}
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
	if ctx.Role() != app.Active || c.around.Roles || !c.hooks.proves() {
		return
	}
	req := request{Verb: verbProve, Proof: &c.hooks, Env: siteEnvironment(siteOf(ctx))}
	_ = c.tell(lineDo + " " + encode(req)) // fails when the guard has ended, which is about to be told
}

// proves reports whether a probe has to confirm the end of the service.
func (h hooks) proves() bool { return len(h.Probe) > 0 && h.NeedsProof }

// settle undoes owe.
func (c *child) settle() { c.slot.Settle() }

// remains is what another guard would have to take down.
func (c *child) remains() around {
	does := c.around
	if does.Roles {
		does.Lease = c.promoted.Load()
		if does.Lease == 0 {
			does.VIP = nil
		}
	}
	return does
}

func (c *child) cleanupBy(does around) cleanup {
	cmd := c.again(context.Background(), does)
	return cleanup{Path: cmd.Path, Args: cmd.Args, Dir: cmd.Dir, Env: cmd.Env, Within: guardAnswer + time.Duration(does.Within)}
}
