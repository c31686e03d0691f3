package procguard

import (
	"encoding/json"
	"errors"
	"os"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/internal/tree"
)

type debt = tree.Debt

// unconfirmed is the Failure of a service whose probe has not confirmed its end within the lease.
const unconfirmed = "its lease is over, and its probe has not yet reported role=stopped or role=standby"

// PendingStops takes the Ledger of a process that has ended, and returns the instances that it has left active, or has failed to stop.
func PendingStops(ledger *os.File) []PendingStop {
	return stopsOf(tree.Debts(ledger, SinceBoot(), false))
}

// FailedStops returns those of the PendingStops that have a Failure. A stop that a probe has to confirm has one from the end of the lease
// until that confirmation, even if its hooks still run. FailedStops is also safe while the ledger's process lives.
func FailedStops(ledger *os.File) []PendingStop {
	stops := slices.DeleteFunc(stopsOf(tree.Debts(ledger, SinceBoot(), true)), func(p PendingStop) bool { return p.Failure == "" })
	for i := range stops {
		stops[i].memberMayLive = true
	}
	return stops
}

func stopsOf(debts []tree.Debt) (stops []PendingStop) {
	for _, d := range debts {
		var note StopNote
		if json.Unmarshal(d.Note, &note) != nil { // the member is writing it
			continue
		}
		needsProof := note.Cleanup.Hooks != nil && note.Cleanup.Hooks.Proves()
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
		return p.cleanup.Run(VerbProbe)
	default:
		return err
	}
}

// askProbe returns nil if the probe confirms the stop.
func (p PendingStop) askProbe() error {
	c := p.cleanup
	if !p.debt.OnlyProof || c.Hooks == nil || !c.Hooks.Proves() {
		return errors.New(p.Failure)
	}
	onlyProbe := *c.Hooks
	onlyProbe.Demote, onlyProbe.Stop = nil, nil
	onlyProbe.Signs.None = onlyProbe.Signs.None && p.Failure == unconfirmed
	c.Hooks = &onlyProbe
	return c.Run(VerbProbe)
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
	return p.cleanup.Run(VerbStop)
}
