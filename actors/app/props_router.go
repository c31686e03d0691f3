package app

import (
	"slices"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/hostapi"
)

// A treeRouter is a router of protoactor within a tree. It stands behind the PID that its spawn has returned, with the rules of a treeActor:
// neither the stops of one tree nor the messages of an abandoned one reach a later tree.
type treeRouter struct {
	guard *mailGuard
	pid   *actor.PID
	proc  actor.Process
}

// addRouter enters what a spawn has returned into the tree, if that is a router.
func (g *mailGuard) addRouter(pid *actor.PID) (isTied bool) {
	t := g.tree
	if _, hasHead := t.system.ProcessRegistry.GetLocal(pid.GetId() + "/router"); !hasHead {
		return false
	}
	r := &treeRouter{guard: g, pid: pid}
	r.proc = r.holder()
	hostapi.Pin(pid, r)
	t.mu.Lock()
	if len(t.routers) == cap(t.routers) {
		living := slices.DeleteFunc(t.routers, func(r *treeRouter) bool { return r.holder() != r.proc })
		t.routers = slices.Grow(living, len(living))
	}
	t.routers = append(t.routers, r)
	t.mu.Unlock()
	if t.has(halted) {
		r.halt()
	}
	return r.isTied()
}

// halt stops the router in place of its parent, which may hang. The next tree needs the name.
func (r *treeRouter) halt() {
	if r.holder() == r.proc {
		r.proc.SendSystemMessage(r.pid, &actor.Stop{})
	}
}

func (r *treeRouter) holder() actor.Process {
	proc, _ := r.guard.tree.system.ProcessRegistry.Get(r.pid)
	return proc
}

// isTied is true for a router that a plain spawn has made. One that package process has spawned is one actor, whose PIDs follow its name.
func (r *treeRouter) isTied() bool {
	_, isActor := r.proc.(*actor.ActorProcess)
	return !isActor
}

func (r *treeRouter) recipient(msg any) actor.Process {
	switch t := r.guard.tree; {
	case t.has(halted) && staysInTree(msg) && r.holder() != r.proc:
		return t.system.DeadLetter
	case r.isTied():
		return r.proc
	default:
		return r.holder()
	}
}

// SendUserMessage implements actor.Process.
func (r *treeRouter) SendUserMessage(pid *actor.PID, msg any) {
	to := r.recipient(msg)
	if r.guard.stillHangs() {
		to = r.guard.tree.system.DeadLetter
	}
	to.SendUserMessage(pid, msg)
}

// SendSystemMessage implements actor.Process.
func (r *treeRouter) SendSystemMessage(pid *actor.PID, msg any) {
	r.recipient(msg).SendSystemMessage(pid, msg)
}

// Stop implements actor.Process.
func (r *treeRouter) Stop(pid *actor.PID) { r.recipient(&actor.Stop{}).Stop(pid) }
