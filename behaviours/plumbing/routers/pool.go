// Package routers is not for users. It makes the routers of Proto.Actor end with their parents: a Pool behaves as one supervised actor, and a
// router of WithTie keeps Proto.Actor's other rules.
package routers

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/hostapi"
	"github.com/gendac/gendac/behaviours/plumbing/reasons"
)

// A Runtime is what a Pool needs of package process.
type Runtime interface {
	// Touch is process.Touch.
	Touch(ctx context.Context, pid *actor.PID) error
	// Ended tells the monitors and links of a process that it has ended.
	Ended(proc actor.Process, reason error)
	// PanicError returns the exit reason for the Reason of an actor.Failure, and the stack of the panic. It runs in the turn that has failed.
	PanicError(reason any) (stack fmt.Stringer, _ error)
}

// A Pool makes a router of protoactor behave as one actor.
//
// A router is a proxy process under the spawned name, a head actor NAME/router, and the head's children, its workers; a group router has
// none. The proxy blocks whoever stops it, and answers its parent's end with Terminated while the workers run on. So the name goes
// to an ordinary actor's process, whose mailbox is the pool. PIDs then follow a restart as they do for any actor. The pool keeps these rules:
//
//  1. A Touch is answered when every worker has answered one.
//  2. A worker that panics restarts alone. If it fails its first start or too often, or the last worker ends, the head stops with all workers.
//  3. The name is freed and Terminated is sent only when the head has ended, and the spawn has returned.
//  4. Messages are refused until all workers are spawned, and once the pool stops. A poisoned pool goes on routing, behind the pills.
//  5. A stop waits for the workers' present messages, and a Poison for their backlogs, however long they take.
//     Only a supervisor's Shutdown gives up on them, since a slow job looks like a hung one.
type Pool struct {
	*hostapi.Router
	runtime Runtime
	proc    actor.Process   // the process that has the name
	name    *actor.PID      // the PID in dead letters, which may precede the end of the spawn
	running context.Context // ends when the pool begins to stop; its cause is the exit reason
	cancel  context.CancelCauseFunc

	warning sync.Once

	mu          sync.Mutex
	pid, parent *actor.PID                   // nil until the spawn has returned
	workers     map[*actor.PID]chan struct{} // a channel is closed when its worker has ended
	watchers    []*actor.PID
	wasEmptied  bool // the latest change of workers was the end of the last one
	headEnded   bool
	isOver      bool // the name is free
	isAbandoned bool // the parent no longer waits for the pool
}

// NewPool returns the process that takes the name of a router.
func NewPool(router *hostapi.Router, runtime Runtime) actor.Process {
	p := &Pool{Router: router, runtime: runtime, name: router.System.NewLocalPID(router.ID), workers: map[*actor.PID]chan struct{}{}}
	p.proc = actor.NewActorProcess(p)
	p.running, p.cancel = context.WithCancelCause(context.Background())
	// The Watch comes before anybody can stop the pool: a head that is stopping would answer at once, while it still has its name.
	p.Head.SendSystemMessage(p.HeadPID, &actor.Watch{Watcher: p.name})
	head := p.HeadPID.GetId()
	p.System.ProcessRegistry.LocalPIDs.GetBucket(head).Set(head, &headTap{Process: p.Head, pool: p})
	return p.proc
}

// PoolOf returns nil if a process is not that of a pool.
func PoolOf(proc actor.Process) *Pool {
	p, _ := hostapi.MailboxOf(proc).(*Pool)
	return p
}

// Process returns the process that has the name.
func (p *Pool) Process() actor.Process { return p.proc }

// Attach gives the pool the PID that its spawn has returned, and its parent, which may be nil.
func (p *Pool) Attach(pid, parent *actor.PID) {
	p.mu.Lock()
	p.pid, p.parent = pid, parent
	over, isEmpty := p.headEnded, p.wasEmptied
	p.mu.Unlock()
	if over {
		p.finish()
	} else if isEmpty {
		p.stopWith(reasons.ErrUnknown)
	}
}

// Reason returns why the pool ends, or nil while it runs.
func (p *Pool) Reason() error { return context.Cause(p.running) }

func (p *Pool) stopWith(reason error) {
	p.cancel(reason)
	p.warnOfSlowEnd()
	p.Head.Stop(p.HeadPID)
}

func (p *Pool) finish() {
	p.System.ProcessRegistry.Remove(p.pid)
	p.runtime.Ended(p.proc, p.Reason())
	p.mu.Lock()
	watchers := p.watchers
	p.watchers, p.isOver = nil, true
	p.mu.Unlock()
	slowPools.Delete(p)
	for _, watcher := range watchers {
		p.tellEnd(watcher)
	}
	p.tellEnd(p.parent)
}

