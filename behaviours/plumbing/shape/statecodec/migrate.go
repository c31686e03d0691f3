package statecodec

import (
	"fmt"
	"reflect"
)

// A Migration turns the state of one version into that of the next.
type Migration struct {
	from, to reflect.Type
	convert  func(old any) (any, error) // both point to a variable
}

// Migrate makes a Migration of a function.
func Migrate[From, To any](convert func(old *From) (*To, error)) Migration {
	return Migration{from: reflect.TypeFor[From](), to: reflect.TypeFor[To](), convert: func(old any) (any, error) {
		next, err := convert(old.(*From))
		if err == nil && next == nil {
			next = new(To)
		}
		return next, err
	}}
}

// From returns the type of the version that the migration reads.
func (m Migration) From() reflect.Type { return m.from }

// checkChain refuses migrations whose types do not lead to that of the variable.
func checkChain(migrations []Migration, variable reflect.Type) error {
	next := variable
	for i := len(migrations) - 1; i >= 0; i-- {
		if migrations[i].to != next {
			return fmt.Errorf("entity: migration %d returns a %v, but version %d is a %v: give the oldest first", i+1, migrations[i].to, i+2, next)
		}
		next = migrations[i].from
	}
	return nil
}

// upgrade returns the payload of a record in the latest version.
func upgrade(record []byte, migrations []Migration) ([]byte, error) {
	version, payload, err := Split(record)
	if err != nil {
		return nil, err
	}
	if latest := 1 + len(migrations); version > latest {
		return nil, fmt.Errorf("%w: it has version %d, and the program knows up to %d", ErrTooNew, version, latest)
	}
	for i, m := range migrations[version-1:] {
		if payload, err = m.apply(payload); err != nil {
			return nil, fmt.Errorf("migration from version %d: %w", version+i, err)
		}
	}
	return payload, nil
}

func (m Migration) apply(payload []byte) ([]byte, error) {
	old := reflect.New(m.from).Interface()
	if err := Check(old); err != nil {
		return nil, err
	}
	if err := Unmarshal(payload, old); err != nil {
		return nil, fmt.Errorf("it is no %v: %w", m.from, err)
	}
	next, err := m.convert(old)
	if err != nil {
		return nil, err
	}
	return Marshal(next)
}
