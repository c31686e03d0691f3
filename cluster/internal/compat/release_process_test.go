//go:build process && linux

package compat

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
)

const (
	first   = "6af77ee"
	second  = "0969cec"
	third   = "55c4398"
	fourth  = "f69c6eb"
	fifth   = "57a5b9ba"
	sixth   = "e2884430"
	seventh = "ecfa5f64"
	eighth  = "bbfa6c4a"
	ninth   = "708fb000"
	latest  = eighth // the release from which members roll
	head    = "work-tree"

	root     = "../../.."
	patience = time.Minute
	hang     = 15 * time.Minute // a build may begin with an empty cache
)

func abs(t *testing.T, path ...string) string {
	t.Helper()
	whole, err := filepath.Abs(filepath.Join(path...))
	rig.Check(t, err)
	return whole
}

// command ends with the test at the latest, and keeps its default state and sockets in a directory of its own.
func command(t *testing.T, dir, name string, args ...string) *exec.Cmd {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), hang)
	t.Cleanup(cancel)
	own := rig.Must(os.MkdirTemp("", "compat")) // the path of a socket is short
	t.Cleanup(func() { _ = os.RemoveAll(own) })
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Dir, cmd.WaitDelay = dir, patience
	cmd.Env = append(cmd.Environ(), "STATE_DIRECTORY="+own, "XDG_RUNTIME_DIR="+own)
	return cmd
}

func run(t *testing.T, dir, name string, args ...string) string {
	t.Helper()
	return rig.Output(t, command(t, dir, name, args...))
}

func contains(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q is missing in:\n%s", part, text)
		}
	}
}

// source returns the directory with a release's files. Its path is the same for all clones, so that the build cache helps.
func source(t *testing.T, release string) string {
	t.Helper()
	cache, err := os.UserCacheDir()
	rig.Check(t, err)
	all := filepath.Join(cache, "gendac", "releases")
	rig.Check(t, os.MkdirAll(all, 0o755))
	dir := filepath.Join(all, release)
	if _, err := os.Stat(dir); err == nil {
		return dir
	}
	part, err := os.MkdirTemp(all, "part")
	rig.Check(t, err)
	archive := filepath.Join(t.TempDir(), "source.tar")
	run(t, root, "git", "archive", "-o", archive, release)
	run(t, part, "tar", "-xf", archive)
	if err := os.Rename(part, dir); !os.IsExist(err) { // another test may have been quicker
		rig.Check(t, err)
	}
	rig.Check(t, os.RemoveAll(part))
	return dir
}

// gendac returns the command of a release, or of head.
func gendac(t *testing.T, release string) string {
	t.Helper()
	if release == head {
		return rig.Program(t, rig.Command)
	}
	return build(t, source(t, release), rig.Command)
}

// program returns a program of testdata, built with today's source or with that of a release. An older release needs the copy that the
// latest release has: today's may use packages that have moved since.
func program(t *testing.T, release, name string) string {
	t.Helper()
	if release == head {
		return build(t, root, abs(t, "testdata", name, "main.go"))
	}
	from := latest
	if release == ninth {
		from = ninth
	}
	return build(t, source(t, release), abs(t, source(t, from), "cluster/internal/compat/testdata", name, "main.go"))
}

// sharedProgram returns a program of testdata that uses only what the manual shows, built with the latest release and with today's source.
func sharedProgram(t *testing.T, name string) (old, current string) {
	t.Helper()
	return build(t, source(t, latest), abs(t, "testdata", name, "main.go")), program(t, head, name)
}

// build returns the program that a package, or a file, makes in a module.
func build(t *testing.T, module, pkg string) string {
	t.Helper()
	built, err := rig.Build(module, pkg)
	rig.Check(t, err)
	return built
}
