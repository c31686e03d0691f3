package entity

import (
	"errors"
	"fmt"
	"slices"

	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/behaviours/process"
)

// Delete erases what is stored of the key when this turn is stored, and then stops the actor. Answer the call in the same callback.
//
// It erases the state with all fields, also those that this program does not know, a genstatem's state and timeouts, and the reminders that
// the entity has sent to itself with a delay or with Every. Remembered replies lose their contents: a repetition of their request gets
// ErrDeleted. Its messages without a delay are still delivered, as are all to and from other entities. The next message starts the key
// without state.
//
// If the turn fails, replies and some reminders may be gone while the state is not: repeat it. A Store must be a Redactor.
func (e *Entity) Delete() { e.deletes = true }

// prepareDeletion redacts the replies of the key, and adds its reminders to a change. It erases those that do not fit beforehand.
func (s *slot) prepareDeletion(change *storage.Change) *refusal {
	u, self := s.unit, s.address()
	s.pageIsStale.Store(true)
	redacted := reply{Error: process.MarshalError(ErrDeleted)}
	err := u.conn.Redact(s.storeContext(), s.key, wire.AppendRemembered(redacted.Append(nil), nil, u.conn.ReplyStamp().UnixMicro()))
	if errors.Is(err, process.ErrUnsupported) {
		return failed(err)
	}
	var reminders []storage.Handled
	if err == nil {
		reminders, err = delivery.ThinReminders(s.storeContext(), u.conn, self, *change, s.store)
	}
	if err != nil {
		return uncertain(fmt.Errorf("%w: the deletion has begun: %v", errMayNotBeStored, err)) //nolint:errorlint // its sentinel would say that nothing was changed
	}
	for i, done := range change.Done {
		if done.Message.From == self {
			change.Done[i].Again = timing.FromMicros(0)
		}
	}
	change.Done = append(change.Done, reminders...)
	for _, m := range change.Put {
		if delivery.IsOwnReminder(m) && m.Name != "" { // a cancelled reminder still replaces the stored message of its name
			change.Cancel = append(change.Cancel, m)
		}
	}
	change.Put = slices.DeleteFunc(change.Put, delivery.IsOwnReminder)
	return nil
}
