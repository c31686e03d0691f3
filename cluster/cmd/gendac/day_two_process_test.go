//go:build process

package main

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
)

// TestTheDayTwoChapterPrintsWhatItSays plays the page, and the faults that the manual describes without a transcript.
func TestTheDayTwoChapterPrintsWhatItSays(t *testing.T) {
	followSections(t, readPage(t, "../../../docs/operate/day-two.md"))
	followSections(t, readPage(t, "../../../docs/tests/testdata/day_two_faults.txt"))
}

// followSections runs the commands of the first section of a page and of one other in a shell, in an empty directory, and
// compares what they print with the page. So it does for each of the others. The ports of the page are replaced by free ones.
func followSections(t *testing.T, page string) {
	t.Helper()
	sections := strings.Split(page, "\n## ")[1:]
	_, first, _ := strings.Cut(sections[0], "\n")
	ran := 0
	for _, section := range sections[1:] {
		title, text, _ := strings.Cut(section, "\n")
		if len(consoleSteps(text)) == 0 {
			continue
		}
		ran++
		t.Run(title, func(t *testing.T) {
			t.Parallel()
			startShell(t).follow(t, first+"\n"+text)
		})
	}
	if ran < 5 {
		t.Errorf("%d sections of the page have commands, want at least 5", ran)
	}
}

// waits is what a command says when it has to wait, which only a slow machine sees.
var waits = regexp.MustCompile(`(?m)^\w+: waits: .*\n`)

var loopback = regexp.MustCompile(`127\.0\.0\.1:\d+`)

// A shell runs one command after the other, as somebody would who types them.
type shell struct {
	*rig.Process
	dir         string            // where it began
	there, back map[string]string // the free address for each of a page, and the reverse
}

const stepTimeout = 2 * time.Minute

func startShell(t *testing.T) *shell {
	t.Helper()
	dir := t.TempDir()
	t.Cleanup(func() {
		if t.Failed() {
			for _, file := range rig.Must(filepath.Glob(filepath.Join(dir, "*.log"))) {
				t.Logf("%s:\n%s", filepath.Base(file), rig.Read(t, file))
			}
		}
	})
	cmd := exec.Command("sh", "-c", "exec bash --norc 2>&1")
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "PATH="+filepath.Dir(binary)+":"+os.Getenv("PATH"), "HOME="+dir, "STATE_DIRECTORY=", "XDG_STATE_HOME=")
	return &shell{rig.Talk(t, cmd), dir, map[string]string{}, map[string]string{}}
}

// run returns what one command prints, with the last line that the pages use for an exit status that is not 0.
func (s *shell) run(t *testing.T, command string) string {
	t.Helper()
	const mark = "=end-of-step="
	t.Log("$ " + command)
	_, err := fmt.Fprintf(s.In, "%s\nprintf '\\n%s%%s\\n' \"$?\"\n", command, mark)
	rig.Check(t, err)
	var lines []string
	for line := range s.Lines(stepTimeout) {
		switch status, done := strings.CutPrefix(line, mark); {
		case !done:
			lines = append(lines, line)
		case status == "0":
			return strings.Join(lines, "\n") // without the newline that printf begins with
		default:
			return strings.Join(lines, "\n") + "[exit status " + status + "]\n"
		}
	}
	t.Fatalf("the shell has ended after %q", lines)
	return ""
}

// follow types the console blocks of a page, with free ports in place of the page's.
func (s *shell) follow(t *testing.T, page string) {
	t.Helper()
	steps := consoleSteps(page)
	if len(steps) == 0 {
		t.Fatal("the page has no commands")
	}
	for _, step := range steps {
		command := loopback.ReplaceAllStringFunc(step.command, func(addr string) string {
			if s.there[addr] == "" {
				free := rig.Addr(t)
				s.there[addr], s.back[free] = free, addr
			}
			return s.there[addr]
		})
		got := loopback.ReplaceAllStringFunc(s.run(t, command), func(addr string) string { return cmp.Or(s.back[addr], addr) })
		if got = waits.ReplaceAllString(got, ""); !step.expects.MatchString(got) {
			t.Fatalf("$ %s\nprinted:\n%s\nwant:\n%s", step.command, got, step.output)
		}
	}
}
