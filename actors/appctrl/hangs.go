package appctrl

import (
	"cmp"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/internal/stacks"
	"github.com/gendac/gendac/actors/plumbing/hangs"
	"github.com/gendac/gendac/behaviours/process"
)

// hangGrace keeps a callback that is only just late from raising an alarm.
const hangGrace = time.Second

type hang struct {
	hangs.Hang
	system *actor.ActorSystem
}

// hung has the hang of each *instance that was abandoned, until it ends.
var hung sync.Map

// Hangs returns the abandoned applications of an actor system that have not ended since, the oldest first. It includes hangs.Trees.
func Hangs(system *actor.ActorSystem) []hangs.Hang { return listed(&hung, system, hangs.Trees(system)) }

// slow has the hang of each *instance whose stopwatch has rung, until the callback returns or is abandoned.
var slow sync.Map

// Slow returns the applications of an actor system that have been in their stop, or in one unchecked message, for 12 s, and are still
// waited for. It includes hangs.SlowActors. The oldest comes first.
func Slow(system *actor.ActorSystem) []hangs.Hang {
	return listed(&slow, system, hangs.SlowActors(system))
}

// listed adds an actor system's part of hung or slow to found, and sorts them.
func listed(all *sync.Map, system *actor.ActorSystem, found []hangs.Hang) []hangs.Hang {
	for _, value := range all.Range {
		if h := value.(hang); h.system == system {
			found = append(found, h.Hang)
		}
	}
	slices.SortFunc(found, func(a, b hangs.Hang) int {
		return cmp.Or(a.Since.Compare(b.Since), strings.Compare(a.Instance, b.Instance))
	})
	return found
}

// noteHang records where an abandoned instance blocks. It runs outside of the controller's turn.
func (h *shell) noteHang(i *instance, found hangs.Hang) {
	if i == nil || i.ended.Load() {
		return
	}
	why, stack := "application "+h.cfg.Instance+" hangs", i.stack(h.system, hangGrace)
	if where := stacks.Where(stack); where != "" {
		why += ", in " + where
	}
	h.cfg.Logger.Warn("the application is abandoned", slog.String("instance", h.cfg.Instance), slog.String("reason", why), slog.String("stack", stack))
	found.Since, found.Why = time.Now(), why
	slow.Delete(i)
	hung.Store(i, hang{Hang: found, system: h.system})
	if i.ended.Load() {
		hung.Delete(i)
	}
}

// stack returns the stack of the goroutine that has run the instance's present message for at least a time, or "".
func (i *instance) stack(system *actor.ActorSystem, runsFor time.Duration) string {
	return process.GateOf(system).StackWith(time.Now().Add(-runsFor), fmt.Sprintf(").Receive(%p", i))
}
