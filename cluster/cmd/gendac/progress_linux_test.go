package main

import (
	"strings"
	"testing"
)

func TestARestoreShowsProgressOnATerminalOnly(t *testing.T) {
	t.Setenv("TERM", "xterm")
	args := []string{"restore", keptBackup, "--data", t.TempDir(), anyClock}
	if got := onTerminal(t.Context(), t, args...); !strings.Contains(got, eraseLine+"verifying: ") || !strings.Contains(got, "%"+eraseLine+"restored cluster shop") {
		t.Errorf("on a terminal: %q", got)
	}
	if status, _, stderr := gendac(t, args...); status != exitOK || stderr != "" {
		t.Errorf("into a pipe: %d %q", status, stderr)
	}
}
