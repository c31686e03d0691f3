package app

import (
	"cmp"
	"context"
	"fmt"

	"github.com/gendac/gendac/behaviours/process"
)

// Promoted tells each actor of a Warm application that the instance is active. It comes once, as a *Promoted, and before any call. An actor
// that starts in an active instance gets it right after *actor.Started. From returns the Context of the active role by then.
type Promoted struct{ Start }

// A promotion becomes Promoted, unless the actor has had that.
type promotion struct{}

func (a *treeActor) promote() {
	g := a.guard
	isDue := g.declared.Warm && !a.promoted
	if now := g.entry.Load(); isDue && now.role.Active() && g.failure() == nil {
		a.promoted = true
		a.isStarting.Store(true)
		defer a.isStarting.Store(false)
		a.deliver(&Promoted{now.start}, nil)
	}
}

// promote gives the tree of a standby the active role, once the goroutines of the standby have ended. It ends a tree with a persistent actor
// instead: that actor has replayed its journal before the former active's last events, and would replace them.
func (g *mailGuard) promote(role *Context, s Start) (hasEnded bool, err error) {
	select {
	case <-g.role().workEnded():
	case <-role.Done():
		return false, fmt.Errorf("app: a function of Go of the standby has not returned: %w", context.Cause(role))
	}
	g.journals().Close()
	if g.journals().HasWriters() {
		err = g.end()
		return err == nil, err
	}
	g.enter(role, s)
	for _, a := range g.tree.living() {
		a.proc.SendUserMessage(a.pid, promotion{})
	}
	return false, nil
}

// awaitPromoted returns when the actors that get calls have handled Promoted. A top actor with inherited mail has had that in its start, and
// would answer only after the mail.
func (g *mailGuard) awaitPromoted(ctx context.Context) error {
	mail := g.inherited.Load()
	mail.release() // a child may ask the top actor
	for _, a := range g.fronts() {
		if mail == nil || !a.isTop {
			_ = process.Touch(ctx, g.tree.system, a.pid) // a child's end is its supervisor's business
		}
	}
	if mail != nil { // a failure in that mail is a crash, and no failed start
		return nil
	}
	err := process.Touch(ctx, g.tree.system, g.top.Load())
	return cmp.Or(g.failure(), err)
}
