//go:build process

package tests

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
)

// TestTheFirstApplicationKeepsItsState follows first-application.md: it kills the active, and then all members.
func TestTheFirstApplicationKeepsItsState(t *testing.T) {
	page := readFile(t, "applications/first-application.md")
	program := buildProgram(t, codeBlock(page, "go", ""))
	home := t.TempDir()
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
	logs := func(p *rig.Process, pattern string) {
		rig.Patience{Within: time.Minute, Every: 50 * time.Millisecond}.Matches(t, pattern, func() (string, error) { return p.Log.String(), nil })
	}
	for range 2 {
		running := map[string]*rig.Process{}
		for _, name := range []string{"local-1", "local-2", "local-3"} {
			member := exec.Command(program)
			member.Env = append(os.Environ(), "STATE_DIRECTORY="+home, "RUNTIME_DIRECTORY="+home)
			member.Dir, member.Stdout = filepath.Dir(program), out
			running[name] = rig.Start(t, member)
			logs(running[name], "member="+name)
		}
		for _, each := range running {
			logs(each, "msg=ready")
		}
		first := issuer("", latest+1)
		running[first].Kill()
		issuer(first, latest)
		for _, each := range running {
			each.Kill()
		}
	}
}

func buildProgram(t *testing.T, code string) string {
	t.Helper()
	dir := t.TempDir()
	program := filepath.Join(dir, "program")
	rig.Run(t, "go", "build", "-ldflags=-s -w", "-o", program, rig.Write(t, dir, "main.go", code, 0o600))
	return program
}
