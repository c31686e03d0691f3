package assembly

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly/admission"
	"github.com/gendac/gendac/cluster/internal/assembly/usergroups"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/member"
)

// ErrRemoved is node.ErrRemoved.
var ErrRemoved = errors.New("node: removed from the cluster")

// ErrRelisted ends a member whose removal was undone after it had begun to stop. It is a failure, so that a service manager restarts it.
var ErrRelisted = fmt.Errorf("%w: its removal was undone while it stopped: start it again", ErrFailed)

// A roster is what a member does about who belongs to the cluster.
type roster struct {
	meeting    sync.Mutex  // held while the transport is told where the members are
	removed    atomic.Bool // this member is on its way out
	toldToStop atomic.Bool // and somebody wants it to end now
	dismissed  atomic.Bool // the member's stop has begun because of its removal

	book    addressBook                 // guarded by meeting
	located atomic.Pointer[member.View] // nil unless the specification has the addresses
	survey  survey

	sightings sightings
	blanks    blanks
}

// lingers implements agent.Config.Lingers.
func (r *roster) lingers(isNeeded bool) bool {
	return isNeeded && r.dismissed.Load() && !r.toldToStop.Load()
}

// confirmWithin bounds one attempt of a removed member to confirm that it has the latest specification.
const confirmWithin = 10 * time.Second

// IsMember says whether a member of that name is heard: the specification has it, or its admission.Standing is enough.
func (n *Member) IsMember(name string) bool {
	s := n.Specification()
	if _, listed := s.Spec.Members[name]; listed {
		return true
	}
	view := n.group.View()
	_, told := n.applied.toldOf(name)
	_, inFile := n.cfg.Own.Spec.Members[name]
	return admission.Standing{
		InGroup: named(view.Voters, name) || named(view.Learners, name),
		Vouched: told || n.roster.survey.addedAfter(s.Number, name),
		InFile:  inFile,
		Led:     view.Leader != genleader.Member{},
	}.Heard()
}

// follow does what a version of the specification means for who belongs to the cluster. It is called in the order of the versions, and
// costs time in the number of members.
func (n *Member) follow(s *store.Specification) {
	n.meet()
	n.transport.Review()
	n.nominate(n.group, n.applied.founds.Load())
	n.Groups.Renominate()
	if _, listed := s.Spec.Members[n.cfg.Name]; !listed && n.cfg.Open == nil && n.roster.removed.CompareAndSwap(false, true) {
		go n.leaveIfRemoved()
	}
}

// meet tells the transport where the members are: where discovery has found them, or, if the specification is all there is to find them,
// where its latest version says.
func (n *Member) meet() {
	n.roster.meeting.Lock() // so that the latest that is known comes last
	defer n.roster.meeting.Unlock()
	addrs := map[string]string{}
	for _, m := range n.found.Load().Members {
		if n.IsMember(m.Name) || (n.cfg.Open == nil && n.stateless()) {
			addrs[m.Name] = m.Addr
		}
	}
	n.addAdmittedAddresses(addrs)
	if n.cfg.Addressed {
		n.addStoredAddresses(addrs)
	}
	if n.cfg.Open != nil && n.stateless() && n.applied.told.Load() == nil {
		clear(addrs) // they would refuse a process that is not admitted
	}
	s := n.Specification()
	maps.DeleteFunc(addrs, func(name, _ string) bool { return n.cfg.linksOnDemand(s, name) })
	n.transport.SetPeers(addrs)
}

// leaveIfRemoved stops this member in order if the latest version of the specification does not have it. What this member knows of the
// dictionary may be old, so it first asks the group. As long as the others cannot do without what it has, it goes on.
func (n *Member) leaveIfRemoved() {
	s := n.awaitDismissal()
	if s == nil {
		return
	}
	reason := fmt.Errorf("%w: the specification version %d has no member %s", ErrRemoved, s.Number, n.cfg.Name)
	n.cfg.Logger.Warn("this member leaves", slog.Any("reason", reason))
	for {
		err := n.stop(context.Background(), false, reason)
		if !errors.Is(err, admin.ErrHeld) {
			if err != nil {
				n.cfg.Logger.Error("stop failed", slog.Any("err", err))
			}
			return
		}
	}
}

