package entity

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/gdict"
)

// A storedNote is a failure as the dictionary has it. It is a stored format.
type storedNote struct {
	Key    string    `json:"key"` // quoted as in Go, because it may have any bytes
	What   string    `json:"what"`
	Due    time.Time `json:"due,omitzero"`
	Parked bool      `json:"parked,omitempty"` // for the operator; a unit decides that anew
	delivery.History
}

// A notebook has the notes that are yet to be written. It is guarded by unit.mu. One goroutine writes them, so the latest counts.
type notebook struct {
	pending map[messageID]pendingNote
	written chan struct{} // closed when those have been tried
	changed chan struct{}
}

type pendingNote struct {
	of    *failure
	value []byte // nil: the note is to be erased

	hasFailed bool // an attempt to write it
}

func (n *notebook) init() {
	n.pending, n.written, n.changed = map[messageID]pendingNote{}, make(chan struct{}), make(chan struct{}, 1)
}

func (n *notebook) add(p pendingNote) <-chan struct{} {
	n.pending[p.of.id] = p
	timing.Signal(n.changed)
	return n.written
}

// note, eraseNote and inherit are called with mu held.
func (u *unit) note(f *failure) (written <-chan struct{}) {
	if !f.hasNote {
		f.hasNote = true
		u.failures.noted++
	}
	value, _ := json.Marshal(storedNote{ // its times come from a Store or the clock, and have valid years
		Key: strconv.Quote(f.key), What: f.what, Due: f.due, Parked: f.IsExhausted(u.Attempts), History: f.History,
	})
	return u.notes.add(pendingNote{of: f, value: value})
}

func (u *unit) eraseNote(f *failure) { u.notes.add(pendingNote{of: f}) }

// inherit takes over the failures of a former unit. Each is tried at once, unless it is parked.
func (u *unit) inherit(all []*failure) {
	for _, f := range all {
		hasDied := f.Begun
		f.History = f.Inherited()
		u.failures.add(f)
		if !hasDied {
			continue
		}
		u.note(f)
		if f.IsExhausted(u.Attempts) {
			u.role.Logger().Error("a durable message is parked, because members keep dying while they handle it", f.attributes()...)
		} else {
			u.role.Logger().Warn("a durable message is retried, because a member died while handling it", f.attributes()...)
		}
	}
}

// readNotes returns the stored failures of some keys.
func (u *unit) readNotes(isOurs func(key string) bool) (all []*failure) {
	for e := range u.dict.View().Scan(gdict.Range{Prefix: u.keys.Notes()}) {
		if n, key, ok := parseNote(e.Value); ok && isOurs(key) {
			id := messageID(strings.TrimPrefix(e.Key, u.keys.Notes()))
			all = append(all, &failure{History: n.History, id: id, key: key, due: n.Due, what: n.What, hasNote: true, isNoted: true})
		}
	}
	return all
}

func parseNote(value []byte) (n storedNote, key string, ok bool) {
	if json.Unmarshal(value, &n) != nil {
		return n, "", false
	}
	key, err := strconv.Unquote(n.Key)
	return n, key, err == nil
}

// awaitNotes goes on without a note that cannot be written: a full dictionary needs its messages delivered.
func (u *unit) awaitNotes(written <-chan struct{}) {
	select {
	case <-written:
	case <-u.role.Done():
	}
}

// keepNotes writes the notes until the role ends. The unit's stop writes the last ones.
func (u *unit) keepNotes() error {
	for {
		select {
		case <-u.notes.changed:
			u.flushNotes(u.role)
		case <-u.role.Done():
			return nil
		}
	}
}

// flushNotes keeps the notes that it cannot write for its next call.
func (u *unit) flushNotes(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, storeWithin(u.Config))
	defer cancel()
	u.mu.Lock()
	all, written := slices.Collect(maps.Values(u.notes.pending)), u.notes.written
	u.notes.pending, u.notes.written = map[messageID]pendingNote{}, make(chan struct{})
	u.mu.Unlock()
	defer close(written)
	slices.SortFunc(all, func(a, b pendingNote) int { return len(a.value) - len(b.value) }) // erasures make room
	for batch := range slices.Chunk(all, gdict.DefaultMaxOps) {
		_, err := u.dict.Txn(ctx, gdict.If(), gdict.Then(u.opsOf(batch)...))
		u.mu.Lock()
		for _, p := range batch {
			_, isOutdated := u.notes.pending[p.of.id]
			if err == nil {
				p.of.isNoted = p.value != nil
			} else if !isOutdated {
				p.hasFailed = true
				u.notes.pending[p.of.id] = p
			}
		}
		u.mu.Unlock()
	}
}

func (u *unit) opsOf(notes []pendingNote) (ops []gdict.Op) {
	for _, p := range notes {
		if key := u.keys.Notes() + string(p.of.id); p.value == nil {
			ops = append(ops, gdict.Erase(key))
		} else {
			ops = append(ops, gdict.Store(key, p.value))
		}
	}
	return ops
}
