package storeconn

import (
	"maps"
	"slices"
)

// maxDoubted bounds the writes that wait to be looked for.
const maxDoubted = 16

// A Write is an acknowledged version of a key's record, or the erasure of that version.
type Write struct {
	Key     string
	Version uint64
	Erases  bool
}

func (w Write) isLackedBy(version uint64) bool {
	if w.Erases {
		return version != 0 && version <= w.Version
	}
	return version < w.Version
}

// A Ledger finds out that a store has gone back in time. It remembers a few acknowledged writes, among them the latest, which is the
// first that a restore or a failover loses. An older record has lost such a write. The zero value is ready.
type Ledger struct {
	latest    Write
	doubted   map[string]Write // to look for, by key
	unordered bool             // the store's versions do not rise, so they prove nothing
}

// Begin notes that a commit may change the record of a key.
func (l *Ledger) Begin(key string) {
	delete(l.doubted, key)
	if l.latest.Key == key {
		l.latest = Write{}
	}
}

// Stored notes that a commit has turned a version into another one, or has kept it.
func (l *Ledger) Stored(was Write, version uint64) {
	l.unordered = l.unordered || (version != 0 && version < was.Version)
	switch {
	case version != 0:
		l.latest = Write{Key: was.Key, Version: version}
	case was.Version != 0:
		l.latest = Write{Key: was.Key, Version: was.Version, Erases: true}
	}
}

// Found notes a record that somebody else has stored, unless there is a later write to look for.
func (l *Ledger) Found(w Write) {
	if l.latest.Version == 0 {
		l.latest = w
	}
}

// Doubt has a write looked for, with the latest one.
func (l *Ledger) Doubt(w Write) {
	for _, w := range []Write{l.latest, w} {
		if w.Version == 0 || len(l.doubted) >= maxDoubted {
			continue
		}
		if l.doubted == nil {
			l.doubted = map[string]Write{}
		}
		l.doubted[w.Key] = w
	}
}

// Doubted returns the keys to load.
func (l *Ledger) Doubted() []string { return slices.Sorted(maps.Keys(l.doubted)) }

// Expect returns the write that a load of a key should find; its version is zero if there is none to look for.
func (l *Ledger) Expect(key string) Write { return l.doubted[key] }

// Loaded takes the version that a load has found, and what Expect has returned before that load. It reports whether the write is lost.
func (l *Ledger) Loaded(expected Write, version uint64) (isLost bool) {
	if expected.Version == 0 || l.Expect(expected.Key) != expected {
		return false
	}
	delete(l.doubted, expected.Key)
	isLost = expected.isLackedBy(version) && !l.unordered
	if isLost {
		l.Clear()
	}
	return isLost
}

// Clear forgets all writes.
func (l *Ledger) Clear() { l.latest, l.doubted = Write{}, nil }

// Forget drops the writes of the keys that others may change from now on.
func (l *Ledger) Forget(leaves func(key string) bool) {
	maps.DeleteFunc(l.doubted, func(key string, _ Write) bool { return leaves(key) })
	if leaves(l.latest.Key) {
		l.latest = Write{}
	}
}
