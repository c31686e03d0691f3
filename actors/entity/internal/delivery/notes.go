package delivery

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/gdict"
)

// A storedNote is a failure as the dictionary has it. It is a stored format.
type storedNote struct {
	Key    string    `json:"key"` // quoted as in Go, because it may have any bytes
	What   string    `json:"what"`
	Due    time.Time `json:"due,omitzero"`
	Parked bool      `json:"parked,omitempty"` // for the operator; a unit decides that anew
	History
}

// A noteQueue has the unwritten failure records. It is guarded by AttemptLog.mu. One goroutine writes them, so the latest counts.
type noteQueue struct {
	pending map[ID]pendingNote
	written chan struct{} // closed when the pending failure records have been tried
	changed chan struct{}
}

type pendingNote struct {
	of    *failure
	value []byte // nil: the failure record is to be erased

	hasFailed bool // an attempt to write the failure record has failed
}

func (n *noteQueue) init() {
	n.pending, n.written, n.changed = map[ID]pendingNote{}, make(chan struct{}), make(chan struct{}, 1)
}

func (n *noteQueue) add(p pendingNote) <-chan struct{} {
	n.pending[p.of.id] = p
	timing.Signal(n.changed)
	return n.written
}

// note and eraseNote are called with mu held.
func (log *AttemptLog) note(f *failure) (written <-chan struct{}) {
	if !f.hasNote {
		f.hasNote = true
		log.failures.noted++
	}
	value, _ := json.Marshal(storedNote{ // its times come from a Store or the clock, and have valid years
		Key: strconv.Quote(f.key), What: f.what, Due: f.due, Parked: f.IsExhausted(log.Limit), History: f.History,
	})
	return log.notes.add(pendingNote{of: f, value: value})
}

func (log *AttemptLog) eraseNote(f *failure) { log.notes.add(pendingNote{of: f}) }

// TakeOver follows a change of the unit's keys. It forgets the failures of keys that are not ours any more, and takes those of new keys
// from the failure records of their former units. It returns the keys of those, whose messages are to be tried at once unless they are parked.
func (log *AttemptLog) TakeOver(isOurs, wasOurs func(key string) bool) (keys []string) {
	inherited := log.readNotes(func(key string) bool { return isOurs(key) && !wasOurs(key) })
	log.mu.Lock()
	defer log.mu.Unlock()
	log.failures.retain(isOurs)
	for _, f := range inherited {
		keys = append(keys, f.key)
		hasDied := f.Begun
		f.History = f.Inherited(log.Clock.Cluster.Now())
		log.failures.add(f)
		if !hasDied {
			continue
		}
		log.note(f)
		if f.IsExhausted(log.Limit) {
			log.Logger.Error("a durable message is parked, because members keep dying while they handle it", f.attributes()...)
		} else {
			log.Logger.Warn("a durable message is retried, because a member died while handling it", f.attributes()...)
		}
	}
	return keys
}

// readNotes returns the stored failures of some keys.
func (log *AttemptLog) readNotes(isOurs func(key string) bool) (all []*failure) {
	for e := range log.Dict.View().Scan(gdict.Range{Prefix: log.Keys.Notes()}) {
		if n, key, ok := parseNote(e.Value); ok && isOurs(key) {
			id := ID(strings.TrimPrefix(e.Key, log.Keys.Notes()))
			all = append(all, &failure{History: n.History, id: id, key: key, due: n.Due, what: n.What, hasNote: true, isNoted: true})
		}
	}
	return all
}

// latestCulprit returns when a message of the group was last parked for killing members. It is called with mu held.
func (log *AttemptLog) latestCulprit() time.Time {
	fs := &log.failures
	if now := log.Clock.Now(); now >= fs.culpritLookAt {
		fs.culpritLookAt = now + ScanEvery
		for _, f := range log.readNotes(func(string) bool { return true }) {
			if f.Deaths >= MaxDeaths && f.DiedAt.After(fs.culpritDiedAt) {
				fs.culpritDiedAt = f.DiedAt
			}
		}
	}
	return fs.culpritDiedAt
}

func parseNote(value []byte) (n storedNote, key string, ok bool) {
	if json.Unmarshal(value, &n) != nil {
		return n, "", false
	}
	key, err := strconv.Unquote(n.Key)
	return n, key, err == nil
}

// Await waits for a result of Begin. It goes on without a failure record that cannot be written: a full dictionary needs its messages delivered.
func (log *AttemptLog) Await(written <-chan struct{}) {
	select {
	case <-written:
	case <-log.Role.Done():
	}
}

// Run writes the failure records until the role ends. The unit's stop writes the last ones.
func (log *AttemptLog) Run() error {
	for {
		select {
		case <-log.notes.changed:
			log.Flush(log.Role)
		case <-log.Role.Done():
			return nil
		}
	}
}

// Flush writes the pending failure records, and keeps those that it cannot write for its next call.
func (log *AttemptLog) Flush(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, log.WriteWithin)
	defer cancel()
	log.mu.Lock()
	all, written := slices.Collect(maps.Values(log.notes.pending)), log.notes.written
	log.notes.pending, log.notes.written = map[ID]pendingNote{}, make(chan struct{})
	log.mu.Unlock()
	defer close(written)
	slices.SortFunc(all, func(a, b pendingNote) int { return len(a.value) - len(b.value) }) // erasures make room
	for batch := range slices.Chunk(all, gdict.DefaultMaxOps) {
		_, err := log.Dict.Txn(ctx, gdict.If(), gdict.Then(log.opsOf(batch)...))
		log.mu.Lock()
		for _, p := range batch {
			_, isOutdated := log.notes.pending[p.of.id]
			p.of.isRefused = err != nil
			if err == nil {
				p.of.isNoted = p.value != nil
			} else if !isOutdated {
				p.hasFailed = true
				log.notes.pending[p.of.id] = p
			}
		}
		log.mu.Unlock()
	}
}

func (log *AttemptLog) opsOf(notes []pendingNote) (ops []gdict.Op) {
	for _, p := range notes {
		if key := log.Keys.Notes() + string(p.of.id); p.value == nil {
			ops = append(ops, gdict.Erase(key))
		} else {
			ops = append(ops, gdict.Store(key, p.value))
		}
	}
	return ops
}

// NotedKeys returns the sorted keys of the entities that have failure records under a prefix.
func NotedKeys(view gdict.View, notes string) []string {
	keys := map[string]bool{}
	for e := range view.Scan(gdict.Range{Prefix: notes}) {
		if _, key, ok := parseNote(e.Value); ok {
			keys[key] = true
		}
	}
	return slices.Sorted(maps.Keys(keys))
}
