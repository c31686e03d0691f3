package replicated

import (
	"errors"
	"fmt"
	"log/slog"
	"time"
)

// A history lets a replica undo a function that has panicked, without copying the state for each request.
//
//  1. The checkpoint and the entries after it always add up to the replica's state and agenda.
//  2. After a panic, the replica decodes the checkpoint and applies the entries again, but calls no function that it has undone. The rest of
//     such an entry holds: the time advances, and a timer that has fired or a waiter that has given up is gone.
//  3. Every snapshot is a checkpoint. A replica takes further ones only to bound the memory of the entries and the time of an undo.
//  4. The log says from which entry on panics are undone: see types.UndoesPanics.
//
// Replicas have different checkpoints, and still agree, because the function is deterministic.
type history struct {
	checkpoint encoded // zero: the state with which a group begins
	entries    []pastEntry
	messages   []byte // the broadcasts of the entries, one after the other

	work           time.Duration // spent on entries since the latest attempt at a checkpoint
	size           int           // bytes of the entries since that attempt
	checkpointTook time.Duration
}

type pastEntry struct {
	index    uint64
	version  int
	end      int // where the broadcast ends in history.messages
	isUndone bool
}

// A checkpoint is due after workPerCheckpoint times its own duration, or sizePerCheckpoint times its own size, but not before the least of each.
const (
	workPerCheckpoint = 10
	leastWork         = 100 * time.Millisecond
	sizePerCheckpoint = 4
	leastSize         = 4 << 20
	pastEntrySize     = 32
)

func (h *history) begin(checkpoint encoded) {
	h.checkpoint = checkpoint
	h.entries, h.messages = h.entries[:0], h.messages[:0]
	if cap(h.messages) > 2*leastSize { // the state may have shrunk since
		h.entries, h.messages = nil, nil
	}
	h.work, h.size = 0, 0
}

func (h *history) add(at place, msg []byte) {
	h.messages = append(h.messages, msg...)
	h.entries = append(h.entries, pastEntry{index: at.index, version: at.version, end: len(h.messages)})
	h.size += len(msg) + pastEntrySize
}

func (h *history) markLatestUndone() { h.entries[len(h.entries)-1].isUndone = true }

func (h *history) needsCheckpoint() bool {
	return h.work > max(leastWork, workPerCheckpoint*h.checkpointTook) || h.size > max(leastSize, sizePerCheckpoint*len(h.checkpoint.state))
}

// tryCheckpoint keeps the former checkpoint while the state cannot be encoded. The group then keeps its log too, and reports the cause.
func (b *behaviour[S, Req, Reply]) tryCheckpoint() {
	defer func() { _ = recover() }() // a type that encodes itself may panic
	b.history.work, b.history.size = 0, 0
	_, _ = b.checkpoint()
}

func (b *behaviour[S, Req, Reply]) checkpoint() (encoded, error) {
	began := time.Now()
	present, err := b.encode()
	b.history.checkpointTook = time.Since(began)
	if err == nil {
		b.history.begin(present)
		b.gauge.measure(present)
	}
	return present, err
}

var (
	errUndone = errors.New("the function was undone")
	noLogger  = slog.New(slog.DiscardHandler)
)

// undo takes back what the function has done for the latest entry. Its caller holds b.mu.
func (b *behaviour[S, Req, Reply]) undo() {
	h := &b.history
	h.markLatestUndone()
	past := blankBehaviour(b.versions) // past has its own callers and attendance, so nobody hears of an entry twice
	if h.checkpoint.state != nil {
		from, err := decodeImage[S](h.checkpoint)
		if err != nil {
			panic(fmt.Errorf("a panic cannot be undone: %w", err))
		}
		past.state, past.agenda = from.state, from.agenda
	}
	began, start := time.Now(), 0
	for _, entry := range h.entries {
		past.step(place{index: entry.index, version: entry.version, logger: noLogger, isUndone: entry.isUndone}, h.messages[start:entry.end])
		start = entry.end
	}
	h.work += workPerCheckpoint * time.Since(began) // so a checkpoint follows once undoing has cost as much as one
	b.state, b.agenda = past.state, past.agenda
}
