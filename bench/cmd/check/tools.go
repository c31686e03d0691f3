package main

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
)

// A tool is a program that the checks build. Each has a module of its own under bench/tools, so that what it depends on
// never mixes with what gendac depends on.
type tool struct {
	name    string
	module  string
	pkg     string
	gcflags string
}

// unoptimised makes the compiler faster. It is for code that runs little.
const unoptimised = "-N -l"

// newerConsul is for the release check: a later open-source release than conda-forge has.
var newerConsul = tool{"consul", "bench/tools/consul", "github.com/hashicorp/consul", unoptimised}

// build links a tool into .tools. The program itself is in the user's cache, where every clone finds it, and is built if it is missing.
func (r *runner) build(t tool) error {
	pin, err := os.ReadFile(r.path(t.module, "go.mod"))
	if err != nil {
		return err
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		return err
	}
	program := filepath.Join(cache, "gendac", "tools", t.version(pin), t.name)
	if _, err := os.Stat(program); errors.Is(err, fs.ErrNotExist) {
		if err := r.compileTool(t, program); err != nil {
			return err
		}
	}
	return relink(program, r.path(".tools", t.name))
}

// version names a build of a tool, given the go.mod that pins it.
func (t tool) version(pin []byte) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%s %s %q %s", runtime.Version(), runtime.GOARCH, t, pin))
	return fmt.Sprintf("%s-%x", t.name, sum[:6])
}

// compileTool leaves no half program behind when it is interrupted.
func (r *runner) compileTool(t tool, program string) error {
	fmt.Fprintf(r.out, "   building %s; this can take some minutes, once\n", t.name)
	part := fmt.Sprint(program, ".", os.Getpid())
	err := r.do("env", roomy, "go", "build", "-C", r.path(t.module), "-trimpath=false", "-gcflags=all=-dwarf=false "+t.gcflags, "-ldflags=-s -w", "-o", part, t.pkg)
	if err != nil {
		return err
	}
	return os.Rename(part, program)
}

// relink makes link a symbolic link to target, whatever it was.
func relink(target, link string) error {
	if now, _ := os.Readlink(link); now == target {
		return nil
	}
	if err := os.MkdirAll(filepath.Dir(link), 0o755); err != nil {
		return err
	}
	if err := os.Remove(link); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return os.Symlink(target, link)
}
