package disk

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// TestTheLogIsSyncedWhenItIsOpened gives the store a pipe as its last segment. Only a sync fails on that.
func TestTheLogIsSyncedWhenItIsOpened(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "group")
	mustClose(t, mustOpen(t, dir))
	who, err := OwnerOf(dir)
	if err != nil {
		t.Fatal(err)
	}
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	defer w.Close()
	s := &Store{dir: dir, roll: segmentBytes, openFile: func(string, int, os.FileMode) (*os.File, error) { return w, nil }}
	if err := s.open(who, 1); !errors.Is(err, syscall.EINVAL) {
		t.Errorf("got %v, want the failure of the sync", err)
	}
}
