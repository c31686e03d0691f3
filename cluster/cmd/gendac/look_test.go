package main

import (
	"bytes"
	"context"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/gendac/gendac/actors/plumbing/tail"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

// counter is a member that interrupts the command which asks it, before the answer to the last question that it takes.
type counter struct {
	desk
	left      int // questions
	interrupt func()
}

func (c *counter) Overview(what admin.Selection) (admin.Overview, error) {
	c.mu.Lock()
	if c.left--; c.left == 0 {
		c.interrupt()
	}
	c.mu.Unlock()
	return c.desk.Overview(what)
}

// Log implements adminserver.Backend: of its lines, the second is not kept any more.
func (c *counter) Log() (lines *tail.Lines, incarnation uint64) {
	lines = tail.New(400)
	for _, line := range []string{strings.Repeat("x", 80), "level=INFO msg=running", strings.Repeat("y", 80), "level=WARN msg=slow"} {
		lines.Add(demoTime, line)
	}
	return lines, 1
}

var someTime = regexp.MustCompile(`\d{4}-\d\d-\d\d \d\d:\d\d:\d\d`)

// TestWhatIsLookedAt are transcripts of commands that show a small cluster.
//
//	run              run the program, and show its exit status if it is not 0, and what it printed
//	run answers=N    interrupt it when it has had N answers
//	member leader=   who leads from now on: nobody
func TestWhatIsLookedAt(t *testing.T) {
	t.Setenv("TZ", "UTC")
	datadriven.Walk(t, "testdata/look", func(t *testing.T, path string) {
		m := &counter{desk: desk{state: model.Done, window: window{status: demo, moves: map[string]*admin.UnitMove{
			"pair": {At: demoTime, Kind: "failover", Cause: "b1 was dead", Outage: 7},
		}}}}
		t.Setenv("GENDAC_ADMIN", serve(t, m))
		datadriven.RunTest(t, path, func(t *testing.T, td *datadriven.TestData) string {
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			m.mu.Lock()
			m.left, m.interrupt = 0, cancel
			for _, arg := range td.CmdArgs {
				switch arg.Key {
				case "answers":
					td.ScanArgs(t, "answers", &m.left)
					m.left++
				case "leader":
					m.status.Leader = strings.Join(arg.Vals, "")
				}
			}
			m.mu.Unlock()
			if td.Cmd == "member" {
				return ""
			}
			var out bytes.Buffer
			if status := run(ctx, strings.Fields(td.Input), strings.NewReader(""), &out, &out); status != exitOK {
				fmt.Fprintf(&out, "exit status %d\n", status)
			}
			return someTime.ReplaceAllString(out.String(), "2026-01-02 03:04:05")
		})
	})
}
