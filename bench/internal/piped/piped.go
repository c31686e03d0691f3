// Package piped runs the members of a benchmark as processes that take orders on their input, and answer each with one line.
//
// Benchmarks copy this package into earlier releases to build against those, so it imports only the standard library.
package piped

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
)

// A Member is such a process. It shares the benchmark's standard error.
type Member struct {
	*exec.Cmd
	In  io.WriteCloser
	out *bufio.Reader
}

// Self starts the benchmark's own program.
func Self(args ...string) (*Member, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	return Start(program, args...)
}

// Start starts a program.
func Start(program string, args ...string) (*Member, error) {
	cmd := exec.Command(program, args...)
	cmd.Stderr = os.Stderr
	in, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	return &Member{Cmd: cmd, In: in, out: bufio.NewReader(out)}, cmd.Start()
}

// Ask is Tell and then Hear.
func (m *Member) Ask(order, answer any) error {
	if err := m.Tell(order); err != nil {
		return err
	}
	return m.Hear(answer)
}

// Tell sends an order as JSON.
func (m *Member) Tell(order any) error { return json.NewEncoder(m.In).Encode(order) }

// Hear decodes the next line as JSON.
func (m *Member) Hear(answer any) error {
	line, err := m.Line()
	if err != nil {
		return err
	}
	return json.Unmarshal([]byte(line), answer)
}

// Line waits for the next line of the member's output.
func (m *Member) Line() (string, error) {
	line, err := m.out.ReadString('\n')
	if err != nil {
		return "", fmt.Errorf("the member has ended: %w", err)
	}
	return strings.TrimSuffix(line, "\n"), nil
}

// Kill ends the member, and waits for that.
func (m *Member) Kill() {
	_ = m.Process.Kill() // the member may have ended
	_ = m.Wait()         // the error only names the signal
}
