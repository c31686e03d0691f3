//go:build process && linux

package rig

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"
)

func TestNothingThatAProcessLeavesHoldsUpItsEnd(t *testing.T) {
	t.Parallel()
	for name, end := range map[string]func(t *testing.T){
		"unread output": func(t *testing.T) { Talk(t, exec.Command("sh", "-c", `yes "$PATH" | head -20000`)).Exit(time.Minute) },
		"a child, which can still log": func(t *testing.T) {
			p := Talk(t, exec.Command("sh", "-c", `exec 3<>"$0"; (read word <&3; echo "$word" >&2) & echo ready; wait`, fifo(t)))
			p.Line(hang)
			p.Kill()
			Check(t, os.WriteFile(p.Args[3], []byte("late\n"), 0))
			Patience{Within: hang, Every: time.Millisecond}.Until(t, "the line", func() bool { return p.Log.String() == "late\n" })
		},
		"the child of a short command": func(t *testing.T) {
			pid := Must(strconv.Atoi(strings.TrimSpace(Run(t, "sh", "-c", "sleep 600 & echo $!"))))
			Check(t, syscall.Kill(pid, syscall.SIGKILL))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			end(t)
		})
	}
}

func fifo(t *testing.T) string {
	path := filepath.Join(t.TempDir(), "fifo")
	Check(t, syscall.Mkfifo(path, 0o600))
	return path
}

// TestABadEndShowsAndLeavesNothing runs itself as a test that starts a process with a child, and ends badly.
func TestABadEndShowsAndLeavesNothing(t *testing.T) {
	if how := os.Getenv("BAD_END"); how != "" {
		p := Talk(t, exec.Command("sh", "-c", `setsid sleep 600 >&- 2>&- & echo $!; echo more; read word; exit 3`))
		fmt.Println(p.Line(hang))
		Patience{Within: hang, Every: time.Millisecond}.Until(t, "a further line", func() bool { return len(p.lines) > 0 })
		switch how {
		case "failure":
			p.In.Close()
			t.Fatal(p.Exit(hang))
		case "bug":
			Start(t, exec.Command("echo", "the planner has overlooked a unit, which is a bug in gendac")).Exit(hang)
			return
		case "panic":
			go panic("boom")
		case "kill":
			Check(t, syscall.Kill(os.Getpid(), syscall.SIGKILL))
		}
		time.Sleep(hang)
	}
	t.Parallel()
	for how, shows := range map[string]string{
		"failure": `(?s)had ended with exit status 3.*unread: more`,
		"timeout": `(?s)was running.*unread: more.*timed out`,
		"bug":     "has logged: the planner has overlooked",
		"panic":   "boom",
		"kill":    "",
	} {
		t.Run(how, func(t *testing.T) {
			t.Parallel()
			test := Self("BAD_END=" + how)
			test.Args = append(test.Args, "-test.run=^TestABadEndShowsAndLeavesNothing$")
			if how == "timeout" {
				test.Args = append(test.Args, "-test.timeout=10s")
			}
			out, err := test.CombinedOutput()
			first, _, _ := strings.Cut(string(out), "\n")
			orphan, bad := strconv.Atoi(first)
			if err == nil || bad != nil || !regexp.MustCompile(shows).Match(out) {
				t.Fatalf("%v\n%s", err, out)
			}
			Patience{Within: time.Minute, Every: 50 * time.Millisecond}.Until(t, "the orphan ends", func() bool { return !Alive(orphan) })
		})
	}
}
