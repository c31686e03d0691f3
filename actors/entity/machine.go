package entity

import (
	"bytes"
	"encoding/json"
	"fmt"
	"log/slog"
	"reflect"
	"slices"
	"time"
	"unicode/utf8"

	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/behaviours/genstatem"
	"github.com/gendac/gendac/behaviours/plumbing/shape/statecodec"
)

// A genstatem's state, timeouts and postponed casts are stored beside its data. A live machine runs its timeouts itself, and a resumed one
// handles those that have passed at once. One durable message, due with the earliest timeout, starts the machine if it is not live.

// A machine is a genstatem that has called Keep in Init.
type machine struct {
	genstatem.Machine
	// loaded is the stored machine as this program encodes it, which may differ from the record if another version has written that.
	// It is nil once the machine has changed.
	loaded []byte
	// storedState is the machine's state in the record, and loadedState is that state as this program encodes it.
	// Both are nil once the machine has left that state.
	loadedState, storedState []byte

	casts, timeouts originals
}

// stateRecord returns the bytes to store for an encoded state. While the machine stays in the state that it was loaded in, those are the
// stored bytes, which keep the fields that this program does not know.
func (m *machine) stateRecord(state []byte) []byte {
	if len(m.storedState) > 0 && bytes.Equal(state, m.loadedState) {
		return m.storedState
	}
	m.loadedState, m.storedState = nil, nil
	return state
}

// keepMachine resumes the actor if it is a genstatem in its Init.
func (e *Entity) keepMachine() error {
	m, is := genstatem.Of(e.actor)
	if !is || m.Resume(nil) != nil {
		return nil
	}
	if err := statecodec.Check(m.NewState()); err != nil {
		e.slot.unit.reportOnce("the state of a genstatem cannot be stored, so Init decides it at each start", err)
		return nil
	}
	e.machine = &machine{Machine: m}
	if len(e.stored.Machine) == 0 {
		return nil
	}
	var stored wire.Machine
	if err := proto.Unmarshal(e.stored.Machine, &stored); err != nil {
		return fmt.Errorf("its genstatem: %w", err)
	}
	if stored.GetData() != dictstore.Hash(string(e.stored.State)) {
		e.Role().Logger().Warn("the data of a genstatem was stored without its state, so Init decides that", slog.String("key", e.Key()))
		return nil
	}
	snapshot, err := decodeSnapshot(&stored, m.NewState(), e.slot.unit.app.release)
	if err == nil {
		for i, t := range snapshot.Timeouts {
			snapshot.Timeouts[i].At = e.slot.unit.uptime.Cluster.ToLocal(t.At)
			e.machine.timeouts = append(e.machine.timeouts, original{message: t.Event.Content, value: stored.GetTimeouts()[i].GetContent()})
		}
		for i, msg := range snapshot.Postponed {
			e.machine.casts = append(e.machine.casts, original{message: msg, value: stored.GetPostponed()[i]})
		}
		e.machine.storedState = stored.GetState()
		e.machine.loadedState, err = statecodec.Marshal(snapshot.State)
	}
	if err == nil {
		e.machine.loaded, err = e.encodeSnapshot(snapshot, e.stored.State)
	}
	if err != nil {
		return fmt.Errorf("its genstatem: %w", err)
	}
	return m.Resume(&snapshot)
}

func (e *Entity) postpones(j *job) bool {
	m, is := genstatem.Of(e.actor)
	return is && m.Postpones(j.call.From)
}

// encodeMachine returns Record.Machine for a Record.State. A machine that is as Init has made it needs none without data.
func (e *Entity) encodeMachine(data []byte) ([]byte, error) {
	snapshot, started := e.machine.Snapshot()
	if !started {
		return e.unstartedMachine(data)
	}
	isInitial := snapshot.Initial && len(snapshot.Timeouts) == 0 && len(snapshot.Postponed) == 0
	isUntouched := len(e.stored.Machine) == 0 && bytes.Equal(data, e.stored.State)
	if isInitial && (len(data) == 0 || isUntouched) {
		e.machine.loaded, e.machine.casts = nil, nil
		return nil, nil
	}
	encoded, err := e.encodeSnapshot(snapshot, data)
	if err == nil && bytes.Equal(encoded, e.machine.loaded) {
		return e.stored.Machine, nil
	}
	e.machine.loaded = nil
	return encoded, err
}

// unstartedMachine returns the stored machine of an actor whose Init has failed. If Init has changed the data, the machine gets the new
// hash, or the next start would take the change for a foreign write and drop the machine.
func (e *Entity) unstartedMachine(data []byte) ([]byte, error) {
	if e.machine.loaded == nil || bytes.Equal(data, e.stored.State) {
		return e.stored.Machine, nil
	}
	var stored wire.Machine
	if err := proto.Unmarshal(e.stored.Machine, &stored); err != nil {
		return nil, err
	}
	stored.Data = dictstore.Hash(string(data))
	return proto.MarshalOptions{Deterministic: true}.Marshal(&stored)
}

