package process

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/asynkron/protoactor-go/actor"
)

// A pool makes a router of protoactor behave as one actor.
//
// A router is a proxy process under the spawned name, a head actor NAME/router, and the head's children, its workers; a group router has
// none. The proxy blocks whoever stops it, and answers its parent's end with Terminated while the workers run on. So a pool takes the
// proxy's place in the registry, and keeps these rules:
//
//  1. A Touch is answered when every worker has answered one.
//  2. The failure of a worker, or the end of the last one, stops the head, and with it all workers.
//  3. The name is freed and Terminated is sent only when the head has ended, and the spawn has returned.
type pool struct {
	plane       *plane
	proxy, head actor.Process
	headPID     *actor.PID
	running     context.Context // ends when the pool begins to stop; its cause is the exit reason
	cancel      context.CancelCauseFunc

	mu          sync.Mutex
	pid, parent *actor.PID                   // nil until the spawn has returned
	workers     map[*actor.PID]chan struct{} // a channel is closed when its worker has ended
	watchers    []*actor.PID
	headEnded   bool
}

var _ actor.Process = (*pool)(nil)

const headSuffix = "/router"

// poolAt returns the pool of the router that has id, and makes it at the first call. It returns nil if id is not a router's.
func poolAt(system *actor.ActorSystem, id string) *pool {
	registry := system.ProcessRegistry
	proxy, exists := registry.GetLocal(id)
	switch proxy := proxy.(type) {
	case *pool:
		return proxy
	case *actor.ActorProcess:
		return nil
	}
	headPID := system.NewLocalPID(id + headSuffix)
	head, hasHead := registry.GetLocal(headPID.GetId())
	if !exists || !hasHead {
		return nil
	}
	p := &pool{plane: planeOf(system), proxy: proxy, head: head, headPID: headPID, workers: map[*actor.PID]chan struct{}{}}
	p.running, p.cancel = context.WithCancelCause(context.Background())
	// The Watch comes before anybody can stop the pool: a head that is stopping would answer at once, while it still has its name.
	head.SendSystemMessage(headPID, &actor.Watch{Watcher: system.NewLocalPID(id)})
	registry.LocalPIDs.GetBucket(id).Set(id, p)
	registry.LocalPIDs.GetBucket(headPID.GetId()).Set(headPID.GetId(), &headTap{Process: head, pool: p})
	return p
}

// A spawnRecord finds out what one spawn has made: an actor, or a router.
type spawnRecord struct {
	self *actor.PID // the child's PID; nil for a router, and if a spawn function has ignored the Props
	pool *pool
}

// note is called before each actor of the spawn starts. It reports whether that actor is the child itself.
func (r *spawnRecord) note(made actor.Context) bool {
	if id, belowHead := strings.CutSuffix(made.Parent().GetId(), headSuffix); belowHead {
		if p := poolAt(made.ActorSystem(), id); p != nil {
			r.pool = p
			p.mu.Lock()
			defer p.mu.Unlock()
			p.workers[made.Self()] = make(chan struct{})
			return false
		}
	}
	if r.self != nil {
		return false
	}
	r.self = made.Self()
	return true
}

// router returns the pool if the spawn that has returned pid has made a router. The caller must then call attach.
func (r *spawnRecord) router(system *actor.ActorSystem, pid *actor.PID) *pool {
	if r.self != nil || r.pool != nil {
		return r.pool
	}
	return poolAt(system, pid.GetId())
}

// attach gives the pool the PID that its spawn has returned, and its parent, which may be nil.
func (p *pool) attach(pid, parent *actor.PID) {
	p.mu.Lock()
	p.pid, p.parent = pid, parent
	over := p.headEnded
	p.mu.Unlock()
	if over {
		p.finish()
	}
}

// reason returns why the pool ends, or nil while it runs.
func (p *pool) reason() error { return context.Cause(p.running) }

func (p *pool) stopWith(reason error) {
	p.cancel(reason)
	p.head.Stop(p.headPID)
}

func (p *pool) finish() {
	p.plane.system.ProcessRegistry.Remove(p.pid)
	p.plane.fire(p, p.reason())
	p.plane.fire(p.proxy, p.reason()) // monitors from before the first worker
	p.mu.Lock()
	watchers := p.watchers
	p.watchers = nil
	p.mu.Unlock()
	for _, watcher := range watchers {
		p.tellEnd(watcher)
	}
	p.tellEnd(p.parent)
}

