package app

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
	"github.com/gendac/gendac/behaviours/plumbing/hostapi"
	"github.com/gendac/gendac/behaviours/plumbing/journal"
	"github.com/gendac/gendac/behaviours/process"
)

// Go cannot end a goroutine, so a tree that does not stop is abandoned:
//
//  1. Its role has ended. An actor that unblocks gets the messages of its stop and no other, spawns nothing, and writes no journal.
//  2. While anything of it runs, the instance does not start again under its epoch, so the epoch fences what it may still write.
//  3. A start under another epoch takes the names of its actors, and their late end leaves those names alone.

// abandonedTrees has the hangs.Hang of each *mailGuard.
var abandonedTrees sync.Map

// hungTrees is hangs.Trees.
func hungTrees(system *actor.ActorSystem) (all []hangs.Hang) {
	for g, hang := range abandonedTrees.Range {
		if g.(*mailGuard).tree.system == system {
			all = append(all, hang.(hangs.Hang))
		}
	}
	slices.SortFunc(all, func(a, b hangs.Hang) int {
		return cmp.Or(a.Since.Compare(b.Since), strings.Compare(a.Instance, b.Instance))
	})
	return all
}

// abandon gives a tree up, and returns an error that says what is left of it.
func (g *mailGuard) abandon(how string) error {
	if known, is := abandonedTrees.Load(g); is { // a stop that is retried
		return fmt.Errorf("app: %s", known.(hangs.Hang).Why)
	}
	g.journals().Close()
	g.tree.halt()
	g.tree.reach(abandoned)
	if kept := g.kept.Load(); kept != nil {
		kept.GiveUp()
		g.role().departure.Succession.Forget(kept)
	}
	busy := g.tree.busy()
	who, blocked := g.blockerOf(busy)
	hang := hangs.Hang{Instance: g.role().Instance(), Since: time.Now(), Why: who + " " + how, Epoch: g.role().Epoch(), HasRun: g.role().stopAwaitsWork.Load()}
	if g.tree.lane.Gate.IsDumpBrief() {
		hang = g.locate(hang, blocked)
	} else {
		time.AfterFunc(longDumpAfter, func() { abandonedTrees.CompareAndSwap(g, hang, g.locate(hang, blocked)) })
	}
	abandonedTrees.Store(g, hang)
	go func() {
		<-g.ended()
		g.releaseName()
		abandonedTrees.Delete(g)
	}()
	failure := fmt.Errorf("app: %s", hang.Why)
	g.role().departure.EndCalls(&process.ExitError{Who: g.route.front(), Reason: failure, Taken: true})
	for _, s := range busy { // their parents can end, and the names that they have registered are free
		process.Abandon(parentContext{s.actor.ctx, s.actor.parent}, s.actor.pid)
	}
	return failure
}

// longDumpAfter lets the failover go before a dump of the stacks that would hold it up.
const longDumpAfter = 3 * time.Second

const noStack = "not found, or left out because a dump of all goroutines could have cost the lease"

// locate logs a hang with its stack, and adds the place where it blocks.
func (g *mailGuard) locate(hang hangs.Hang, blocked stall) hangs.Hang {
	stack := blocked.stack()
	if where := stacks.Where(stack); where != "" {
		hang.Why += ", in " + where
	}
	g.role().Logger().Error("the application's actors are abandoned", slog.String("reason", hang.Why), slog.String("stack", cmp.Or(stack, noStack)))
	return hang
}

// journals returns the fence of the tree's persistent actors.
func (g *mailGuard) journals() *journal.Fence { return &g.role().departure.Journals }

// stillHangs reports whether the tree is abandoned, and something of it still runs.
func (g *mailGuard) stillHangs() bool { return g.tree.has(abandoned) && !g.hasEnded() }

// hasEnded reports whether nothing of the tree runs any more.
func (g *mailGuard) hasEnded() bool {
	select {
	case <-g.ended():
		return true
	default:
		return false
	}
}

// A parentContext is as much of the context of an actor's parent as process.Abandon needs.
type parentContext struct {
	actor.Context
	self *actor.PID
}

func (c parentContext) Self() *actor.PID { return c.self }

// stack returns the stack of the goroutine that runs the message, or "".
func (s stall) stack() string {
	if s.actor == nil {
		return ""
	}
	return s.actor.guard.tree.lane.Gate.StackWith(*s.since, fmt.Sprintf(").receive(%p", s.actor), fmt.Sprintf(").invokeSystem(%p", s.actor))
}

// succeedAbandoned frees the names that abandoned trees of an instance still have, or returns why the instance cannot start.
func succeedAbandoned(role *Context) error {
	for key, hang := range abandonedTrees.Range {
		g := key.(*mailGuard)
		former := g.role()
		if former.System() != role.System() || former.Instance() != role.Instance() {
			continue
		}
		if former.Role() == Active && role.Role() == Active && former.Epoch() == role.Epoch() {
			return fmt.Errorf("app: %s, and may still act under epoch %d: %w", hang.(hangs.Hang).Why, role.Epoch(), ErrCannotStart)
		}
		g.releaseName()
		for _, a := range g.tree.living() {
			a.evict()
		}
	}
	return nil
}

func (a *treeActor) evict() {
	registry := a.guard.tree.system.ProcessRegistry
	if holder, _ := registry.GetLocal(a.pid.GetId()); holder == a.proc {
		a.evicted.Store(true)
		registry.Remove(a.pid)
	}
}

// hideName follows each message of the life cycle. Protoactor may then end the actor, and remove whoever has its name from the registry.
func (a *treeActor) hideName() {
	if a.evicted.Load() && !a.ended.Load() {
		hostapi.SetSelf(a.ctx, a.hiddenPID())
	}
}

// hiddenPID returns a PID that leads to the actor, and whose name nobody has.
func (a *treeActor) hiddenPID() *actor.PID {
	hidden := actor.NewPID(a.pid.GetAddress(), a.pid.GetId()+"~ending")
	hostapi.Pin(hidden, a)
	return hidden
}

// showName undoes hideName for the user's code, and for those who watch the actor.
func (a *treeActor) showName() {
	if a.evicted.Load() {
		hostapi.SetSelf(a.ctx, a.pid)
	}
}