func (e *Entity) encodeSnapshot(s genstatem.Snapshot, data []byte) ([]byte, error) {
	state, err := statecodec.Marshal(s.State)
	if err != nil {
		return nil, err
	}
	u := e.slot.unit
	changed := u.local.types.check(u, machineState, s.State)
	compare := func(content any, as *wire.Value) {
		if changed == nil && plainTypes[as.GetType()] == nil {
			changed = u.local.types.check(u, "", content)
		}
	}
	stored := &wire.Machine{State: e.machine.stateRecord(state), Data: dictstore.Hash(string(data))}
	var timeouts, casts originals
	for _, t := range s.Timeouts {
		content, err := encodeContent(t.Event.Content)
		if err != nil {
			e.slot.unit.reportOnce("a timeout of a genstatem cannot be stored, and ends with its actor", err)
			stored.Incomplete = true
			continue
		}
		compare(t.Event.Content, content)
		timeouts = append(timeouts, original{message: t.Event.Content, value: content})
		stored.Timeouts = append(stored.Timeouts, &wire.Timeout{
			Kind: int32(t.Event.Kind), Name: []byte(t.Event.Name), Content: content, At: timing.RoundUp(u.uptime.Cluster.FromLocal(t.At)).UnixMicro(),
		})
	}
	for _, msg := range s.Postponed {
		// What cannot be encoded has not come from a caller or a durable message, but was sent to the actor's PID.
		if value, err := encodeContent(msg); err == nil {
			compare(msg, value)
			casts = append(casts, original{message: msg, value: value})
			stored.Postponed = append(stored.Postponed, value)
		}
	}
	if changed != nil {
		return nil, changed
	}
	m := e.machine
	m.timeouts = slices.Concat(m.casts, m.timeouts).restore(timeouts, u.app.release) // a cast may have become the content of a timeout
	m.casts = m.casts.restore(casts, u.app.release)
	return proto.MarshalOptions{Deterministic: true}.Marshal(stored)
}

func decodeSnapshot(stored *wire.Machine, state any, release string) (genstatem.Snapshot, error) {
	s := genstatem.Snapshot{State: state, Enter: stored.GetIncomplete()}
	if len(stored.GetState()) > 0 {
		if err := statecodec.Unmarshal(stored.GetState(), state); err != nil {
			return s, fmt.Errorf("the state %.40q is no %T: %w", stored.GetState(), state, err)
		}
	}
	for _, t := range stored.GetTimeouts() {
		content, err := decodeContent(t.GetContent(), release)
		if err != nil {
			return s, fmt.Errorf("a timeout: %w", err)
		}
		event := genstatem.Event{Kind: genstatem.Kind(t.GetKind()), Name: string(t.GetName()), Content: inOwnBox(content)}
		s.Timeouts = append(s.Timeouts, genstatem.Timeout{Event: event, At: time.UnixMicro(t.GetAt())})
	}
	for _, value := range stored.GetPostponed() {
		msg, err := decodeContent(value, release)
		if err != nil {
			return s, fmt.Errorf("a postponed cast: %w", err)
		}
		s.Postponed = append(s.Postponed, inOwnBox(msg))
	}
	return s, nil
}

// plainTypes are the types that the content of a timeout may have besides those of messages. They are stored as JSON under these names.
var plainTypes = map[string]reflect.Type{
	"=string": reflect.TypeFor[string](), "=bool": reflect.TypeFor[bool](), "=int": reflect.TypeFor[int](),
	"=int32": reflect.TypeFor[int32](), "=int64": reflect.TypeFor[int64](), "=uint": reflect.TypeFor[uint](),
	"=uint32": reflect.TypeFor[uint32](), "=uint64": reflect.TypeFor[uint64](), "=float64": reflect.TypeFor[float64](),
	"=time.Duration": reflect.TypeFor[time.Duration](), "=struct {}": reflect.TypeFor[struct{}](),
}

func encodeContent(content any) (*wire.Value, error) {
	if text, is := content.(string); is && !utf8.ValidString(text) {
		return nil, fmt.Errorf("the text %.40q is not UTF-8", text)
	}
	if t := reflect.TypeOf(content); t != nil && plainTypes["="+t.String()] == t {
		body, err := json.Marshal(content)
		return &wire.Value{Type: "=" + t.String(), Body: body}, err
	}
	name, body, err := pack(nil, content)
	return &wire.Value{Type: name, Body: body}, err
}

func decodeContent(value *wire.Value, release string) (any, error) {
	t, isPlain := plainTypes[value.GetType()]
	if !isPlain {
		return unpack(value.GetType(), value.GetBody(), release)
	}
	content := reflect.New(t)
	err := json.Unmarshal(value.GetBody(), content.Interface())
	return content.Elem().Interface(), err
}

// earliestTimeout returns the first timeout of a stored machine; zero if it has none.
func earliestTimeout(record []byte) time.Time {
	if len(record) == 0 {
		return time.Time{}
	}
	var stored wire.Machine
	if proto.Unmarshal(record, &stored) != nil || len(stored.GetTimeouts()) == 0 {
		return time.Time{}
	}
	return time.UnixMicro(stored.GetTimeouts()[0].GetAt())
}

// planWake keeps the durable message of a machine due with its earliest timeout. The job, if not nil, has that message as it is stored.
func (e *Entity) planWake(next storage.Record, write bool, j *job) {
	if j == nil && (!write || e.machine == nil) {
		return
	}
	var was, due time.Time
	if j != nil {
		was = j.letter.Due
	} else {
		was = earliestTimeout(e.stored.Machine)
	}
	if e.machine != nil {
		due = earliestTimeout(next.Machine)
	}
	m := storage.Message{From: e.Address(), To: e.Address(), Name: delivery.WakeName, Due: due}
	switch {
	case due.Equal(was):
	case due.IsZero():
		e.outbox.Remove(m)
	default:
		e.outbox.Add(m)
	}
}

// reportOnce logs a mistake of the program that every entity of the unit would repeat.
func (u *unit) reportOnce(what string, err error) {
	if _, reported := u.reported.LoadOrStore(what, true); !reported {
		u.role.Logger().Error("a part of an entity's genstatem is not stored", slog.String("reason", what), slog.Any("err", err))
	}
}
