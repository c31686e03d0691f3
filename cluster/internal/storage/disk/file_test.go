package disk

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestAFileIsKeptWholeOrNotAtAll: what an earlier process has left half written is in nobody's way, every damage is found, and the error
// says what can be done about it.
func TestAFileIsKeptWholeOrNotAtAll(t *testing.T) {
	path := filepath.Join(t.TempDir(), "notes")
	var got []string
	if err := ReadFile(path, &got, ""); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("nothing was kept: %v", err)
	}
	for _, want := range []string{"first", "second"} {
		if err := os.WriteFile(path+partSuffix, []byte(`["ha`), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := KeepFile(path, []string{want}); err != nil {
			t.Fatal(err)
		}
		if err := ReadFile(path, &got, ""); err != nil || len(got) != 1 || got[0] != want {
			t.Errorf("%q, %v; want %s", got, err, want)
		}
	}
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for n := range text {
		if err := os.WriteFile(path, text[:n], 0o600); err != nil {
			t.Fatal(err)
		}
		if err := ReadFile(path, &got, "ask ann"); !errors.Is(err, ErrCorrupt) || !strings.HasSuffix(err.Error(), "; ask ann") || !strings.Contains(err.Error(), path) {
			t.Fatalf("%d of %d bytes: %v", n, len(text), err)
		}
	}
}

// TestADirectoryIsHeldUntilItIsClosed: afterwards it may belong to the next process, so nothing is done to it.
func TestADirectoryIsHeldUntilItIsClosed(t *testing.T) {
	s, err := Open(filepath.Join(t.TempDir(), "group"), Owner{"c", "g", "a1"}, 1)
	if err != nil {
		t.Fatal(err)
	}
	failed, calls := errors.New("failed"), 0
	call := func() error { calls++; return failed }
	if err := s.Hold(call); !errors.Is(err, failed) || calls != 1 {
		t.Errorf("while it is open: %v after %d calls", err, calls)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if err := s.Hold(call); !errors.Is(err, os.ErrClosed) || calls != 1 {
		t.Errorf("after Close: %v after %d calls", err, calls)
	}
}
