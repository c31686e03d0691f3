package departure

import (
	"context"
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/process"
)

// A Caller waits for the answer to a request that user code has seen.
type Caller interface {
	// Waits reports whether the caller may still take an answer.
	Waits() bool
}

// callers are those who may lack their answers.
type callers[C Caller] []C

func (c *callers[C]) add(caller C) {
	if len(*c) == cap(*c) {
		c.prune()
		*c = slices.Grow(*c, len(*c)) // so the search costs each call a constant time
	}
	*c = append(*c, caller)
}

func (c *callers[C]) prune() {
	*c = slices.DeleteFunc(*c, func(caller C) bool { return !caller.Waits() })
}

// Await notes a caller that cannot be told of an uncertain end, as a future cannot.
func (d *Departure) Await(future Caller) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.futures.add(future)
}

func (d *Departure) openCalls() (calls []process.From, futures []Caller) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.calls.prune()
	d.futures.prune()
	return slices.Clone(d.calls), slices.Clone(d.futures)
}

// AwaitCalls returns when all open calls and futures have their answers, when the drain is over, or when ctx ends.
func (d *Departure) AwaitCalls(ctx context.Context) {
	calls, all := d.openCalls()
	for _, call := range calls {
		all = append(all, call)
	}
	for _, caller := range all {
		for caller.Waits() && ctx.Err() == nil && d.Phase() == Draining {
			time.Sleep(time.Millisecond)
		}
	}
}

// EndCalls answers the open calls with an error. They may have been handled.
func (d *Departure) EndCalls(failure *process.ExitError) {
	calls, _ := d.openCalls()
	for _, call := range calls {
		process.Respond(call, nil, failure)
	}
}
