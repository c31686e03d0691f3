package disk

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/gendac/gendac/behaviours/genleader"
)

func sizeOf(t *testing.T, path string) int64 {
	t.Helper()
	info, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	return info.Size()
}

// kill ends a store as the end of its process does.
func kill(t testing.TB, s *Store) {
	t.Helper()
	if err := s.closeFiles(); err != nil {
		t.Fatal(err)
	}
}

func TestMostSavesDoNotGrowTheFile(t *testing.T) {
	s := mustOpen(t, filepath.Join(t.TempDir(), "main"))
	sizes := map[int64]bool{}
	for i := range uint64(60) {
		mustSave(t, s, genleader.Write{Entries: entries(1, i+1, i+1)})
		size := sizeOf(t, s.segmentPath(1))
		if size > 2*s.end {
			t.Fatalf("%d bytes of batches are in a file of %d", s.end, size)
		}
		sizes[size] = true
	}
	if len(sizes) > 8 {
		t.Errorf("60 saves have grown the file %d times", len(sizes))
	}
	mustClose(t, s)
	if size := sizeOf(t, s.segmentPath(1)); size != s.end {
		t.Errorf("after Close the file has %d bytes, and its batches %d", size, s.end)
	}
}

func TestAKilledMemberNeedsNoRepair(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "main")
	for saved := uint64(0); saved < 200; { // through several segments
		s := mustOpen(t, dir)
		if got := load(t, s).Entries; uint64(len(got)) != saved || s.Repaired() != "" {
			t.Fatalf("%d of %d entries; repaired: %q", len(got), saved, s.Repaired())
		}
		for range 23 {
			saved++
			mustSave(t, s, genleader.Write{Entries: entries(1, saved, saved), State: state(1, 7)})
		}
		kill(t, s)
	}
}

// TestZerosDoNotHideDamage: the last batch was acknowledged, and must not pass for a torn one because zeros follow it.
func TestZerosDoNotHideDamage(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "main")
	s := mustOpen(t, dir)
	mustSave(t, s, genleader.Write{Entries: entries(1, 1, 30), State: state(1, 7)})
	last := s.end
	mustSave(t, s, genleader.Write{Entries: entries(1, 31, 32)})
	kill(t, s)
	path := s.segmentPath(1)
	data, err := os.ReadFile(path)
	if err != nil || int64(len(data)) < s.end+sector {
		t.Fatalf("%d bytes of batches in a file of %d: %v", s.end, len(data), err)
	}
	for at := last; at < s.end; at++ {
		flipped := slices.Clone(data)
		flipped[at] ^= 1 << (at % 8)
		if err := os.WriteFile(path, flipped, 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := open(dir, owner, 42, 4096); !errors.Is(err, ErrCorrupt) {
			t.Fatalf("bit flipped at %d: %v", at, err)
		}
	}
}
