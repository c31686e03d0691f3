package fence_test

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"pgregory.net/rapid"

	"github.com/gendac/gendac/actors/app/fence"
	_ "github.com/gendac/gendac/bench/seeded"
)

func TestOnlyTheNewestEpochReplacesAFile(t *testing.T) {
	dir, run := t.TempDir(), 0
	rapid.Check(t, func(r *rapid.T) {
		run++
		path := filepath.Join(dir, fmt.Sprint(run))
		newest, content := uint64(0), ""
		for n := range rapid.IntRange(1, 10).Draw(r, "acts") {
			epoch := rapid.Uint64Range(1, 4).Draw(r, "epoch")
			var err error
			if rapid.Bool().Draw(r, "reads") {
				var got []byte
				got, err = fence.ReadFile(t.Context(), path, epoch)
				if content == "" && errors.Is(err, fs.ErrNotExist) {
					err = nil
				}
				if err == nil && string(got) != content {
					r.Fatalf("epoch %d reads %q, not %q", epoch, got, content)
				}
			} else {
				next := fmt.Sprintf("act %d of epoch %d", n, epoch)
				if err = fence.ReplaceFile(t.Context(), path, epoch, []byte(next), 0o640); err == nil {
					content = next
				}
			}
			if errors.Is(err, fence.ErrStale) != (epoch < newest) || err != nil && !errors.Is(err, fence.ErrStale) {
				r.Fatalf("epoch %d after %d: %v", epoch, newest, err)
			}
			newest = max(newest, epoch)
		}
	})
	left, err := filepath.Glob(filepath.Join(dir, "*.new*"))
	if err != nil || len(left) > 0 {
		t.Errorf("files are left behind: %q, %v", left, err)
	}
}

// TestTwoActivesReplaceAFileAtOnce has a successor read the file and go on from there, while the former active still writes.
func TestTwoActivesReplaceAFileAtOnce(t *testing.T) {
	for round := range 10 {
		path := filepath.Join(t.TempDir(), fmt.Sprint(round))
		started, last := make(chan bool, 1), make(chan string)
		var succeeded atomic.Bool // the successor has read the file
		go func() {
			done := ""
			for n := 0; ; n++ {
				next := fmt.Sprintf("act %d of the former active", n)
				late := succeeded.Load()
				err := fence.ReplaceFile(t.Context(), path, 1, []byte(next), 0o600)
				if err == nil && late {
					err = errors.New("the former active has replaced the file after its successor had read it")
				}
				if err != nil {
					if !errors.Is(err, fence.ErrStale) {
						t.Error(err)
					}
					last <- done
					return
				}
				done = next
				select {
				case started <- true:
				default:
				}
			}
		}()
		<-started
		got, err := fence.ReadFile(t.Context(), path, 2)
		succeeded.Store(true)
		if err != nil {
			t.Fatal(err)
		}
		if want := <-last; string(got) != want {
			t.Fatalf("the successor has read %q, but the former active has written %q", got, want)
		}
	}
}

func TestAFileWhoseEpochIsUnreadableIsNotReplaced(t *testing.T) {
	path := filepath.Join(t.TempDir(), "state")
	if err := os.WriteFile(path+".epoch", nil, 0o600); err != nil {
		t.Fatal(err)
	}
	err := fence.ReplaceFile(t.Context(), path, 3, []byte("x"), 0o600)
	if err == nil || !strings.Contains(err.Error(), "write the highest one into it") {
		t.Error(err)
	}
	if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the file is there: %v", err)
	}
}

func TestNobodyWaitsForTheLockOfAFileBeyondItsTime(t *testing.T) {
	path := filepath.Join(t.TempDir(), "state")
	holder, err := os.Create(path + ".lock")
	if err != nil {
		t.Fatal(err)
	}
	defer holder.Close()
	flock(t, holder)
	ctx, cancel := context.WithCancelCause(t.Context())
	cancel(errors.New("the role was left"))
	_, err = fence.ReadFile(ctx, path, 3)
	if err == nil || !strings.Contains(err.Error(), "state.lock") || !strings.Contains(err.Error(), "the role was left") {
		t.Error(err)
	}
}
