package assembly

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/assembly/admission"
	"github.com/gendac/gendac/cluster/internal/assembly/bootstrap"
	"github.com/gendac/gendac/cluster/member"
)

// Package bootstrap has the rules by which a cluster without named members begins. This file carries them out.

// tryToFound founds the cluster if this process may. It returns why not, or nothing if the answers of the others say that.
func (n *Member) tryToFound(ctx context.Context, self admission.Request, facts bootstrap.Facts) (reason string) {
	s, open, a := n.Specification().Spec, n.cfg.Open, &n.applied
	if !s.Nameless() {
		return ""
	}
	facts.Now, facts.Ineligible = time.Now(), ineligible(s, open.Type)
	facts.Bootstrap = open.Bootstrap || (facts.Bootstrap && a.mandates.Load() > 0) // a mandate must have lasted the whole round
	facts.Arbiter, facts.Discovery = open.Arbiter != nil, n.found.Load().Source == member.Connected
	var verdict bootstrap.Verdict
	a.founder, verdict = a.founder.Judge(facts)
	if verdict.Step == bootstrap.Claim {
		outcome, text := outcomeOf(n.claim(ctx, self))
		a.founder, verdict = a.founder.Claimed(facts, outcome, text)
	}
	a.yields.Store(a.founder.Yields())
	if verdict.Step == bootstrap.Found && a.founds.CompareAndSwap(false, true) {
		n.cfg.Logger.Info("this member founds the cluster")
		n.nominate(n.group, true)
	}
	return verdict.Reason
}

// goesFirst reports whether a process that asks should leave the bootstrap to this one.
func goesFirst(n *Member, asking admission.Request) bool {
	s := n.Specification().Spec
	if !s.Nameless() || !n.cfg.Open.hasArbiter() || ineligible(s, n.cfg.Open.Type) != "" {
		return false
	}
	return bootstrap.Precedence{
		Listed: len(n.found.Load().Members), Age: time.Since(n.made), Yields: n.applied.yields.Load(),
		IsOlder: n.member().Incarnation < asking.Member.Incarnation, OtherIneligible: ineligible(s, asking.Type) != "",
		OtherHasState: !asking.Bootstrapped.IsZero(),
	}.GoesFirst()
}

func outcomeOf(claim error) (_ bootstrap.Outcome, reason string) {
	switch {
	case claim == nil:
		return bootstrap.Won, ""
	case errors.Is(claim, member.ErrFounded):
		return bootstrap.Refused, claim.Error()
	default:
		return bootstrap.Failed, claim.Error()
	}
}

func (n *Member) claim(ctx context.Context, self admission.Request) error {
	claimant := member.Member{Name: n.cfg.Name, Addr: self.Addr, Incarnation: n.incarnation}
	if n.store != nil { // the id lasts as long as the directory: if that has no state, no earlier process with it has founded anything
		claimant.Incarnation = n.store.Log().ID()
	}
	return n.applied.askArbiter(ctx, func(ctx context.Context) error {
		if n.stopping.Load() { // it may have released the claim
			return ErrStopping
		}
		return n.cfg.Open.Arbiter.Claim(ctx, claimant)
	})
}

// askArbiter makes one request at a time, so that no claim overtakes a release.
func (a *application) askArbiter(ctx context.Context, ask func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, petitionWithin)
	defer cancel()
	select {
	case a.arbiterTurn <- struct{}{}:
		defer func() { <-a.arbiterTurn }()
		return ask(ctx)
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (a *Applicant) hasArbiter() bool { return a != nil && a.Arbiter != nil }

// keepClaim repairs a claim that the arbiter has lost, until this member ends. That is the leader's task, and without one every voter's.
func (n *Member) keepClaim() {
	ctx, cancel := n.lifetime()
	defer cancel()
	for {
		select {
		case <-time.After(bootstrap.RepairEvery):
		case <-n.ended:
			return
		}
		view := n.group.View()
		responsible := view.Phase == genleader.Leading || (view.Leader.Name == "" && named(view.Voters, n.cfg.Name))
		if responsible && n.Specification().Spec.Nameless() {
			_ = n.claim(ctx, n.request()) // mostly the founder has it; an outage is an alarm of discovery
		}
	}
}

// releaseClaim lets the next process found a new cluster, if the state ends with this member.
func (n *Member) releaseClaim(ctx context.Context) {
	view := n.group.View()
	last := view.Phase == genleader.Leading && len(view.Voters) == 1 && len(view.Learners) == 0
	if !last || n.store != nil || !n.cfg.Open.hasArbiter() || !n.Specification().Spec.Nameless() {
		return
	}
	if err := n.applied.askArbiter(ctx, n.cfg.Open.Arbiter.Release); err != nil {
		n.cfg.Logger.Warn("the claim to the cluster is not released", slog.Any("err", err))
	}
}
