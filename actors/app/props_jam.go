package app

import (
	"cmp"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/outcome"
	"github.com/gendac/gendac/behaviours/process"
)

// refusalPause keeps callers that retry at once from taking the processor that the backlog needs.
const refusalPause = time.Second

var errJammed = fmt.Errorf("%w: the application works off a backlog", process.ErrOverload)

// A jamWatch looks for an outcome.Jam in a tree.
type jamWatch struct {
	tree  *tree
	calls outcome.Counter

	isWatching atomic.Bool
	mu         sync.Mutex
	jam        outcome.Jam
	longest    stall // the actor with the longest mailbox when the watch began
}

// shedsCall refuses a call from outside while a jam clears, and reports whether it has done so.
func (w *jamWatch) shedsCall(front *treeActor, envelope *actor.MessageEnvelope) bool {
	call, isCall := envelope.Message.(*process.Request)
	isFromOutside := isCall && call.IsCounted()
	if !isFromOutside || !w.refuses(front) || !call.Withhold() {
		return false
	}
	w.shed(func() { process.Respond(call.From, nil, errJammed) })
	return true
}

// shed counts a request that no actor will get, and tells its sender after a pause.
func (w *jamWatch) shed(tell func()) {
	w.calls.Board.CountSkipped()
	time.AfterFunc(refusalPause, tell)
}

func (w *jamWatch) refuses(front *treeActor) bool {
	inVain := w.calls.Tally().InVain()
	if inVain == 0 {
		w.isWatching.Store(false)
		return false
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	look := func() outcome.Queue {
		return outcome.Queue{At: time.Now(), Length: w.longest.actor.backlog(), InVain: inVain, Moves: w.longest.isOver()}
	}
	if !w.isWatching.Swap(true) || w.jam == (outcome.Jam{}) {
		w.longest = stallOf(slices.MaxFunc(append(w.tree.living(), front), func(a, b *treeActor) int { return cmp.Compare(a.backlog(), b.backlog()) }))
		w.jam = outcome.Watch(look())
	}
	w.jam = w.jam.After(look())
	return w.jam.Refuses()
}
