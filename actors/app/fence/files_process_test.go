//go:build process && unix

package fence_test

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app/fence"
	"github.com/gendac/gendac/bench/rig"
)

// formerActive is set in the process of a former active, to the directory of its files.
const formerActive = "FENCE_FORMER_ACTIVE"

func TestMain(m *testing.M) {
	if dir := os.Getenv(formerActive); dir != "" {
		act(dir)
		return
	}
	os.Exit(m.Run())
}

// act appends to the log and replaces the file until both refuse, and prints what was acknowledged.
func act(dir string) {
	l, err := fence.OpenLog(filepath.Join(dir, "log"), 7)
	var file error
	for n := 0; err == nil || file == nil; n++ {
		if err == nil {
			if err = l.Append(fmt.Append(nil, n)); err == nil {
				fmt.Println("log", n)
			}
		}
		if file == nil {
			if file = fence.ReplaceFile(context.Background(), filepath.Join(dir, "file"), 7, fmt.Append(nil, n), 0o600); file == nil {
				fmt.Println("file", n)
			}
		}
	}
	fmt.Println("end", errors.Is(err, fence.ErrStale), errors.Is(file, fence.ErrStale))
}

// TestAPausedProcessChangesNothingLater stops a former active at any moment of its work, has a successor take over, and lets the former
// one go on.
func TestAPausedProcessChangesNothingLater(t *testing.T) {
	for pause := range 3 {
		pausedOnce(t, t.TempDir(), pause)
	}
}

func pausedOnce(t *testing.T, dir string, pause int) {
	former := rig.Talk(t, rig.Self(formerActive+"="+dir))
	var log []string
	file, end := "", ""
	// follow reads what has been acknowledged, until the former active ends or the log has more records than that.
	follow := func(records int) {
		for line := range former.Lines(time.Minute) {
			switch what, value, _ := strings.Cut(line, " "); what {
			case "log":
				log = append(log, "7 "+value)
			case "file":
				file = value
			case "end":
				end = value
			}
			if len(log) > records {
				return
			}
		}
	}
	follow(pause) // it is at work
	former.Pause()
	successor, err := fence.OpenLog(filepath.Join(dir, "log"), 8)
	rig.Check(t, err)
	defer func() { _ = successor.Close() }()
	read := records(t, filepath.Join(dir, "log"))
	short, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	content, fileErr := fence.ReadFile(short, filepath.Join(dir, "file"), 8)
	former.Signal(syscall.SIGCONT)
	if errors.Is(fileErr, context.DeadlineExceeded) { // it was stopped while it held the lock
		content, fileErr = fence.ReadFile(t.Context(), filepath.Join(dir, "file"), 8)
	}
	follow(math.MaxInt) // it finds out
	if err := former.Wait(); err != nil || end != "true true" {
		t.Fatalf("the former active ended with %q, %v", end, err)
	}
	if file == "" && errors.Is(fileErr, fs.ErrNotExist) { // so far it had only appended to the log
		fileErr = nil
	}
	if fileErr != nil || string(content) != file || !slices.Equal(read, log) {
		t.Fatalf("the successor has read %q and %q, %v; acknowledged were %q and %q", content, read, fileErr, file, log)
	}
}
