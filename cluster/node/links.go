package node

import (
	"context"
	"fmt"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/control/laststop"
	"github.com/gendac/gendac/cluster/internal/control/memberguard"
	"github.com/gendac/gendac/cluster/internal/links/join"
	"github.com/gendac/gendac/cluster/internal/links/remoting"
	"github.com/gendac/gendac/cluster/model"
)

// links is the assembly.Transport over sockets.
type links struct {
	*remoting.Remoting
	guard *memberguard.Guard // nil: there is none
	lease func() time.Duration
}

// Send implements assembly.Transport.
func (l links) Send(to string, frame []byte) error { return l.Remoting.Send(to, groupKind, frame) }

// SendControl implements assembly.Transport.
func (l links) SendControl(to string, frame []byte) error {
	return l.Remoting.SendControl(to, groupKind, frame)
}

// SetPeers implements assembly.Transport. It is called for each version of the specification too.
func (l links) SetPeers(addrs map[string]string) {
	l.Remoting.SetPeers(addrs)
	if l.guard != nil {
		l.guard.SetLease(l.lease())
		l.guard.Meet(addrs)
	}
}

// listen connects remoting to the group, then opens it.
func (n *Node) listen() {
	n.remoting.Handle(groupKind, func(from model.Member, body []byte) { n.core.Hub().Deliver(genleader.Member(from), body) })
	n.remoting.Handle(alarmsKind, func(_ model.Member, body []byte) { n.core.HearAlarms(body) })
	n.remoting.Answer(join.Question, n.tellSpecification)
	n.answerApplicants()
	n.remoting.Answer(checkupKind, n.tellCheckup)
	n.remoting.Answer(forwardKind, n.ofMembers(n.tellForwarded()))
	n.remoting.Answer(failKind, n.ofMembers(n.obeyFail))
	n.remoting.Answer(laststop.Question, n.ofMembers(func(ctx context.Context, from string, claim []byte) ([]byte, error) {
		return hearLastStop(ctx, n.core, from, claim)
	}))
	n.remoting.Answer(laststop.Listening, n.ofMembers(func(_ context.Context, from string, listeners []byte) ([]byte, error) {
		return nil, hearListeners(n.core, n.survivors, from, listeners)
	}))
	n.remoting.Links(func(ev remoting.LinkEvent) {
		n.telemetry.Link(ev)
		switch ev := ev.(type) {
		case remoting.LinkUp:
			n.core.Hub().LinkUp(genleader.Member(ev.Peer))
		case remoting.LinkDown:
			n.core.Hub().LinkDown(genleader.Member(ev.Peer), ev.Refused)
			if ev.Ended {
				n.core.Hub().ProvenEnd(genleader.Member(ev.Peer))
			}
		case remoting.Namesake:
			n.namesakes.note(ev, n.cfg.now())
		case remoting.Replaced:
			n.core.Fail(fmt.Errorf("%w: %s has met it", genleader.ErrSuperseded, ev.Peer.Name))
		}
	})
	n.remoting.Open()
}
