// Package rig is what the tests and benchmarks of this repository start real processes with. It is not for users of gendac.
package rig

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
)

// Programs is the variable that names a directory of programs that are known to be current. The full check sets it, so that all its
// tests share one build of each program.
const Programs = "RIG_PROGRAMS"

// Command is the package of the command gendac.
const Command = "github.com/gendac/gendac/cluster/cmd/gendac"

var built sync.Map // of func() error, by the program's path

// Program is [Build] in the test's directory. It ends the test if the build fails.
func Program(t testing.TB, pkg string, flags ...string) string {
	t.Helper()
	program, err := Build(".", pkg, flags...)
	if err != nil {
		t.Fatal(err)
	}
	return program
}

// Build returns the path of the program that go build makes of pkg in dir. It builds each program once. Others use the same file, so
// the caller must not change or move it.
func Build(dir, pkg string, flags ...string) (string, error) {
	source, err := resolve(dir, pkg)
	if err != nil {
		return "", err
	}
	home, shared := os.LookupEnv(Programs)
	if !shared {
		if home, err = cache(); err != nil {
			return "", err
		}
		dependOn(source.module)
	}
	key := sha256.Sum256(fmt.Appendf(nil, "%q %q", source, flags))
	program := filepath.Join(home, fmt.Sprintf("%x", key[:6]), strings.TrimSuffix(filepath.Base(source.pkg), ".go"))
	once, _ := built.LoadOrStore(program, sync.OnceValue(func() error {
		return locked(program, func() error {
			if _, err := os.Stat(program); shared && err == nil {
				return nil
			}
			return compile(dir, pkg, program, flags)
		})
	}))
	return program, once.(func() error)() //nolint:forcetypeassert // built holds nothing else
}

// A source is a package as a module sees it.
type source struct{ module, pkg string }

// resolve gives one name to the ways in which a package can be written.
func resolve(dir, pkg string) (source, error) {
	module, err := moduleOf(dir)
	if err != nil {
		return source{}, err
	}
	if within, ours := strings.CutPrefix(pkg, "github.com/gendac/gendac/"); ours {
		return source{module, filepath.Join(module, within)}, nil
	}
	if !filepath.IsAbs(pkg) {
		pkg, err = filepath.Abs(filepath.Join(dir, pkg))
	}
	return source{module, pkg}, err
}

// moduleOf returns the directory of the nearest go.mod at or above dir.
func moduleOf(dir string) (string, error) {
	at, err := filepath.Abs(dir)
	if err != nil {
		return "", err
	}
	for ; at != filepath.Dir(at); at = filepath.Dir(at) {
		if _, err := os.Stat(filepath.Join(at, "go.mod")); err == nil {
			return at, nil
		}
	}
	return "", fmt.Errorf("rig: %s is in no module", dir)
}

// dependOn lists the directories of a module. The go command notes that, and so does not report a cached result after a program's
// source has changed. It does not see what the go build of a test reads.
func dependOn(module string) {
	_ = filepath.WalkDir(module, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() && path != module && strings.HasPrefix(entry.Name(), ".") {
			return fs.SkipDir
		}
		return nil
	})
}

// cache returns where programs stay between runs of go test, so that go build links only those that have changed. Tests run some
// programs as another user, who must be able to reach them.
func cache() (string, error) {
	dir := filepath.Join(os.TempDir(), fmt.Sprintf("gendac-programs-%d", os.Getuid()))
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", err
	}
	info, err := os.Lstat(dir)
	if err != nil {
		return "", err
	}
	if stat, known := info.Sys().(*syscall.Stat_t); !known || int(stat.Uid) != os.Getuid() {
		return "", fmt.Errorf("rig: %s belongs to another user", dir)
	}
	return dir, nil
}

// locked calls do while no other process works on the program.
func locked(program string, do func() error) error {
	if err := os.MkdirAll(filepath.Dir(program), 0o755); err != nil {
		return err
	}
	lock, err := os.Create(program + ".lock")
	if err != nil {
		return err
	}
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX); err != nil {
		return errors.Join(err, lock.Close())
	}
	return errors.Join(do(), lock.Close())
}

// compile leaves out the debug information, which would double the time of the link.
func compile(dir, pkg, program string, flags []string) error {
	args := append([]string{"build", "-buildvcs=false", "-ldflags=-s -w", "-o", program}, flags...)
	build := exec.Command("go", append(args, pkg)...)
	build.Dir = dir
	if out, err := build.CombinedOutput(); err != nil {
		return fmt.Errorf("rig: go build %s: %w\n%s", pkg, err, out)
	}
	return nil
}
