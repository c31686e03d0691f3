//go:build process

package main

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/porttest"
)

const dayTwo = "../../../docs/day-two.md"

// TestTheDayTwoChapterPrintsWhatItSays runs the commands of the first section of docs/day-two.md and of one other in a
// shell, in an empty directory, and compares what they print with the page. So it does for each of the others. The ports of
// the page are replaced by free ones.
func TestTheDayTwoChapterPrintsWhatItSays(t *testing.T) {
	sections := strings.Split(readPage(t, dayTwo), "\n## ")[1:]
	_, first, _ := strings.Cut(sections[0], "\n")
	ran := 0
	for _, section := range sections[1:] {
		title, text, _ := strings.Cut(section, "\n")
		steps := consoleSteps(text)
		if len(steps) == 0 {
			continue
		}
		steps = append(consoleSteps(first), steps...)
		ran++
		t.Run(title, func(t *testing.T) {
			t.Parallel()
			ports := newPortMap()
			sh := startShell(t)
			for _, s := range steps {
				command, err := ports.replace(s.command)
				if err != nil {
					t.Fatal(err)
				}
				got := waits.ReplaceAllString(ports.restore(sh.run(t, command)), "")
				if !s.expects.MatchString(got) {
					t.Fatalf("$ %s\nprinted:\n%s\nthe page says:\n%s", s.command, got, s.output)
				}
			}
		})
	}
	if ran < 5 {
		t.Errorf("%d sections of the page have commands, want at least 5", ran)
	}
}

// A portMap gives each loopback address of a page a free port.
type portMap struct{ there, back map[string]string }

func newPortMap() *portMap { return &portMap{map[string]string{}, map[string]string{}} }

// waits is what a command says when it has to wait, which only a slow machine sees.
var waits = regexp.MustCompile(`(?m)^\w+: waits: .*\n`)

var loopback = regexp.MustCompile(`127\.0\.0\.1:\d+`)

func (p *portMap) replace(command string) (string, error) {
	var failed error
	out := loopback.ReplaceAllStringFunc(command, func(addr string) string {
		if free, known := p.there[addr]; known {
			return free
		}
		free, err := porttest.Addr()
		if err != nil {
			failed = err
			return addr
		}
		p.there[addr], p.back[free] = free, addr
		return free
	})
	return out, failed
}

func (p *portMap) restore(output string) string {
	return loopback.ReplaceAllStringFunc(output, func(addr string) string {
		if of, known := p.back[addr]; known {
			return of
		}
		return addr
	})
}

// A shell runs one command after the other, as somebody would who types them.
type shell struct {
	dir string // where it began
	in  io.Writer
	out *bufio.Reader
}

const stepTimeout = 2 * time.Minute

func startShell(t *testing.T) *shell {
	t.Helper()
	dir := t.TempDir()
	cmd := exec.Command("bash", "--norc")
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "PATH="+filepath.Dir(binary)+":"+os.Getenv("PATH"), "HOME="+dir, "STATE_DIRECTORY=", "XDG_STATE_HOME=")
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	in, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	cmd.Stdout, cmd.Stderr = w, w
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	_ = w.Close()
	t.Cleanup(func() {
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) // members that the page left running, too
		_ = cmd.Wait()                                      // killed
		_ = r.Close()
		if t.Failed() {
			showLogs(t, dir)
		}
	})
	return &shell{dir: dir, in: in, out: bufio.NewReader(r)}
}

// run returns what one command prints, with the last line that the pages use for an exit status that is not 0.
func (s *shell) run(t *testing.T, command string) string {
	t.Helper()
	const mark = "=end-of-step="
	if _, err := fmt.Fprintf(s.in, "%s\nprintf '\\n%s%%s\\n' \"$?\"\n", command, mark); err != nil {
		t.Fatal(err)
	}
	type result struct {
		text string
		err  error
	}
	read := make(chan result, 1)
	go func() {
		var b strings.Builder
		for {
			line, err := s.out.ReadString('\n')
			if status, done := strings.CutPrefix(line, mark); done {
				text := strings.TrimSuffix(b.String(), "\n") // the one that printf begins with
				if status = strings.TrimSpace(status); status != "0" {
					text += "[exit status " + status + "]\n"
				}
				read <- result{text, nil}
				return
			}
			if b.WriteString(line); err != nil {
				read <- result{b.String(), err}
				return
			}
		}
	}()
	select {
	case r := <-read:
		if r.err != nil {
			t.Fatalf("$ %s\n%s\n%v", command, r.text, r.err)
		}
		return r.text
	case <-time.After(stepTimeout):
		t.Fatalf("$ %s\nhas not ended after %v", command, stepTimeout)
		return ""
	}
}

// write makes a file in the shell's directory, and the directories that it is in.
func (s *shell) write(t *testing.T, name, text string) {
	t.Helper()
	file := filepath.Join(s.dir, name)
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func (s *shell) read(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(s.dir, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func showLogs(t *testing.T, dir string) {
	t.Helper()
	logs, _ := filepath.Glob(filepath.Join(dir, "*.log"))
	for _, file := range logs {
		text, _ := os.ReadFile(file)
		t.Logf("%s:\n%s", filepath.Base(file), text)
	}
}
