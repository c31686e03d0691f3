// Package actortree is not for users: it lists the actors of a process as a tree, for the admin API.
package actortree

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/supervisor"
	"github.com/gendac/gendac/cluster/admin"
)

const (
	mostActors   = 500
	mostChildren = 20
	answerWithin = 500 * time.Millisecond // for the supervisors, and again for the inspections
)

// List returns the actors whose ids contain match. It inspects the given supervisors, those below them, and the actor whose id is match. It
// inspects no others, because a plain Proto.Actor actor logs an error when it is inspected. For n actors it costs time in n log n.
func List(ctx context.Context, system *actor.ActorSystem, match string, supervisors ...*actor.PID) admin.ActorTree {
	tree := arrange(living(system, match))
	restarts := supervised(ctx, system, supervisors)
	ctx, cancel := context.WithTimeout(ctx, answerWithin)
	defer cancel()
	var asked sync.WaitGroup
	for i := range tree.Actors {
		a := &tree.Actors[i]
		if restart, is := restarts[a.ID]; is || a.ID == match {
			a.Restart = restart
			asked.Go(func() { inspect(ctx, system, a) })
		}
	}
	asked.Wait()
	return tree
}

// living returns the ids that contain match.
func living(system *actor.ActorSystem, match string) map[string]bool {
	ids := map[string]bool{}
	for _, bucket := range system.ProcessRegistry.LocalPIDs.LocalPIDs {
		bucket.IterCb(func(id string, p any) {
			if _, is := p.(*actor.ActorProcess); is && strings.Contains(id, match) {
				ids[id] = true
			}
		})
	}
	return ids
}

// arrange makes a tree of ids. The id of a child begins with that of its parent and a slash.
func arrange(ids map[string]bool) admin.ActorTree {
	children := map[string][]string{}
	for _, id := range slices.Sorted(maps.Keys(ids)) {
		parent := id
		for parent != "" && (parent == id || !ids[parent]) {
			parent = parent[:max(0, strings.LastIndexByte(parent, '/'))]
		}
		if id != "" && (parent == "" || len(children[parent]) < mostChildren) {
			children[parent] = append(children[parent], id)
		}
	}
	tree := admin.ActorTree{Total: len(ids)}
	var add func(parent string)
	add = func(parent string) {
		for _, id := range children[parent] {
			if len(tree.Actors) < mostActors {
				tree.Actors = append(tree.Actors, admin.Actor{ID: id, Parent: parent})
				add(id)
			}
		}
	}
	add("")
	return tree
}

// supervised returns the restart rules of the actors in the trees of supervisors, by id. Those at the top have an empty one.
func supervised(ctx context.Context, system *actor.ActorSystem, supervisors []*actor.PID) map[string]string {
	ctx, cancel := context.WithTimeout(ctx, answerWithin)
	defer cancel()
	restarts := map[string]string{}
	var add func(n *supervisor.Node, restart string)
	add = func(n *supervisor.Node, restart string) {
		restarts[n.PID.GetId()] = restart
		for _, child := range n.Children {
			add(child, child.Restart.String())
		}
	}
	for _, pid := range supervisors {
		top, _ := supervisor.Tree(ctx, system, pid) // if it does not answer, its inspection says so
		add(top, "")
	}
	return restarts
}

func inspect(ctx context.Context, system *actor.ActorSystem, a *admin.Actor) {
	info, err := process.Inspect(ctx, system, system.NewLocalPID(a.ID))
	if err != nil {
		a.Err = err.Error()
		return
	}
	a.Behaviour, a.Phase, a.Mailbox, a.Handled, a.LastMessage = info.Behaviour, info.Phase, info.Mailbox, info.Handled, info.LastMessage
	a.Status, _ = info.State.(string) // any other state may share memory with the actor, which goes on
}
