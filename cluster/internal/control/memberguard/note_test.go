package memberguard

import (
	"maps"
	"os"
	"testing"
)

func TestOnlyAFilledNoteOfALowerIncarnationProvesAnEnd(t *testing.T) {
	dir := t.TempDir()
	begin := func(incarnation uint64, ends bool) Note {
		t.Helper()
		note, err := NewNote(dir, incarnation)
		if err == nil && ends {
			err = note.MarkEnded()
		}
		if err != nil {
			t.Fatal(err)
		}
		return note
	}
	begin(1, true)
	begin(2, false)
	if err := os.WriteFile(string(begin(3, false)), []byte(endedText[:2]), 0o600); err != nil {
		t.Fatal(err)
	}
	begin(9, true) // under a wrong clock: a later process may take this number
	if got, want := begin(4, true).Formers(), map[uint64]bool{1: true, 2: false, 3: false}; !maps.Equal(got, want) {
		t.Errorf("the formers are %v, want %v", got, want)
	}

	var last Note
	for incarnation := range uint64(2 * keptNotes) {
		last = begin(10+incarnation, true)
	}
	if kept := last.Formers(); len(kept) != keptNotes {
		t.Errorf("the notes of %v are kept, want %d", kept, keptNotes)
	}
}
