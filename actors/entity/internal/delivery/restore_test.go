package delivery

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/gdict"
)

func TestNotesFollowTheirMessagesThroughARestore(t *testing.T) {
	dictionaryAt := func(rev uint64) map[string]string {
		all := map[string]string{"a": "first", "entity/outside/failed/00": "in another store", "entity/g/state/failed/x": "state", "z": "last"}
		for _, group := range []string{"g", "g-2"} {
			for i := range 9 {
				m := storage.Message{To: storage.Address{Group: group, Key: "a/b"}, Ref: fmt.Sprintf("u%d@%d", i, rev)}
				all[fmt.Sprintf("entity/%s/inbox/3/a/b/u%d", group, i)] = string(dictstore.EncodeMessage(m))
				if i%3 > 0 {
					all["entity/"+group+"/failed/"+string(IDOf(m))] = fmt.Sprint(group, i)
				}
			}
		}
		return all
	}
	backup, got, last := dictionaryAt(7), map[string]string{}, ""
	entries := func(yield func(gdict.Entry, error) bool) {
		for _, key := range slices.Sorted(maps.Keys(backup)) {
			if !yield(gdict.Entry{Key: key, Value: []byte(backup[key]), Rev: 7}, nil) {
				return
			}
		}
	}
	for e, err := range RenameNotes(entries, 99) {
		if err != nil || e.Key <= last {
			t.Fatalf("%q after %q: %v", e.Key, last, err)
		}
		got[e.Key], last = string(e.Value), e.Key
	}
	if want := dictionaryAt(99); !maps.Equal(got, want) {
		t.Errorf("got %q\nwant %q", got, want)
	}
}
