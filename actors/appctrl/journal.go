package appctrl

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/behaviours/process"
)

// An Entry is one step of a controller: what it was told, and what came of that. As JSON, one on each line, entries are a file
// that Replay can check elsewhere.
type Entry struct {
	Instance string    `json:"instance"`
	Time     time.Time `json:"time"` // by the clock at the controller's first step, and the monotonic clock since
	Event    string    `json:"event"`
	From     Phase     `json:"from"`
	To       Phase     `json:"to"`
	Epoch    uint64    `json:"epoch"`
	Input    Input     `json:"input"`
}

// An Input is what a controller needs to take the step of an Entry again.
type Input struct {
	Kind   string          `json:"kind"` // of the event
	Event  json.RawMessage `json:"event"`
	Held   lease.Term      `json:"held"`             // the lease term that was held
	Before json.RawMessage `json:"before,omitempty"` // the controller's state, in the first entry of its instance
	Digest uint32          `json:"digest"`           // of what was decided

	Writing bool `json:"writing,omitempty"` // a write to a journal of the role was in flight
}

// readJournal asks a controller for a copy of its journal.
type readJournal struct{}

// copied is a journal that its controller does not change any more.
type copied struct {
	journal
	start state
}

// Journal returns the latest steps of the controller with that PID, the first one first. There are at most 32.
func Journal(ctx context.Context, system *actor.ActorSystem, controller *actor.PID) ([]Entry, error) {
	j, err := process.Call[copied](ctx, system, controller, readJournal{})
	if err != nil {
		return nil, fmt.Errorf("appctrl: the journal of %s: %w", controller.GetId(), err)
	}
	return j.entries(), nil
}

func (j *journal) copy(start func() state) copied {
	c := copied{journal: *j, start: j.start(start)}
	c.notes = slices.Clone(j.notes)
	return c
}

func (c copied) entries() []Entry {
	entries := make([]Entry, len(c.notes))
	s := c.start
	for i, n := range c.notes {
		s, _ = step(s, c.input(n)) // a note does not store the epoch, so the step is taken again
		entries[i] = Entry{
			Instance: c.start.Instance, Time: c.began.Add(n.after).UTC(), Event: n.event.String(), From: n.from, To: n.to, Epoch: s.Epoch,
			Input: Input{Kind: reflect.TypeOf(n.event).Name(), Event: encode(n.event), Held: n.held, Digest: n.digest, Writing: n.writing},
		}
	}
	if len(entries) > 0 {
		entries[0].Input.Before = encode(c.start)
	}
	return entries
}

// encode cannot fail: states and events are made of texts, numbers and times.
func encode(v any) json.RawMessage {
	text, err := json.Marshal(v)
	if err != nil {
		panic(fmt.Sprintf("appctrl: %T does not encode: %v", v, err))
	}
	return text
}

// ErrReplay is what Replay wraps.
var ErrReplay = errors.New("appctrl: the journal cannot be replayed")

// Replay takes the steps of a journal again, of any number of instances, each in its order. It returns an error that names the
// first entry whose step now has another outcome: another version of this package decides otherwise, or a decision depends on
// something that the journal does not have.
func Replay(entries []Entry) error {
	states := map[string]state{}
	for i, e := range entries {
		if e.Input.Before != nil {
			var s state
			if err := json.Unmarshal(e.Input.Before, &s); err != nil {
				return fmt.Errorf("%w: entry %d, %v: its state: %w", ErrReplay, i+1, e, err)
			}
			states[e.Instance] = s
		}
		before, known := states[e.Instance]
		if !known {
			return fmt.Errorf("%w: entry %d, %v: the first one of %s is missing", ErrReplay, i+1, e, e.Instance)
		}
		ev, err := decode(e.Input)
		if err != nil {
			return fmt.Errorf("%w: entry %d, %v: %w", ErrReplay, i+1, e, err)
		}
		next, fx := step(before, input{At: e.Time, Held: e.Input.Held, Event: ev, Writing: e.Input.Writing})
		if before.Phase != e.From || next.Phase != e.To || next.Epoch != e.Epoch || digest(next, fx) != e.Input.Digest {
			return fmt.Errorf("%w: entry %d, %v: now it leads from %v to %v, epoch %d, and does %v", ErrReplay, i+1, e, before.Phase, next.Phase, next.Epoch, fx)
		}
		states[e.Instance] = next
	}
	return nil
}

// String is the entry for people.
func (e Entry) String() string {
	event := strings.Join(strings.Fields(e.Event), " ") // a panic may have several lines
	return fmt.Sprintf("%s %s: %s: %v -> %v, epoch %d", e.Time.Format(time.RFC3339Nano), e.Instance, event, e.From, e.To, e.Epoch)
}

// kinds are all events, by the names of their types.
var kinds = byName(Goal{}, Lapsed{}, Shutdown{}, Release{}, started{}, startFailed{}, stopped{}, broke{}, exited{}, expired{}, Configure{}, configured{}, Proceed{}, phased{},
	Follow{}, followed{}, Maintain{}, Detach{}, DeferRestarts{}, Admit{}, Yield{})

func byName(events ...event) map[string]reflect.Type {
	types := map[string]reflect.Type{}
	for _, ev := range events {
		types[reflect.TypeOf(ev).Name()] = reflect.TypeOf(ev)
	}
	return types
}

func decode(in Input) (event, error) {
	kind, known := kinds[in.Kind]
	if !known {
		return nil, fmt.Errorf("no event is called %q", in.Kind)
	}
	ev := reflect.New(kind)
	if err := json.Unmarshal(in.Event, ev.Interface()); err != nil {
		return nil, fmt.Errorf("its event: %w", err)
	}
	return ev.Elem().Interface().(event), nil
}
