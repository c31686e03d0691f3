package appctrl

import (
	"log/slog"
	"sync"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/internal/departure"
	"github.com/gendac/gendac/actors/internal/stacks"
	"github.com/gendac/gendac/actors/plumbing/hangs"
)

// A stopwatch lists an instance in Slow while one message or its stop takes long.
type stopwatch struct {
	instance *instance

	mu    sync.Mutex
	timer *time.Timer
	role  *app.Context // nil between two callbacks
	doing string
}

// timed starts the instance's stopwatch, which the caller has to stop.
func (i *instance) timed(doing string, slowAfter time.Duration) *stopwatch {
	if i.stopwatch == nil {
		i.stopwatch = &stopwatch{instance: i}
	}
	w := i.stopwatch
	w.mu.Lock()
	defer w.mu.Unlock()
	w.role, w.doing = i.ctx, doing
	if w.timer == nil {
		w.timer = time.AfterFunc(slowAfter, w.ring)
	} else {
		w.timer.Reset(slowAfter)
	}
	return w
}

func (w *stopwatch) stop() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.role = nil
	if !w.timer.Stop() {
		slow.Delete(w.instance)
	}
}

func (w *stopwatch) ring() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.role == nil {
		return
	}
	who, stack := "application "+w.role.Instance(), ""
	if tree := departure.Of(w.role).Tree(); tree != nil {
		who, stack = tree.Blocker()
	} else {
		stack = w.instance.stack(w.role.System(), departure.SlowAfter)
	}
	why := who + " is slow " + w.doing
	if where := stacks.Where(stack); where != "" {
		why += ", in " + where
	}
	w.role.Logger().Warn("the application is slow, and is waited for", slog.String("reason", why), slog.String("stack", stack))
	w.timer.Stop() // the next callback may have set it again, and stop has to see that it has rung
	slow.Store(w.instance, hang{Hang: hangs.Hang{Instance: w.role.Instance(), Since: time.Now(), Why: why}, system: w.role.System()})
}
