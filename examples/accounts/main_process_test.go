//go:build process

package main

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
)

// TestBalancesSurviveAKill types into one member, kills it, and goes on at another.
func TestBalancesSurviveAKill(t *testing.T) {
	t.Parallel()
	binary := rig.Program(t, ".")
	what := rig.Read(t, "cluster.yaml")
	for i := range 3 {
		what = strings.Replace(what, fmt.Sprint("127.0.0.1:714", i+1), rig.Addr(t), 1)
	}
	file := rig.Write(t, t.TempDir(), "cluster.yaml", what, 0o600)
	var members [3]*rig.Process
	for i := range members {
		members[i] = rig.Talk(t, exec.Command(binary, file, fmt.Sprint("m", i+1)))
	}
	ask := func(member int, line string) string {
		fmt.Fprintln(members[member].In, line)
		return members[member].Line(time.Minute)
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
	members[0].Kill()
	for i := range accounts {
		if name := fmt.Sprint("ann", i); balance(1, name) != name+" has 50" {
			t.Errorf("after the kill: %q", balance(1, name))
		}
	}
}
