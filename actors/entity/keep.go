package entity

import (
	"errors"
	"fmt"
	"log/slog"

	"github.com/gendac/gendac/behaviours/plumbing/shape"
	"github.com/gendac/gendac/behaviours/plumbing/shape/statecodec"
	"github.com/gendac/gendac/behaviours/process"
)

// Neither of these errors changes the stored state. At the caller they are also ErrCrashed.
var (
	// ErrTooNew says that the stored state has a higher version than the program that runs the entity: see KeepVersion.
	ErrTooNew = statecodec.ErrTooNew
	// ErrLossy says that the state would not come back equal from its record. The text names the field.
	ErrLossy = statecodec.ErrLossy
)

func init() {
	process.RegisterError("gendac/entity/too-new", ErrTooNew)
	process.RegisterError("gendac/entity/lossy", ErrLossy)
}

// Keep loads the stored state into the variable that state points to, and has it stored whenever it has changed: before the reply to a
// call, after any other message, and when the actor ends without a panic. Call it once, when the actor starts, and fail if it fails.
//
// A protobuf message is stored as protobuf, anything else as JSON. A write keeps the stored fields that the variable does not have. A value
// that would not come back equal is refused with ErrLossy. If a change cannot be stored, the actor is stopped, and the next one starts from
// what is stored.
//
// Without a record the variable stays as it is, and so does a field that is newer than the record, unless JSON may omit it. A map that
// was made does not become nil. If the variable starts empty, the empty value erases the record, unless a field that the variable does not
// have holds a value. Delete erases everything.
//
// In the Init of a genstatem, Keep(&ctx.Data) also stores the machine's state, its timeouts and its postponed casts. A stored machine goes
// on where it was: the state and the timeouts that Init returns count only at the first start, and so does the first state enter call.
// A timeout starts its entity if need be, and fires once. Its content must be nil, a string, a number or a message.
func (e *Entity) Keep(state any) error { return e.KeepVersion(state) }

// KeepVersion is Keep for state whose type has changed by more than new fields. Give all migrations, the oldest first. The state of Keep
// has version 1, and each migration adds one. An older record is migrated when it is loaded, and stored with the next change. From then
// on a program with fewer migrations fails with ErrTooNew.
//
//	entity.From(ctx).KeepVersion(&a.wallet, entity.Migrate(func(euros *int64) (*Wallet, error) {
//		return &Wallet{Cents: *euros * 100}, nil
//	}))
func (e *Entity) KeepVersion(state any, migrations ...Migration) error {
	if e == nil {
		return errors.New("entity: Keep: this actor is not an entity: spawn it with entity.OfProps")
	}
	if e.state != nil {
		return errors.New("entity: Keep was called before: put all state into one variable")
	}
	steps := make([]statecodec.Migration, len(migrations))
	for i, m := range migrations {
		steps[i] = m.step
	}
	u, as := e.slot.unit, shape.StateName(len(steps)+1)
	if err := u.local.types.check(u, as, state); err != nil {
		e.refused = err
		return err
	}
	kept, err := statecodec.Load(state, e.stored.State, steps)
	if err == nil {
		err = u.local.types.checkLoaded(u, e.Key(), as, kept)
	}
	if err == nil {
		err = e.keepMachine()
	}
	if errors.Is(err, ErrTooNew) && u.local.tooNew.note(e.Key(), fmt.Sprintf("a newer release has migrated keys such as %.64q: %v", e.Key(), err)) {
		e.Role().Logger().Error("a newer program has migrated the state of entities, so they fail on this member: upgrade it", slog.Any("err", err))
	}
	if err != nil {
		e.refused = fmt.Errorf("entity: Keep(%T) of the record %q: %w", state, e.slot.unit.keys.State(e.Key()), err)
		return e.refused
	}
	e.state, e.refused, e.mayWrite = kept, nil, true
	return nil
}

// A Migration turns the state of one version into that of the next.
type Migration struct{ step statecodec.Migration }

// Migrate makes a Migration for KeepVersion. Its function may run at every start of an entity until the state changes, so it must have
// no other effect. Stored fields that From does not have are dropped.
func Migrate[From, To any](convert func(old *From) (*To, error)) Migration {
	return Migration{statecodec.Migrate(convert)}
}
