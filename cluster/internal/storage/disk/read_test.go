package disk

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/gendac/gendac/behaviours/genleader"
)

func TestReadLeavesWhatACrashLeft(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "g")
	s, err := Open(dir, Owner{"c", "g", "m"}, 1)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := Read(dir); !errors.Is(err, ErrLocked) {
		t.Errorf("while it is open: %v", err)
	}
	one := new(uint64(1))
	err = s.Save([]genleader.Write{{Entries: []*raftpb.Entry{{Index: one, Term: one}}, State: &raftpb.HardState{Term: one}}})
	log, readErr := os.ReadFile(s.segmentPath(1))
	log = append(log, 1, 2, 3)
	unfinished := s.snapshotPath(1) + partSuffix
	if err := errors.Join(err, readErr, s.Close(), os.WriteFile(s.segmentPath(1), log, 0o600), os.WriteFile(unfinished, log, 0o600)); err != nil {
		t.Fatal(err)
	}
	if stored, err := Read(dir); err != nil || len(stored.Entries) != 1 {
		t.Fatalf("%+v, %v", stored, err)
	}
	for _, path := range []string{s.segmentPath(1), unfinished} {
		if now, err := os.ReadFile(path); !bytes.Equal(now, log) {
			t.Errorf("%s has changed (%v)", path, err)
		}
	}
}
