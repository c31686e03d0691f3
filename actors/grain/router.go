package grain

import (
	"context"
	"fmt"
	"sync"

	"github.com/asynkron/protoactor-go/cluster"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/entity"
)

// A Router sends the calls of one process to Proto.Actor's cluster or to entities, by kind. Its methods are for any goroutine.
//
// A key is active in both systems if one process calls its entity while another still has, or starts, its grain. To avoid that, finish each
// of these steps on every process before you begin the next on any:
//
//  1. Hold: the process has no call under way, and new calls wait.
//  2. Retire: the process has no grain of the kind, and starts none.
//  3. Move: calls go to the entities, those that have waited too.
//
// A Router remembers nothing across a restart. Call Hold at the start, and then repeat the latest step.
type Router struct {
	kinds sync.Map // by name, *route
}

// NewRouter puts a Router into a configuration. Call it after cluster.Configure with all kinds, and before cluster.New.
func NewRouter(config *cluster.Config) *Router {
	r := &Router{}
	for name, kind := range config.Kinds {
		config.Kinds[name] = r.route(name).hosted.gated(kind)
	}
	former := config.ClusterContextProducer
	config.ClusterContextProducer = func(c *cluster.Cluster) cluster.Context {
		return newCaller(r, c, former(c), cluster.Context.RequestFuture)
	}
	return r
}

// Hold makes this process's calls of a kind wait for Move or Resume, each until its timeout. It returns when the calls that are under way have
// returned. It does not wait for the results of futures. After an error, calls go on waiting.
func (r *Router) Hold(ctx context.Context, kind string) error {
	select {
	case <-r.route(kind).hold():
		return nil
	case <-ctx.Done():
		return fmt.Errorf("grain: calls of %s are still under way: %w", kind, context.Cause(ctx))
	}
}

// Retire stops the grains of a kind that Proto.Actor's cluster runs in this process, and returns when each has terminated. From now on,
// requests that reach the process through that cluster fail with the reason FAILED_PRECONDITION. This process's own calls wait as after Hold.
func (r *Router) Retire(ctx context.Context, kind string) error {
	route := r.route(kind)
	route.hold()
	for _, terminated := range route.hosted.retire() {
		select {
		case <-terminated:
		case <-ctx.Done():
			return fmt.Errorf("grain: grains of %s still run: %w", kind, context.Cause(ctx))
		}
	}
	return nil
}

// Move sends this process's calls of a kind to a group whose application is App. It also begins Retire, if that was not done.
func (r *Router) Move(kind string, to *entity.Group) {
	if to == nil {
		panic("grain: Move(" + kind + ", nil): give entity.In(GROUP, n.Active)")
	}
	route := r.route(kind)
	route.hosted.retire()
	route.release(to)
}

// Resume takes Hold and Retire back. It is safe only while no process has called Move. It does nothing after this process's own Move.
func (r *Router) Resume(kind string) {
	if route := r.route(kind); route.release(nil) {
		route.hosted.resume()
	}
}

func (r *Router) route(kind string) *route {
	found, known := r.kinds.Load(kind)
	if !known {
		found, _ = r.kinds.LoadOrStore(kind, &route{})
	}
	route, _ := found.(*route)
	return route
}

// A route is where this process's calls of one kind go.
type route struct {
	hosted activations

	mu       sync.Mutex
	entities *entity.Group // nil until Move
	released chan struct{} // closed when the hold ends; nil without a hold
	underway int           // calls in Proto.Actor's cluster
	drained  chan struct{} // closed when underway falls to zero; nil if nobody waits for that
}

// hold returns a channel that is closed when no call is under way.
func (r *route) hold() <-chan struct{} {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.released == nil && r.entities == nil {
		r.released = make(chan struct{})
	}
	if r.drained == nil {
		r.drained = make(chan struct{})
	}
	drained := r.drained
	r.noticeDrained()
	return drained
}

func (r *route) noticeDrained() {
	if r.underway == 0 && r.drained != nil {
		close(r.drained)
		r.drained = nil
	}
}

// release ends a hold, with a move if there is a group. It reports whether calls go to Proto.Actor's cluster.
func (r *route) release(to *entity.Group) (unmoved bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if to != nil {
		r.entities = to
	}
	if r.released != nil {
		close(r.released)
		r.released = nil
	}
	return r.entities == nil
}

// enter waits while calls are held. Without a group the call is for Proto.Actor's cluster, and leave must follow.
func (r *route) enter(ctx context.Context) (*entity.Group, error) {
	for {
		r.mu.Lock()
		entities, released := r.entities, r.released
		if entities == nil && released == nil {
			r.underway++
		}
		r.mu.Unlock()
		if released == nil {
			return entities, nil
		}
		select {
		case <-released:
		case <-ctx.Done():
			return nil, fmt.Errorf("%w: the kind is held for a move: %w", active.ErrNobody, context.Cause(ctx))
		}
	}
}

func (r *route) leave() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.underway--
	r.noticeDrained()
}