func (p *Pool) tellEnd(to *actor.PID) {
	if proc, exists := p.System.ProcessRegistry.Get(to); exists {
		proc.SendSystemMessage(to, &actor.Terminated{Who: p.pid})
	}
}

func (p *Pool) liveWorkers() map[*actor.PID]chan struct{} {
	p.mu.Lock()
	defer p.mu.Unlock()
	return maps.Clone(p.workers)
}

// PostUserMessage routes a message. A Touch and a PoisonPill are for all workers.
func (p *Pool) PostUserMessage(envelope any) {
	msg := actor.UnwrapEnvelopeMessage(envelope)
	_, isTouch := msg.(*actor.Touch)
	pill, isPill := msg.(*actor.PoisonPill)
	switch isStopping := p.running.Err() != nil; {
	case isStopping && (isTouch || isPill): // their senders watch for the end
	case isTouch:
		go p.touchAll(actor.UnwrapEnvelopeSender(envelope))
	case isPill && !p.IsSpawned(): // nothing has been routed
		p.stopWith(reasons.ErrShutdown)
	case pill == promptPill:
		p.poisonWorkers()
	case isPill:
		hostapi.PostWithinLimit(p.poisonBehindBroadcasts) // the sender's next message follows the pills
	case !p.IsSpawned(), isStopping:
		refuseUnrouted(p.System, p.name, envelope)
	default:
		if isBroadcastPill(msg) && len(p.liveWorkers()) > 0 { // the pool ends with its last worker, and a group router does not end
			p.warnOfSlowEnd()
		}
		route(p.System, p.Proxy, p.name, envelope)
	}
}

// touchAtMost is longer than the timeout of any start or check, after which the pool is stopped.
const touchAtMost = 24 * time.Hour

func (p *Pool) touchAll(sender *actor.PID) {
	ctx, cancel := context.WithTimeout(p.running, touchAtMost)
	defer cancel()
	select {
	case <-p.Spawned:
	case <-ctx.Done():
		return
	}
	var touches sync.WaitGroup // side by side, so that the order of a map does not decide when a worker is touched
	for pid, ended := range p.liveWorkers() {
		touches.Go(func() {
			if p.runtime.Touch(ctx, pid) == nil {
				return
			}
			select {
			case <-ended:
			case <-ctx.Done():
			}
		})
	}
	touches.Wait()
	p.mu.Lock()
	who := cmp.Or(p.pid, p.name) // a supervisor knows its child by that pointer
	p.mu.Unlock()
	if ctx.Err() == nil && sender != nil {
		p.System.Root.Send(sender, &actor.Touched{Who: who})
	}
}

// PostSystemMessage keeps the watchers, and learns of the head's end. A Stop does not wait for the workers.
func (p *Pool) PostSystemMessage(msg any) {
	switch msg := msg.(type) {
	case *actor.Stop:
		p.stopWith(reasons.ErrShutdown)
	case *actor.Watch:
		p.mu.Lock()
		over := p.isOver
		if !over && !slices.ContainsFunc(p.watchers, msg.GetWatcher().Equal) {
			p.watchers = append(p.watchers, msg.GetWatcher())
		}
		p.mu.Unlock()
		if over {
			p.tellEnd(msg.GetWatcher())
		}
	case *actor.Unwatch:
		p.mu.Lock()
		defer p.mu.Unlock()
		p.watchers = slices.DeleteFunc(p.watchers, msg.GetWatcher().Equal)
	case *actor.Terminated:
		p.cancel(reasons.ErrUnknown)
		p.mu.Lock()
		p.headEnded = true
		attached := p.pid != nil
		p.mu.Unlock()
		if attached {
			p.finish()
		}
	case actor.SystemMessage, actor.MailboxMessage: // others are for behaviours, and the Touch behind an inspection shows that this is none
		if p.running.Err() == nil { // a late Restart would undo the stop
			p.Head.SendSystemMessage(p.HeadPID, msg)
		}
	}
}

// RegisterHandlers implements actor.Mailbox.
func (*Pool) RegisterHandlers(actor.MessageInvoker, actor.Dispatcher) {}

// Start implements actor.Mailbox.
func (*Pool) Start() {}

// UserMessageCount implements actor.Mailbox. Messages wait at the workers.
func (*Pool) UserMessageCount() int { return 0 }
