package rig

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"iter"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"
)

// unreadLines is how far a program of [Talk] can write ahead of its test.
const unreadLines = 1 << 16

// Talk is [Start] for a program that reads [Process.In]. Unless cmd has a Stdout, the test reads that with [Process.Lines].
func Talk(t testing.TB, cmd *exec.Cmd) *Process {
	t.Helper()
	in, err := cmd.StdinPipe()
	Check(t, err)
	var lines chan string
	if cmd.Stdout == nil {
		lines = make(chan string, unreadLines)
	}
	p := start(t, cmd, lines)
	p.In = in
	return p
}

// pipeOutput gives the command pipes for its output, and returns the ends to close after the start. With the pipes of package exec,
// Wait would either block while a descendant holds one, or take it away from a guard that still logs.
func (p *Process) pipeOutput() (ends []*os.File) {
	var copying sync.WaitGroup
	pipe := func(read func(io.Reader)) io.Writer {
		from, into, err := os.Pipe()
		Check(p.t, err)
		ends = append(ends, into)
		copying.Go(func() {
			defer from.Close()
			read(from)
		})
		return into
	}
	pipeTo := func(to io.Writer) io.Writer {
		if _, isFile := to.(*os.File); isFile {
			return to
		}
		return pipe(func(from io.Reader) { _, _ = io.Copy(to, from) })
	}
	stdout, stderr := cmp.Or[io.Writer](p.Stdout, &p.Log), cmp.Or[io.Writer](p.Stderr, &p.Log)
	p.Stderr = pipeTo(stderr)
	switch {
	case p.lines != nil:
		p.Stdout = pipe(p.queueLines)
	case stdout == stderr: // one pipe keeps the order
		p.Stdout = p.Stderr
	default:
		p.Stdout = pipeTo(stdout)
	}
	go func() {
		copying.Wait()
		close(p.copied)
	}()
	return ends
}

func (p *Process) queueLines(from io.Reader) {
	defer close(p.lines)
	for text := bufio.NewReader(from); ; {
		line, _ := text.ReadString('\n')
		if line == "" {
			return
		}
		p.lines <- strings.TrimSuffix(line, "\n")
	}
}

// awaitOutput waits until all output has been copied, or until it must be a descendant that keeps it open.
func (p *Process) awaitOutput() {
	select {
	case <-p.copied:
	case <-time.After(grace):
	}
}

// Lines yields the next lines of the output until it ends. The test fails if the loop still waits for one after that time.
func (p *Process) Lines(within time.Duration) iter.Seq[string] {
	return func(yield func(string) bool) {
		p.t.Helper()
		if p.lines == nil {
			p.t.Fatalf("%s has no lines to read: start it with Talk, and without a Stdout", p.Path)
		}
		for late := time.After(within); ; {
			select {
			case line, open := <-p.lines:
				if !open || !yield(line) {
					return
				}
			case <-late:
				p.t.Fatalf("%s has printed no further line within %v", p.Path, within)
			}
		}
	}
}

// Line returns the next line of the output. The test fails if there is none.
func (p *Process) Line(within time.Duration) string {
	p.t.Helper()
	for line := range p.Lines(within) {
		return line
	}
	p.t.Fatalf("the output of %s has ended", p.Path)
	return ""
}

func (p *Process) state() string {
	if p.HasEnded() {
		return "had ended with " + p.ProcessState.String()
	}
	return "was running"
}

// report is what a failed test shows of the process. It takes the lines that the test has not read.
func (p *Process) report(state string) string {
	var text strings.Builder
	text.WriteString(p.Log.String())
	for range len(p.lines) {
		select {
		case line := <-p.lines:
			fmt.Fprintln(&text, "unread:", line)
		default: // another goroutine has read it
		}
	}
	return fmt.Sprintf("%.300s %s\n%s", strings.Join(p.Args, " "), state, abridged(text.String()))
}

// showBeforeTimeout prints the report just before go test's -timeout, which runs no cleanup.
func (p *Process) showBeforeTimeout() {
	test, is := p.t.(*testing.T)
	if !is {
		return
	}
	if deadline, has := test.Deadline(); has {
		timer := time.AfterFunc(time.Until(deadline)-3*time.Second, func() { fmt.Fprintln(os.Stderr, p.report(p.state())) })
		test.Cleanup(func() { timer.Stop() })
	}
}