// UpToDate says whether this member knows, within a time, of everything that was in the dictionary when it was called.
func (n *Member) UpToDate(ctx context.Context, within time.Duration) bool {
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	index, err := n.group.ReadIndex(ctx)
	if err == nil {
		err = n.group.WaitApplied(ctx, index)
	}
	if err != nil {
		return false
	}
	n.records.CatchUp()
	return true
}

// awaitDismissal returns the confirmed version that removes this member, once the others vote without it. That may take for ever: to end
// earlier would take their majority. It returns nil if a later version lists this member again, or if it has ended.
func (n *Member) awaitDismissal() *store.Specification {
	listed := func(s *store.Specification) bool { _, is := s.Spec.Members[n.cfg.Name]; return is }
	for confirmed := false; ; {
		confirmed = confirmed || n.UpToDate(context.Background(), confirmWithin)
		switch s := n.Specification(); {
		case listed(s):
			n.roster.removed.Store(false)
			if listed(n.Specification()) || !n.roster.removed.CompareAndSwap(false, true) { // else follow has left a new removal to this loop
				return nil
			}
			confirmed = false
		case confirmed && isDismissed(n.group, n.Groups, n.timing().Lease) && !listed(n.Specification()):
			return s
		}
		select {
		case <-time.After(n.timing().Heartbeat):
		case <-n.ended:
			return nil
		}
	}
}

// needsVote reports whether the cluster's group or a user's may still depend on the vote of this member.
func needsVote(cluster *genleader.Group, users *usergroups.Set) bool {
	view := cluster.View()
	return view.Changing || named(view.Voters, cluster.Member().Name) || !users.Dismisses(usergroups.VotesWithout)
}

// isDismissed reports whether no group needs the vote of this member, not even after a crash. It waits that long for each group's answer.
func isDismissed(cluster *genleader.Group, users *usergroups.Set, within time.Duration) bool {
	knows := func(group *genleader.Group) bool { return usergroups.VotersKnowOfDemotion(group, within) }
	if needsVote(cluster, users) || !knows(cluster) || !users.Dismisses(knows) {
		return false
	}
	return !needsVote(cluster, users) // a leader may have been elected by its vote meanwhile
}

// keepVoting holds a removed member at the end of its stop, for as long as it has its vote back. It takes that back when a voter is
// lost while the instances stop, or while the member stays for routers. If a later version lists the member again, it must give up its
// votes like any other that stops. A call of Stop ends the wait.
//
// The proof of its dismissal holds for the version dismissedBy. A vote that was only taken back needs no new proof: it makes an even number
// of voters odd, which leaves the size of their majority as it is.
func (n *Member) keepVoting(dismissedBy uint64) {
	for !n.roster.toldToStop.Load() {
		mayHaveVoted := needsVote(n.group, n.Groups) || n.Specification().Number != dismissedBy
		if _, listed := n.Specification().Spec.Members[n.cfg.Name]; listed {
			if n.giveUpVotesAgain() {
				return
			}
		} else if !mayHaveVoted || isDismissed(n.group, n.Groups, n.timing().Lease) {
			return
		}
		select {
		case <-time.After(n.timing().Heartbeat):
		case <-n.group.Done():
			return
		}
	}
}

// giveUpVotesAgain reports whether all groups have released this member. It was no candidate when its stop began, so it gave up
// nothing then, and may have been promoted since.
func (n *Member) giveUpVotesAgain() bool {
	ctx, cancel := context.WithTimeout(context.Background(), holdUp)
	defer cancel()
	answer := make(chan error, 1)
	go func() { answer <- giveUpVotesIn(ctx, n.openGroups()) }()
	for !n.roster.toldToStop.Load() {
		select {
		case held := <-answer:
			if held != nil {
				n.cfg.Logger.Warn("stop held", slog.Any("err", held))
			}
			return held == nil
		case <-time.After(n.timing().Heartbeat):
		}
	}
	return false
}

// Discovered takes the latest view of discovery. Call it from one goroutine, after Connect.
func (n *Member) Discovered(view member.View) {
	n.onsets.discovery.note(view.Err != nil, n.cfg.Now())
	n.found.Store(&view)
	n.meet()
}
