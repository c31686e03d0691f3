package genleader

import (
	"errors"
	"fmt"

	"github.com/gendac/gendac/behaviours/genleader/internal/ledger"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// replaceState writes the leader's state into the log, where it replaces that of every replica. Done gets nil if the ledger entry is written.
func (w *steward) replaceState(note *wire.Note, done func(error)) {
	w.whenCurrent(func(stillLeads bool) {
		err := ErrNoLeader
		if stillLeads {
			note.State, err = stateForLog(w.shell.group.cfg.Behaviour, note.GetOrder() != 0)
		}
		if err == nil {
			w.write(note)
		}
		done(err)
	})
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
