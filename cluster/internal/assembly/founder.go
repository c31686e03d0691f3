package assembly

import (
	"context"
	"log/slog"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/admission"
	"github.com/gendac/gendac/cluster/member"
	"github.com/gendac/gendac/cluster/store"
)

// A cluster without named members is founded by one process, alone; all others are admitted to it.
//
//  1. A process founds only if it has no state, and no process that it knows of is in a cluster.
//  2. It also needs the claim of the arbiter, which is given once, or the word of the user.
//  3. The claim outlives the founder. So a process that reaches nobody waits, whether the others are cut off or dead: it cannot tell.
//  4. The leader renews a claim that the arbiter has lost. The last member of a cluster in memory releases it when it stops in order.
//
// A founder that dies between its claim and its first write leaves a claim without a cluster, which an operator has to release.

// reclaimEvery is how often the leader makes sure that the arbiter has a claim.
const reclaimEvery = time.Minute

// tryToFound founds the cluster if this process may. It returns why not, or nothing if that is not its business.
func (n *Member) tryToFound(ctx context.Context, self admission.Request) (reason string) {
	s, open := n.Specification().Spec, n.cfg.Open
	switch {
	case !s.Nameless():
		return ""
	case s.FrontEnd(open.Type) && !s.FrontEnd(s.VotingTypes()[0]):
		return "there is no cluster yet, and a front end founds none"
	case open.Bootstrap:
	case open.Arbiter == nil:
		return "no member of a cluster has answered. Only if there has never been one: start one process with --bootstrap (Bootstrap in Go), or use Consul"
	case n.found.Load().Source != member.Connected:
		return "there may be no cluster yet, and discovery does not answer"
	default:
		if err := n.claim(ctx, self); err != nil {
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
	return n.cfg.Open.Arbiter.Claim(ctx, member.Member{Name: n.cfg.Name, Addr: self.Addr, Incarnation: n.incarnation})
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

// foundGroup has the first voting member that opens a user's group found it. The cluster's dictionary is the arbiter.
func (n *Member) foundGroup(name string, group *genleader.Group) {
	ctx, cancel := n.lifetime()
	defer cancel()
	for {
		if named(n.group.View().Voters, n.cfg.Name) {
			attempt, done := context.WithTimeout(ctx, petitionWithin)
			won, err := store.ClaimGroup(attempt, n.dict, name, n.member())
			done()
			if err == nil {
				n.groupsMu.Lock()
				defer n.groupsMu.Unlock()
				if won && n.groups[name] == group {
					follows := n.roster.following[name]
					follows.founds = true
					n.roster.following[name] = follows
					n.nominate(group, true)
				}
				return
			}
		}
		select {
		case <-time.After(n.timing().Election):
		case <-group.Done():
			return
		}
	}
}
