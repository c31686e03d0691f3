package entity

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"reflect"
	"slices"
	"sync"

	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/behaviours/plumbing/shape"
	"github.com/gendac/gendac/behaviours/plumbing/shape/statecodec"
	"github.com/gendac/gendac/behaviours/process"
)

// usedTypes compares the types of actors that declare none, when they are first loaded or stored, and those of all durable messages to
// other groups. The keys of one group may keep different types, so a state is recorded under its name in Go. A message has its registered
// name.
type usedTypes struct {
	fitting sync.Map // has each typeUse that has passed
	changed sighting
}

// machineState begins the recorded name of a genstatem's state.
const machineState = "machine"

type typeUse struct {
	as string // a shape.StateName or machineState; empty for a message
	to string // the other group that gets the message
	t  reflect.Type
}

// useOf returns the use of a value's type, without its pointers.
func useOf(as string, value any) typeUse {
	t := reflect.TypeOf(value)
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return typeUse{as: as, t: t}
}

// name returns the name under which the type of a value is recorded.
func (use typeUse) name(value any) string {
	if use.as == "" {
		return messageName(value)
	}
	return use.as + " " + use.t.String()
}

// check returns an error if the type of a value would misread what former releases have stored.
func (used *usedTypes) check(u *unit, as string, value any) error {
	if u.app.contract.Types != nil || value == nil {
		return nil
	}
	use := useOf(as, value)
	if _, fits := used.fitting.Load(use); fits {
		return nil
	}
	own := shape.Of(use.t)
	if use.t.PkgPath() == "" && !own.HasFields() { // a type such as int64 has neither a lasting name nor fields to compare
		used.fitting.Store(use, true)
		return nil
	}
	c := shape.Contract{Types: map[string]shape.Shape{use.name(value): own}, Accept: u.app.contract.Accept}
	if err := checkTypes(c, u.dict, u.group); err != nil {
		return used.refuse(err)
	}
	used.record(u, use, c)
	return nil
}

// checkSent returns an error if the receiving group would misread a durable message after a rollback.
func (used *usedTypes) checkSent(u *unit, group string, msg any) error {
	if group == u.group || msg == nil {
		return used.check(u, "", msg)
	}
	use := useOf("", msg)
	use.to = group
	if _, fits := used.fitting.Load(use); fits {
		return nil
	}
	ctx, cancel := context.WithTimeout(u.life, storeWithin(u.Config)/2) // the handler that sends has to return in time
	defer cancel()
	if err := u.conn.AdoptTypes(ctx, group); err != nil {
		return err
	}
	c := shape.Contract{Types: map[string]shape.Shape{use.name(msg): shape.Of(use.t)}, Accept: u.app.contract.Accept}
	if theirs, has := handled.Load(handledIn{group, reflect.TypeOf(msg)}); has {
		c.Accept = slices.Concat(c.Accept, theirs.([]string))
	}
	if err := checkTypes(c, u.dict, group); err != nil {
		return used.refuse(fmt.Errorf("%w (in the sender, %s)", err, u.group))
	}
	// A sender may know fewer fields than its receiver, and must not record that the others are gone.
	if record, _ := u.dict.Find(dictstore.PrefixOf(group).Types()); c.IsPartOf(record.Value) {
		c.Types = nil
	}
	used.record(u, use, c)
	return nil
}

// record remembers that a use has passed, and adds its types to the dictionary in the background.
func (used *usedTypes) record(u *unit, use typeUse, c shape.Contract) {
	if _, isKnown := used.fitting.LoadOrStore(use, true); isKnown {
		return
	}
	go func() {
		recordTypes(c, u.conn, cmp.Or(use.to, u.group))
		if u.role.Err() != nil {
			used.fitting.Delete(use) // so that another unit records it
		}
	}()
}

// checkLoaded returns an error if the variable's type, or that of a migration, misreads a state that another type has written.
func (used *usedTypes) checkLoaded(u *unit, key, as string, kept *statecodec.Kept) error {
	read, hasUnknown := kept.UnknownFields()
	if !hasUnknown {
		return nil
	}
	c, name := u.app.contract, shape.StateName(read.Version)
	if c.Types == nil {
		use := useOf(name, read.Variable)
		name = use.name(read.Variable)
		c.Types = map[string]shape.Shape{name: shape.Of(use.t)}
		if use.as != as { // check has seen only the latest version
			if err := checkTypes(c, u.dict, u.group); err != nil {
				return used.refuse(err)
			}
		}
	}
	record, _ := u.dict.Find(u.keys.Types())
	switch err := c.CheckRenamed(record.Value, name, read.Payload); {
	case errors.Is(err, shape.ErrRolledBack): // an alarm would fail the trial of the rollback
		u.role.Logger().Warn("a state has a value that this release does not read", slog.String("key", key), slog.Any("err", err))
	case err != nil:
		return used.refuse(err)
	}
	return nil
}

// refuse raises the alarm type-changed, and returns the error for callers.
func (used *usedTypes) refuse(err error) error {
	used.changed.note("", err.Error())
	return fmt.Errorf("%w: %w", process.ErrUnsupported, err)
}
