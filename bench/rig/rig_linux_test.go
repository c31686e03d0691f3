package rig

import (
	"errors"
	"fmt"
	"io"
	"os/exec"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestNoDescendantOutlivesItsTest(t *testing.T) {
	t.Parallel()
	for name, script := range map[string]string{
		"in the group":             `sleep 600 & echo $!; wait`,
		"in a session of its own":  `setsid sh -c 'echo $$; exec sleep 600 >&- 2>&-' & wait`,
		"without its environment":  `env -i setsid sh -c 'echo $$; exec sleep 600' & wait`,
		"after its parent's death": `setsid sh -c 'echo $$; exec sleep 600 >&- 2>&-' &`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			pid := 0
			t.Run("test", func(t *testing.T) {
				if pid = Must(strconv.Atoi(Talk(t, exec.Command("sh", "-c", script)).Line(hang))); !Alive(pid) {
					t.Error("the descendant does not run")
				}
			})
			if proc(pid, "cmdline") != "" { // the kernel takes it away when the process can no longer act
				t.Error("the descendant runs on")
			}
		})
	}
}

func TestAProcessKeepsItsMarkDuringExecve(t *testing.T) {
	t.Parallel()
	const again = `exec sh -c "$0" "$0"`
	p := Start(t, exec.Command("sh", "-c", again, again))
	for look := range 2000 {
		if !strings.Contains(environment(p.Process.Pid), p.mark) {
			t.Fatalf("look %d finds no mark", look)
		}
	}
}

func TestAProcessIsPausedResumedAndAwaited(t *testing.T) {
	t.Parallel()
	p := Talk(t, exec.Command("sh", "-c", `read word; echo "$word"; printf end; echo noted >&2; exit 3`))
	p.Pause()
	fmt.Fprintln(p.In, "hello")
	if state := status(p.Process.Pid, "State"); state != "T" {
		t.Errorf("paused in the state %q", state)
	}
	p.Resume()
	if lines := slices.Collect(p.Lines(hang)); !slices.Equal(lines, []string{"hello", "end"}) {
		t.Errorf("it has printed %q", lines)
	}
	if exit := p.Exit(hang); exit != 3 || p.Wait() == nil || p.Log.String() != "noted\n" {
		t.Errorf("exit status %d, %v, with the log %q", exit, p.Wait(), &p.Log)
	}
}

func TestEachLineJoinsPieces(t *testing.T) {
	var heard []string
	w := EachLine(func(line string) { heard = append(heard, line) })
	for _, piece := range []string{"o", "ne\ntwo\nth", "ree\n", "half"} {
		Must(io.WriteString(w, piece))
	}
	if !slices.Equal(heard, []string{"one", "two", "three"}) {
		t.Errorf("heard %q", heard)
	}
}

func TestALongLogKeepsItsBeginningAndItsEnd(t *testing.T) {
	shown := abridged("first" + strings.Repeat("x", 50<<20) + "last")
	if len(shown) > 1<<20 || !strings.HasPrefix(shown, "first") || !strings.HasSuffix(shown, "last") || abridged("short") != "short" {
		t.Errorf("%d bytes: %.20q", len(shown), shown)
	}
}

// An ending notes how a test would have ended.
type ending struct {
	testing.TB
	said chan string
}

func (e ending) Fatalf(format string, args ...any) { e.end("fail: "+format, args) }
func (e ending) Skipf(format string, args ...any)  { e.end("skip: "+format, args) }

func (e ending) end(format string, args []any) {
	e.said <- fmt.Sprintf(format, args...)
	runtime.Goexit()
}

func endOf(t *testing.T, test func(t testing.TB)) string {
	e := ending{t, make(chan string, 1)}
	go func() {
		test(e)
		e.said <- "pass"
	}()
	return <-e.said
}

func TestAWaitInVainSaysWhatItHasSeenLast(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		looks := 0
		said := endOf(t, func(t testing.TB) {
			Patience{Within: time.Minute, Every: time.Second}.Await(t, "a leader", func() (any, bool) { looks++; return looks, false })
		})
		if said != "fail: not within 1m0s: a leader\n62" {
			t.Errorf("%q", said)
		}
	})
}

func TestWhatIsMissingFailsInCI(t *testing.T) {
	for ci, want := range map[string]string{"true": "fail", "": "skip"} {
		t.Setenv("CI", ci)
		if said := endOf(t, func(t testing.TB) { Need(t, "root", errors.New("denied")) }); !strings.HasPrefix(said, want) {
			t.Errorf("CI=%s: %s", ci, said)
		}
	}
}
