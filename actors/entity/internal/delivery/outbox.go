package delivery

import (
	"slices"

	"github.com/gendac/gendac/actors/entity/storage"
)

// An Outbox has what an actor has sent and cancelled since its last commit. A Store cancels first and puts then.
type Outbox struct {
	Put, Cancel []storage.Message
	names       map[sentName]bool // the named messages among Put and Cancel
	Err         error             // why the first Send or Cancel has failed
}

type sentName struct {
	to   storage.Address
	name string
}

// IsEmpty reports whether nothing was sent or cancelled.
func (o *Outbox) IsEmpty() bool { return len(o.Put) == 0 && len(o.Cancel) == 0 }

// Fail records that a Send or Cancel was refused. The first error counts.
func (o *Outbox) Fail(err error) {
	if o.Err == nil {
		o.Err = err
	}
}

// Add sends a message.
func (o *Outbox) Add(m storage.Message) {
	o.forget(m)
	o.Put = append(o.Put, m)
}

// Remove cancels a named message.
func (o *Outbox) Remove(m storage.Message) {
	o.forget(m)
	o.Cancel = append(o.Cancel, m)
}

// forget drops what the same turn has done under the name of a message.
func (o *Outbox) forget(m storage.Message) {
	if m.Name == "" {
		return
	}
	if name := (sentName{m.To, m.Name}); !o.names[name] {
		if o.names == nil {
			o.names = map[sentName]bool{}
		}
		o.names[name] = true
		return
	}
	same := func(other storage.Message) bool { return other.To == m.To && other.Name == m.Name }
	o.Put, o.Cancel = slices.DeleteFunc(o.Put, same), slices.DeleteFunc(o.Cancel, same)
}
