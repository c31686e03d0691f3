package app

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/outcome"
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

// sheds refuses a call or a future from outside while a jam clears, and reports whether it has done so.
func (w *jamWatch) sheds(front *treeActor, envelope *actor.MessageEnvelope, isRouted bool) bool {
	call, isCall := envelope.Message.(*process.Request)
	isFuture := isRouted && isFutureRequest(envelope)
	if isRequest := isFuture || isCall && call.IsCounted() && !call.WasTaken(); !isRequest || !w.refuses(front) {
		return false
	}
	w.calls.Board.CountSkipped()
	time.AfterFunc(refusalPause, func() {
		switch {
		case !isCall:
			refuse(w.tree.system, front.pid, envelope)
		case !call.WasTaken(): // another worker of a broadcast pool may have taken it
			process.Respond(call.From, nil, errJammed)
		}
	})
	return true
}

// isFutureRequest reports whether a message is a RequestFuture, other than PubSub's: that takes a dead letter for the end of a subscription.
func isFutureRequest(envelope any) bool {
	_, isBatch := actor.UnwrapEnvelopeMessage(envelope).(actor.MessageBatch)
	return !isBatch && strings.HasPrefix(actor.UnwrapEnvelopeSender(envelope).GetId(), "future$")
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
