package genleader

import (
	"errors"
	"fmt"
	"time"

	"github.com/gendac/gendac/behaviours/genleader/internal/ledger"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// A replacement writes the leader's state into the log, where it replaces that of every replica. The state must have all broadcasts before
// its ledger entry, so calls and casts are held until the broadcasts under way are applied.
type replacement struct {
	term uint64
	note *wire.Note
	held []*ask
	done func(error) // gets nil if the ledger entry is written
}

// replaceState begins a replacement. No other may be under way.
func (w *steward) replaceState(note *wire.Note, done func(error)) {
	w.replacing = &replacement{term: w.term, note: note, done: done}
	w.shell.group.tell(stewardTask((*steward).writeState))
}

// holds reports whether a call or cast is put aside until a replacement has ended.
func (w *steward) holds(a *ask) bool {
	if w.replacing != nil {
		w.replacing.held = append(w.replacing.held, a)
	}
	return w.replacing != nil
}

func (w *steward) writeState() {
	s, r := w.shell, w.replacing
	var err error
	switch {
	case !w.leads() || w.term != r.term:
		err = ErrNoLeader
	case !s.core.stateIsCurrent() || len(s.sayings) > 0:
		time.AfterFunc(pollPause, func() { s.group.tell(stewardTask((*steward).writeState)) })
		return
	default:
		if r.note.State, err = stateForLog(s.group.cfg.Behaviour, r.note.GetOrder() != 0); err == nil {
			w.write(r.note)
		}
	}
	w.replacing = nil
	r.done(err)
	w.review()
	for _, a := range r.held {
		s.queueAsk(a)
	}
	s.runCallbacks()
}

// stateForLog encodes a state. Only one that an operator has chosen may lose the fields that this release lacks.
func stateForLog(b Behaviour, isChosen bool) ([]byte, error) {
	image, err := b.Snapshot()
	if dropped, is := errors.AsType[*ledger.DroppedFieldsError](err); is && isChosen {
		image, err = dropped.Without, nil
	}
	if err != nil {
		return nil, err
	}
	data, err := bytesOf(image)
	switch {
	case err != nil:
		return nil, err
	case len(data) == 0:
		return nil, fmt.Errorf("%w: its snapshot is empty", ErrUnsupported)
	case len(data) > maxMessage:
		return nil, fmt.Errorf("%w: the state has %d bytes, and an entry of the log at most %d", ErrTooLarge, len(data), maxMessage)
	}
	return data, nil
}
