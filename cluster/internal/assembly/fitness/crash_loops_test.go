package fitness

import (
	"strings"
	"testing"
)

func TestWhoMayStopBesideACrashLoop(t *testing.T) {
	for name, c := range map[string]struct {
		voters, serving, looping string
		isLoss                   bool // if a stops
	}{
		"one of three loops":        {"abc", "abc", "c", true},
		"both others loop":          {"abc", "abc", "bc", true},
		"one of five loops":         {"abcde", "abcde", "c", false},
		"one loops, one is down":    {"abcde", "abcd", "c", true},
		"the member itself loops":   {"abc", "abc", "ab", false},
		"the member does not vote":  {"bcd", "bcd", "bc", false},
		"a worker loops":            {"abc", "abc", "w", false},
		"the loss is already named": {"abc", "ab", "c", false},
	} {
		all := Quorums{{Voters: strings.Split(c.voters, ""), Serving: strings.Split(c.serving, "")}}
		if losses := all.LossesToCrashLoops("a", strings.Split(c.looping, "")); (len(losses) > 0) != c.isLoss {
			t.Errorf("%s: %v", name, losses)
		}
	}
}
