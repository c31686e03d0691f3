package departure

import (
	"context"
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/process"
)

// openCalls are the calls that user code has seen, and that may lack their answers.
type openCalls []process.From

func (c *openCalls) add(call process.From) {
	if len(*c) == cap(*c) {
		*c = slices.DeleteFunc(*c, isOver)
		*c = slices.Grow(*c, len(*c)) // so the search costs each call a constant time
	}
	*c = append(*c, call)
}

func isOver(call process.From) bool { return !call.Waits() }

func (d *Departure) openCalls() []process.From {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.calls = slices.DeleteFunc(d.calls, isOver)
	return slices.Clone(d.calls)
}

// AwaitCalls returns when all open calls have their answers, when the drain is over, or when ctx ends.
func (d *Departure) AwaitCalls(ctx context.Context) {
	for _, call := range d.openCalls() {
		for call.Waits() && ctx.Err() == nil && d.Phase() == Draining {
			time.Sleep(time.Millisecond)
		}
	}
}

// EndCalls answers the open calls with an error. They may have been handled.
func (d *Departure) EndCalls(failure *process.ExitError) {
	for _, call := range d.openCalls() {
		process.Respond(call, nil, failure)
	}
}
