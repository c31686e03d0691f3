package assembly

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/admission"
	"github.com/gendac/gendac/cluster/member"
)

// A cluster without named members is founded by one process, alone; all others are admitted to it.
//
//  1. A process founds only if it has no state, and no process that it knows of is in a cluster.
//  2. It also needs the claim of the arbiter, which is given once, or the word of the user. That word may be left over from the first start,
//     so it does not count against another's claim, or while an address of Join is silent, and the process first listens for members.
//  3. The claim outlives the founder. So a process that reaches nobody waits, whether the others are cut off or dead: it cannot tell.
//  4. The leader renews a claim that the arbiter has lost. The last member of a cluster in memory releases it when it stops in order.
//
// A founder that dies before its first write gets the claim again when it restarts with its directory. If that is gone too, nobody can tell
// that it has acknowledged nothing, and an operator has to release the claim.

// reclaimEvery is how often the leader makes sure that the arbiter has a claim.
const reclaimEvery = time.Minute

// tryToFound founds the cluster if this process may. It returns why not, or nothing if that is not its business. Silent is an address of
// Join that has not answered, if there is one.
func (n *Member) tryToFound(ctx context.Context, self admission.Request, silent string) (reason string) {
	s, open := n.Specification().Spec, n.cfg.Open
	switch {
	case !s.Nameless():
		return ""
	case s.FrontEnd(open.Type) && !s.FrontEnd(s.VotingTypes()[0]):
		return "there is no cluster yet, and a front end founds none"
	case open.Bootstrap && silent != "":
		return "it bootstraps only when all addresses of --join answer that they are in no cluster, and " + silent + " does not answer"
	case open.Arbiter == nil && open.Bootstrap:
	case open.Arbiter == nil:
		return "no member of a cluster has answered. Only if there has never been one: start one process with --bootstrap (Bootstrap in Go), or use Consul"
	case n.found.Load().Source != member.Connected:
		return "there may be no cluster yet, and discovery does not answer"
	default:
		err := n.claim(ctx, self)
		overruled := open.Bootstrap && !errors.Is(err, member.ErrFounded) // the process may lack the right to claim
		if err != nil && !overruled {
			return err.Error()
		}
	}
	if n.applied.founds.CompareAndSwap(false, true) {
		n.cfg.Logger.Info("this member founds the cluster")
		n.nominate(n.group, true)
	}
	return "it founds the cluster"
}

func (n *Member) claim(ctx context.Context, self admission.Request) error {
	ctx, cancel := context.WithTimeout(ctx, petitionWithin)
	defer cancel()
	claimant := member.Member{Name: n.cfg.Name, Addr: self.Addr, Incarnation: n.incarnation}
	if n.store != nil { // the id lasts as long as the directory: if that has no state, no earlier process with it has founded anything
		claimant.Incarnation = n.store.Log().ID()
	}
	return n.cfg.Open.Arbiter.Claim(ctx, claimant)
}

func (n *Member) hasArbiter() bool {
	return n.cfg.Open != nil && n.cfg.Open.Arbiter != nil && n.Specification().Spec.Nameless()
}

// keepClaim renews the claim while this member leads, until it ends.
func (n *Member) keepClaim() {
	ctx, cancel := n.lifetime()
	defer cancel()
	for {
		select {
		case <-time.After(reclaimEvery):
		case <-n.ended:
			return
		}
		if n.group.View().Phase == genleader.Leading && !n.stopping.Load() {
			_ = n.claim(ctx, n.request()) // mostly the founder has it; an outage is an alarm of discovery
		}
	}
}

// releaseClaim lets the next process found a new cluster, if the state ends with this member.
func (n *Member) releaseClaim(ctx context.Context) {
	view := n.group.View()
	last := view.Phase == genleader.Leading && len(view.Voters) == 1 && len(view.Learners) == 0
	if !last || n.store != nil || !n.hasArbiter() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, petitionWithin)
	defer cancel()
	if err := n.cfg.Open.Arbiter.Release(ctx); err != nil {
		n.cfg.Logger.Warn("the claim to the cluster is not released", slog.Any("err", err))
	}
}
