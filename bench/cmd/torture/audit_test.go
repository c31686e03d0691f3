//go:build linux

package main

import (
	"slices"
	"strings"
	"testing"
	"time"
)

func TestTheAuditKnowsWhichLossesAreAllowed(t *testing.T) {
	var hundred []event // acknowledged writes of a1, in ten seconds
	for i := 1; i <= 100; i++ {
		hundred = append(hundred, event{Kind: wrote, At: time.Duration(i) * writeEvery, Member: "a1", Epoch: 1, History: "h1", Position: i, Acknowledged: i})
	}
	hundred[0].Log = map[string]int{}
	const later = 11 * time.Second
	promoted := func(member string, has int) event {
		return event{Kind: wrote, At: later, Member: member, Epoch: 2, History: "h2", Position: has + 1, Log: map[string]int{"h1": has}}
	}
	restore := event{Kind: restored, At: later, Member: "a1"}
	restoreStandby := event{Kind: restored, At: later, Member: "b1"}
	rewind := event{Kind: rewound, At: later, Member: "b1", Position: 98, Log: map[string]int{"h1": 100}}
	unconfirmed := event{Kind: wrote, At: later, Member: "a1", Epoch: 1, History: "h1", Position: 101, Acknowledged: 100}
	for _, c := range []struct {
		name        string
		synchronous bool
		then        []event
		problem     string
	}{
		{"a write that was not acknowledged", true, []event{unconfirmed, promoted("b1", 100)}, ""},
		{"one synchronous write", true, []event{promoted("b1", 99)}, "without 1 acknowledged"},
		{"within max_lag", false, []event{promoted("b1", 100-mayLose), rewind}, ""},
		{"beyond max_lag", false, []event{promoted("b1", 99-mayLose)}, "without 31 acknowledged"},
		{"by force", true, []event{{Kind: forced, At: later}, promoted("b1", 0)}, ""},
		{"long after a force", true, []event{{Kind: forced, At: time.Second}, promoted("b1", 0)}, "without 100 acknowledged"},
		{"a recent copy", true, []event{restore, promoted("a1", 98)}, ""},
		{"an old copy", true, []event{restore, promoted("a1", 50)}, "without 50 acknowledged"},
		{"another member's copy was restored", true, []event{restore, promoted("b1", 98)}, "without 2 acknowledged"},
		{"a restored standby", true, []event{restoreStandby, promoted("b1", 98)}, "without 2 acknowledged"},
		{"both copies were restored", true, []event{restore, restoreStandby, promoted("b1", 98)}, ""},
		{"the last copy is rewound", true, []event{restore, promoted("a1", 98), rewind}, "b1 is rewound"},
		{"the former writer goes on", false, []event{promoted("b1", 100), unconfirmed}, "two writers"},
	} {
		got := strings.Join(auditOf(slices.Concat(hundred, c.then), c.synchronous).problems, "; ")
		if (got == "") != (c.problem == "") || !strings.Contains(got, c.problem) {
			t.Errorf("%s: %q, want %q", c.name, got, c.problem)
		}
	}
	if len(auditOf(nil, true).problems) == 0 {
		t.Error("a database that has never written passes")
	}
}
