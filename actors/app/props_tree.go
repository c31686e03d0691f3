package app

import (
	"context"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/asynkron/protoactor-go/actor"
)

// A tree knows every living actor of one activation, also those that a supervisor has abandoned. It is a process that watches each of them
// from before its start, so it adds nothing to the way of a message.
type tree struct {
	system *actor.ActorSystem
	watch  *actor.Watch
	empty  chan struct{} // closed when the tree is halted and all its actors have ended

	mu     sync.Mutex
	actors map[*actor.PID]treeActor
	halted bool
}

// A treeActor is one living actor of a tree.
type treeActor struct {
	proc  actor.Process // nil until its spawn has returned: before that, its mailbox may not be connected
	ended func()        // may be nil
}

var (
	_ actor.Process = (*tree)(nil)

	lastTree atomic.Uint64
)

func newTree(system *actor.ActorSystem) *tree {
	t := &tree{system: system, empty: make(chan struct{}), actors: map[*actor.PID]treeActor{}}
	me, _ := system.ProcessRegistry.Add(t, "gendac/tree/"+strconv.FormatUint(lastTree.Add(1), 36))
	t.watch = &actor.Watch{Watcher: me}
	return t
}

// add enters an actor that is about to start. A Watch through its mailbox could come after a Stop, and would then be answered too early.
func (t *tree) add(c actor.Context, ended func()) {
	c.(actor.MessageInvoker).InvokeSystemMessage(t.watch)
	t.mu.Lock()
	defer t.mu.Unlock()
	t.actors[c.Self()] = treeActor{ended: ended}
}

// spawned notes that the spawn of these actors has returned. In a halted tree it stops them.
func (t *tree) spawned(pids []*actor.PID) {
	for _, pid := range pids {
		proc, registered := t.system.ProcessRegistry.GetLocal(pid.GetId())
		t.mu.Lock()
		a, lives := t.actors[pid]
		if lives && registered {
			a.proc = proc
			t.actors[pid] = a
		}
		halted := t.halted
		t.mu.Unlock()
		if halted && a.proc != nil {
			a.proc.Stop(pid)
		}
	}
}

// halt stops every actor after its present message, without waiting for another. Parents are told first, so that they restart nothing.
func (t *tree) halt() {
	t.mu.Lock()
	if t.halted {
		t.mu.Unlock()
		return
	}
	t.halted = true
	actors := maps.Clone(t.actors)
	t.closeIfEmpty()
	t.mu.Unlock()
	for _, pid := range parentsFirst(actors) {
		if proc := actors[pid].proc; proc != nil {
			proc.Stop(pid)
		}
	}
}

func parentsFirst(actors map[*actor.PID]treeActor) []*actor.PID {
	return slices.SortedFunc(maps.Keys(actors), func(a, b *actor.PID) int { return strings.Compare(a.GetId(), b.GetId()) })
}

// closeIfEmpty is called with mu held.
func (t *tree) closeIfEmpty() {
	select {
	case <-t.empty:
	default:
		if t.halted && len(t.actors) == 0 {
			t.system.ProcessRegistry.Remove(t.watch.GetWatcher())
			close(t.empty)
		}
	}
}

// awaitEmpty waits for the end of a halted tree. If ctx ends first, it names the actors that are left, and returns false.
func (t *tree) awaitEmpty(ctx context.Context) (left string, empty bool) {
	select {
	case <-t.empty:
		return "", true
	case <-ctx.Done():
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	pids := parentsFirst(t.actors)
	switch n := len(pids); n {
	case 0:
		return "", true
	case 1:
		return pids[0].GetId(), false
	default:
		return fmt.Sprintf("%s, with %d more,", pids[n-1].GetId(), n-1), false
	}
}

// SendSystemMessage learns of an actor's end.
func (t *tree) SendSystemMessage(_ *actor.PID, msg any) {
	gone, is := msg.(*actor.Terminated)
	if !is {
		return
	}
	t.mu.Lock()
	a := t.actors[gone.GetWho()]
	delete(t.actors, gone.GetWho())
	t.closeIfEmpty()
	t.mu.Unlock()
	if a.ended != nil {
		a.ended()
	}
}

// SendUserMessage ignores what strays here.
func (*tree) SendUserMessage(*actor.PID, any) {}

// Stop does nothing: a tree ends with its actors.
func (*tree) Stop(*actor.PID) {}

// A childRouter is a router of protoactor that ends with its parent. By itself it would only say so, and keep its name and its workers.
type childRouter struct{ actor.Process }

// tieRouter makes a childRouter of pid, if that is a router which package process has not taken over.
func tieRouter(system *actor.ActorSystem, pid *actor.PID) (tied bool) {
	id := pid.GetId()
	if proc, _ := system.ProcessRegistry.GetLocal(id); reflect.TypeOf(proc).String() == "*router.process" {
		system.ProcessRegistry.LocalPIDs.GetBucket(id).Set(id, childRouter{proc})
		return true
	}
	return false
}

// SendSystemMessage turns the parent's Stop into a real one, which blocks until the workers have ended.
func (r childRouter) SendSystemMessage(pid *actor.PID, msg any) {
	if _, stops := msg.(*actor.Stop); stops {
		go r.Stop(pid)
		return
	}
	r.Process.SendSystemMessage(pid, msg)
}
