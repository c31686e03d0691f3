//go:build process && linux

package compat

import (
	"context"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"
)

const (
	first  = "6af77ee"
	second = "0969cec"
	third  = "55c4398"
	fourth = "f69c6eb"
	head   = "work-tree"

	root     = "../../.."
	patience = time.Minute
)

var (
	scratch  string // removed after the tests
	building sync.Mutex
	built    = map[string]string{}
)

func TestMain(m *testing.M) {
	var err error
	if scratch, err = os.MkdirTemp("", "compat"); err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(scratch) //nolint:errcheck // it is a temporary directory
	m.Run()
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, path ...string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(path...))
	check(t, err)
	return string(text)
}

func abs(t *testing.T, path ...string) string {
	t.Helper()
	whole, err := filepath.Abs(filepath.Join(path...))
	check(t, err)
	return whole
}

// command ends with the test at the latest, and keeps its default state and sockets in a directory of its own.
func command(t *testing.T, dir, program string, args ...string) *exec.Cmd {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 15*time.Minute) // a build may begin with an empty cache
	t.Cleanup(cancel)
	own, err := os.MkdirTemp(scratch, "")
	check(t, err)
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir, cmd.WaitDelay = dir, patience
	cmd.Env = append(cmd.Environ(), "STATE_DIRECTORY="+own, "XDG_RUNTIME_DIR="+own)
	return cmd
}

func run(t *testing.T, dir, program string, args ...string) string {
	t.Helper()
	out, err := command(t, dir, program, args...).CombinedOutput()
	if err != nil {
		t.Fatalf("%s %s: %v\n%s", filepath.Base(program), strings.Join(args, " "), err, out)
	}
	return string(out)
}

func contains(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q is missing in:\n%s", part, text)
		}
	}
}

// source returns the directory with a release's files. Its path is stable, so that the build cache helps.
func source(t *testing.T, release string) string {
	t.Helper()
	all := abs(t, root, ".tools", "releases")
	check(t, os.MkdirAll(all, 0o755))
	all, err := filepath.EvalSymlinks(all)
	check(t, err)
	dir := filepath.Join(all, release)
	if _, err := os.Stat(dir); err == nil {
		return dir
	}
	part, err := os.MkdirTemp(all, "part")
	check(t, err)
	archive := filepath.Join(t.TempDir(), "source.tar")
	run(t, root, "git", "archive", "-o", archive, release)
	run(t, part, "tar", "-xf", archive)
	if err := os.Rename(part, dir); !os.IsExist(err) { // another test may have been quicker
		check(t, err)
	}
	check(t, os.RemoveAll(part))
	return dir
}

// gendac returns the command of a release, or of head.
func gendac(t *testing.T, release string) string {
	t.Helper()
	building.Lock()
	defer building.Unlock()
	if built[release] == "" {
		from, to := root, scratch
		if release != head {
			from = source(t, release)
			to = filepath.Dir(from)
		}
		to = filepath.Join(to, "gendac-"+release)
		run(t, from, "go", "build", "-buildvcs=false", "-o", to, "./cluster/cmd/gendac")
		built[release] = to
	}
	return built[release]
}
