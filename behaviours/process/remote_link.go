package process

import (
	"errors"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process/internal/protocol"
)

// A remoteLink stands for the actor at the other member's end of a link, and has that actor's entry in the table of links.
type remoteLink protocol.Link

var _ actor.Process = (*remoteLink)(nil)

func (f *remoteLink) link() *protocol.Link { return (*protocol.Link)(f) }

// linkRemote binds an actor of ours to one of another member.
func (p *plane) linkRemote(me named, target *actor.PID) {
	t := p.connection.Load()
	if t == nil {
		p.refuseLink(me, target, ErrNodeDown)
		return
	}
	if l := t.port.NewLink(me.pid, target); p.bind(me, named{pid: target, proc: (*remoteLink)(l)}) { // else they are linked already
		l.Begin()
	}
}

// bind enters a link to a remote actor and says whether it is new.
func (p *plane) bind(me, remote named) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	for k := range p.links[me.proc] {
		other := k.other(me.proc)
		if _, isRemote := other.proc.(*remoteLink); isRemote && samePID(other.pid, remote.pid) {
			return false
		}
	}
	k := &link{a: me, b: remote}
	p.addLink(me.proc, k)
	p.addLink(remote.proc, k)
	return true
}

// Link implements protocol.Local.
func (t *connection) Link(l *protocol.Link, from *actor.PID, target string) bool {
	pt, isNew := t.plane.link(named{pid: from, proc: (*remoteLink)(l)}, actor.NewPID(t.plane.system.Address(), target))
	switch {
	case pt == nil:
		l.Leave(ErrNoProc)
	case isNew:
		pt.watch()
	}
	return pt != nil
}

// Unlink implements protocol.Local.
func (t *connection) Unlink(l *protocol.Link) {
	p, f := t.plane, (*remoteLink)(l)
	p.mu.Lock()
	defer p.mu.Unlock()
	for k := range p.links[f] {
		p.dropLink(k.other(f).proc, k)
		p.dropLink(f, k)
	}
}

// Exit implements protocol.Local.
func (t *connection) Exit(l *protocol.Link, reason error) {
	p, f := t.plane, (*remoteLink)(l)
	p.mu.Lock()
	due := p.takeLinks(f)
	var twins []*remoteLink
	if !errors.Is(reason, ErrNoProc) {
		twins = p.takeTwins(due, f)
	}
	p.mu.Unlock()
	for _, twin := range twins {
		twin.link().Finish()
	}
	signalAll(due, f, reason)
}

// takeTwins removes the other links between the same two actors, which exist if both actors linked at the same moment.
// The plane is locked.
func (p *plane) takeTwins(due []*link, f *remoteLink) (twins []*remoteLink) {
	for _, k := range due {
		here, remote := k.other(f).proc, k.other(k.other(f).proc)
		for other := range p.links[here] {
			end := other.other(here)
			if twin, ok := end.proc.(*remoteLink); ok && other != k && samePID(end.pid, remote.pid) {
				p.dropLink(here, other)
				p.dropLink(twin, other)
				twins = append(twins, twin)
			}
		}
	}
	return twins
}

// SendUserMessage takes the end of the actor here.
func (f *remoteLink) SendUserMessage(_ *actor.PID, msg any) {
	if x, ok := msg.(*Exited); ok {
		f.link().Local().Unlink(f.link())
		f.link().Leave(x.Reason)
	}
}

// SendSystemMessage ignores what strays here.
func (f *remoteLink) SendSystemMessage(*actor.PID, any) {}

// Stop does nothing: it ends with its link.
func (f *remoteLink) Stop(*actor.PID) {}
