//go:build process

package main

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/porttest"
)

// TestBalancesSurviveAKill types into one member, kills it, and goes on at another.
func TestBalancesSurviveAKill(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	binary, file := rig.Program(t, "."), filepath.Join(dir, "cluster.yaml")
	text, err := os.ReadFile("cluster.yaml")
	if err != nil {
		t.Fatal(err)
	}
	ports, err := porttest.Free(3)
	if err != nil {
		t.Fatal(err)
	}
	what := string(text)
	for i, port := range ports {
		what = strings.Replace(what, fmt.Sprintf(`:714%d"`, i+1), fmt.Sprintf(`:%d"`, port), 1)
	}
	if err := os.WriteFile(file, []byte(what), 0o600); err != nil {
		t.Fatal(err)
	}
	var members [3]struct {
		*exec.Cmd
		in  io.Writer
		out *bufio.Scanner
	}
	for i := range members {
		m := &members[i]
		m.Cmd = exec.CommandContext(t.Context(), binary, file, fmt.Sprint("m", i+1))
		m.in, _ = m.StdinPipe()
		out, _ := m.StdoutPipe()
		if err := m.Start(); err != nil {
			t.Fatal(err)
		}
		m.out = bufio.NewScanner(out)
		t.Cleanup(func() { _ = m.Wait() }) // it is killed
	}
	ask := func(member int, line string) string {
		fmt.Fprintln(members[member].in, line)
		members[member].out.Scan()
		return members[member].out.Text()
	}
	// A call of the example waits for five seconds. A cluster on a busy machine may need longer, so each account is read until it answers.
	balance := func(member int, name string) (said string) {
		for i := 0; i < 24 && !strings.HasPrefix(said, name+" has"); i++ {
			said = ask(member, name+" 0")
		}
		return said
	}
	const accounts = 12
	for i := range accounts {
		name := fmt.Sprint("ann", i)
		balance(0, name)
		if said := ask(0, name+" 50"); said != name+" has 50" {
			t.Fatalf("a deposit: %q", said)
		}
	}
	if said := ask(1, "ann0 -51"); !strings.Contains(said, "out of range") {
		t.Errorf("an overdraft: %q", said)
	}
	if err := members[0].Process.Kill(); err != nil {
		t.Fatal(err)
	}
	for i := range accounts {
		if name := fmt.Sprint("ann", i); balance(1, name) != name+" has 50" {
			t.Errorf("after the kill: %q", balance(1, name))
		}
	}
}
