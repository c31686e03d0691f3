package entity

import (
	"fmt"
	"reflect"
	"sync"

	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/internal/shape"
)

// usedTypes compares the types of actors that declare none, when they are first used for a state or a durable message. The keys of one
// group may keep different types, so each is recorded under its name in Go.
type usedTypes struct {
	fitting sync.Map // has each typeUse that has passed
	changed sighting
}

type typeUse struct {
	as string // "message", or a shape.StateName
	t  reflect.Type
}

// check returns an error if the type of a value would misread what former releases have stored.
func (used *usedTypes) check(u *unit, as string, value any) error {
	t := reflect.TypeOf(value)
	if u.app.contract.Types != nil || t == nil {
		return nil
	}
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	use := typeUse{as, t}
	if _, fits := used.fitting.Load(use); fits || t.PkgPath() == "" {
		return nil
	}
	c := shape.Contract{Types: map[string]shape.Shape{as + " " + t.String(): shape.Of(t)}, Accept: u.app.contract.Accept}
	if err := checkTypes(c, u.dict, u.group); err != nil {
		used.changed.note("", err.Error())
		return fmt.Errorf("%w: %w", process.ErrUnsupported, err)
	}
	if _, isKnown := used.fitting.LoadOrStore(use, true); !isKnown {
		go func() {
			recordTypes(c, u.role, u.keys.Types())
			if u.role.Err() != nil {
				used.fitting.Delete(use) // so that another unit records it
			}
		}()
	}
	return nil
}
