package delivery

import (
	"bytes"
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/gdict"
)

// RenameNotes yields the ascending entries of a dictionary, with each failure record under the id that its message has at the revision rev. The id
// of a message in the dictionary depends on its revision, so a restore would otherwise run all parked messages.
func RenameNotes(entries iter.Seq2[gdict.Entry, error], rev uint64) iter.Seq2[gdict.Entry, error] {
	return func(yield func(gdict.Entry, error) bool) {
		notes, err := renamedNotes(entries, rev)
		if err != nil {
			yield(gdict.Entry{}, err)
			return
		}
		pending := slices.Sorted(maps.Keys(notes))
		for e, err := range entries {
			prefix, isNote := notesPrefixOf(e.Key)
			if err != nil || !isNote {
				if !yield(e, err) {
					return
				}
				continue
			}
			// The first failure record of a group makes way for all its records, in their new order.
			for ; len(pending) > 0 && strings.HasPrefix(pending[0], prefix); pending = pending[1:] {
				if !yield(gdict.Entry{Key: pending[0], Value: notes[pending[0]]}, nil) {
					return
				}
			}
		}
	}
}

// renamedNotes returns all failure records by their new keys. One pass is enough, since those of a group sort before its inboxes. The record of a
// message in another store keeps its key.
func renamedNotes(entries iter.Seq2[gdict.Entry, error], rev uint64) (map[string][]byte, error) {
	notes := map[string][]byte{}
	for e, err := range entries {
		if err != nil {
			return nil, err
		}
		prefix, isNote := notesPrefixOf(e.Key)
		if isNote {
			notes[e.Key] = bytes.Clone(e.Value)
		}
		stored, isMessage := dictstore.MessageOf(e)
		if !isMessage {
			continue
		}
		former := prefix + string(IDOf(stored))
		if note, has := notes[former]; has {
			e.Rev = rev
			restored, _ := dictstore.MessageOf(e)
			delete(notes, former)
			notes[prefix+string(IDOf(restored))] = note
		}
	}
	return notes, nil
}

// notesPrefixOf returns the prefix of the failure records of a dictionary key's group, and whether the key is such a record.
func notesPrefixOf(key string) (prefix string, isNote bool) {
	prefix = dictstore.PrefixOf(dictstore.GroupOf(key)).Notes()
	return prefix, strings.HasPrefix(key, prefix)
}