func (p *pool) tellEnd(to *actor.PID) {
	if proc, exists := p.plane.system.ProcessRegistry.Get(to); exists {
		proc.SendSystemMessage(to, &actor.Terminated{Who: p.pid})
	}
}

func (p *pool) liveWorkers() map[*actor.PID]chan struct{} {
	p.mu.Lock()
	defer p.mu.Unlock()
	return maps.Clone(p.workers)
}

// SendUserMessage routes a message. A Touch and a PoisonPill are for all workers.
func (p *pool) SendUserMessage(pid *actor.PID, envelope any) {
	if p.running.Err() != nil {
		p.tooLate(pid, envelope)
		return
	}
	switch actor.UnwrapEnvelopeMessage(envelope).(type) {
	case *actor.Touch:
		go p.touchAll(pid, actor.UnwrapEnvelopeSender(envelope))
	case *actor.PoisonPill:
		workers := p.liveWorkers()
		for worker := range workers {
			p.plane.system.Root.Poison(worker)
		}
		if len(workers) == 0 {
			p.Stop(pid)
		}
	default:
		route(p.plane.system, p.proxy, pid, envelope)
	}
}

// tooLate passes a message on to the process that has the name by now, because a PID remembers a pool for ever.
func (p *pool) tooLate(pid *actor.PID, envelope any) {
	next, exists := p.plane.system.ProcessRegistry.GetLocal(pid.GetId())
	_, isPill := actor.UnwrapEnvelopeMessage(envelope).(*actor.PoisonPill)
	bypassesPool := isPill && isRouter(next) // the router would free its name later, when another pool may have it
	if exists && next != actor.Process(p) && !bypassesPool {
		sendTo(p.plane.system, next, pid, envelope)
		return
	}
	refuseUnrouted(p.plane.system, pid, envelope)
}

// touchAtMost is longer than the timeout of any start or check, after which the pool is stopped.
const touchAtMost = 24 * time.Hour

func (p *pool) touchAll(pid, sender *actor.PID) {
	ctx, cancel := context.WithTimeout(p.running, touchAtMost)
	defer cancel()
	var touches sync.WaitGroup // side by side, so that the order of a map does not decide when a worker is touched
	for worker, ended := range p.liveWorkers() {
		touches.Go(func() {
			if Touch(ctx, p.plane.system, worker) == nil {
				return
			}
			select {
			case <-ended:
			case <-ctx.Done():
			}
		})
	}
	touches.Wait()
	if ctx.Err() == nil && sender != nil {
		p.plane.system.Root.Send(sender, &actor.Touched{Who: pid})
	}
}

// SendSystemMessage keeps the watchers, and learns of the head's end.
func (p *pool) SendSystemMessage(pid *actor.PID, msg any) {
	switch msg := msg.(type) {
	case *actor.Stop:
		p.Stop(pid)
	case *actor.Watch:
		p.mu.Lock()
		over := p.headEnded && p.pid != nil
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
		p.cancel(ErrUnknown)
		p.mu.Lock()
		p.headEnded = true
		attached := p.pid != nil
		p.mu.Unlock()
		if attached {
			p.finish()
		}
	case *probe: // the Touch that follows shows that a router cannot be inspected
	default:
		p.proxy.SendSystemMessage(pid, msg)
	}
}

// Stop stops all workers, and does not wait for them.
func (p *pool) Stop(*actor.PID) { p.stopWith(ErrShutdown) }

// A headTap stands before the head of a pool, and reads what the workers tell their parent.
type headTap struct {
	actor.Process
	pool *pool
}

// SendSystemMessage keeps a worker's failure from the head, which would restart that worker alone.
func (t *headTap) SendSystemMessage(pid *actor.PID, msg any) {
	switch msg := msg.(type) {
	case *actor.Failure:
		t.pool.stopWith(reasonOf(msg.Reason))
		return
	case *actor.Terminated:
		t.pool.workerEnded(msg.GetWho())
	}
	t.Process.SendSystemMessage(pid, msg)
}

func (p *pool) workerEnded(worker *actor.PID) {
	p.mu.Lock()
	ended, ours := p.workers[worker]
	delete(p.workers, worker)
	last := len(p.workers) == 0
	p.mu.Unlock()
	if !ours {
		return
	}
	if last {
		p.stopWith(ErrUnknown)
	}
	close(ended)
}
