package history

import (
	"bytes"
	"strings"
	"testing"
)

func TestActsAreJudgedByTheirOrder(t *testing.T) {
	for acts, want := range map[string]string{
		"db a 5 1 root;db a 5 1 child;web b 2 2 root;db a 5 3 root;db b 6 4 root;": "",
		"db a 5 1 root;db b 6 2 root;db a 5 1 daemon;db a 5 1 daemon;":             "act 3: db has two holders: the daemon of {a 5 1} acts after {b 6 2}",
		"db a 5 1 root;db a 5 2 root;db a 5 1 child;":                              "act 3: db has two holders: the child of {a 5 1} acts after {a 5 2}",
		"db a 5 1 root;db a 4 2 root;":                                             "act 2: the epoch of db does not rise from {a 5 1} to {a 4 2}",
		"db a 5 1 root;db b 5 2 root;":                                             "act 2: the epoch of db does not rise from {a 5 1} to {b 5 2}",
		"db a;":                                                                    `act 1: "db a" is no act`,
	} {
		var file bytes.Buffer
		judge := NewActs(&file)
		for _, b := range []byte(strings.ReplaceAll(acts, ";", "\n")) {
			file.WriteByte(b)
			judge.CatchUp()
		}
		if got := strings.Join(judge.Problems, "\n"); got != want {
			t.Errorf("%s: %q, want %q", acts, got, want)
		}
	}
}
