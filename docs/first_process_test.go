//go:build process

package docs

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/porttest"
)

// TestTheFirstApplicationKeepsItsState follows first-application.md: it kills the active, and then all members.
func TestTheFirstApplicationKeepsItsState(t *testing.T) {
	page := readFile(t, "first-application.md")
	program := buildProgram(t, codeBlock(page, "go", ""), codeBlock(page, "yaml", ""))
	said, out, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer said.Close()
	defer out.Close()
	_ = said.SetReadDeadline(time.Now().Add(2 * time.Minute))
	lines, latest := bufio.NewScanner(said), 0
	// issuer reads until a member other than that one issues a number above the floor.
	issuer := func(other string, floor int) string {
		for lines.Scan() {
			member, n := "", 0
			if _, err := fmt.Sscanf(lines.Text(), "%s issues invoice %d", &member, &n); err != nil {
				continue
			}
			if n <= latest {
				t.Fatalf("invoice %d came after invoice %d", n, latest)
			}
			if latest = n; member != other && n > floor {
				return member
			}
		}
		t.Fatalf("no invoice after %d: %v", latest, lines.Err())
		return ""
	}
	for range 2 {
		kill := map[string]func(){}
		for _, name := range []string{"a1", "b1", "w1"} {
			member := exec.Command(program, name)
			member.Dir, member.Stdout, member.Stderr = filepath.Dir(program), out, os.Stderr
			if err := member.Start(); err != nil {
				t.Fatal(err)
			}
			kill[name] = func() { _, _ = member.Process.Kill(), member.Wait() }
			t.Cleanup(kill[name])
		}
		first := issuer("", latest+1)
		kill[first]()
		issuer(first, latest)
		for _, each := range kill {
			each()
		}
	}
}

// buildProgram saves a specification as cluster.yaml, with free ports, and returns the program beside it.
func buildProgram(t *testing.T, code, cluster string) string {
	t.Helper()
	dir := t.TempDir()
	cluster = regexp.MustCompile(`127\.0\.0\.1:\d+`).ReplaceAllStringFunc(cluster, func(string) string {
		addr, err := porttest.Addr()
		if err != nil {
			t.Fatal(err)
		}
		return addr
	})
	source, program := filepath.Join(dir, "main.go"), filepath.Join(dir, "program")
	err := errors.Join(os.WriteFile(source, []byte(code), 0o600), os.WriteFile(filepath.Join(dir, "cluster.yaml"), []byte(cluster), 0o600))
	if err != nil {
		t.Fatal(err)
	}
	if out, err := exec.Command("go", "build", "-o", program, source).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return program
}
