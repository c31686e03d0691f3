//go:build process

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/model"
)

// TestAFailoverIsToldAsItHappens: a member is killed while somebody follows the events at another one. The reader goes on at a third member
// from the middle, and reads the same.
func TestAFailoverIsToldAsItHappens(t *testing.T) {
	s := newSite(t, "fast")
	s.startPair(t)
	s.await(t, s.leader(t, "w1"), "a1 active, normal", pair("a1", "b1", "normal"))
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	out, errs := &bytes.Buffer{}, &bytes.Buffer{}
	untilTheMove := rig.EachLine(func(line string) {
		if strings.Contains(line, ", outage ") {
			cancel()
		}
	})
	dies := time.AfterFunc(200*time.Millisecond, func() { _ = s.running["a1"].Cmd.Process.Kill() }) // somebody listens by then, or reads it later
	defer dies.Stop()
	if status := run(ctx, []string{"events", "--follow", "--admin", s.running["b1"].Admin}, strings.NewReader(""), io.MultiWriter(out, untilTheMove), errs); status != exitOK {
		t.Errorf("exit status %d: %s", status, errs)
	}
	text := out.String()
	t.Log(text)
	if !strings.Contains(text, "  member         a1: dead") { // the failover does not wait for the record of it
		t.Error("the death of a1 is not told")
	}
	rest := text
	for _, want := range []string{"  unit           pair: is to be active on b1: failover from a1", "  unit           pair: runs on b1", "  move           pair: failover from a1, outage "} {
		_, after, found := strings.Cut(rest, want)
		if !found {
			t.Fatalf("%q is not told, or too early:\n%s", want, text)
		}
		rest = after
	}
	s.says(t, exitOK, ", outage ", "events") // w1 may hear of it later than b1
	var position string
	for _, name := range []string{"b1", "w1"} {
		status, stdout, stderr := s.ask(t, name, "events", "--json", "--unit", "pair", "--since", position)
		var whats []string
		for line := range strings.Lines(stdout) {
			var o model.Occurrence
			rig.Check(t, json.Unmarshal([]byte(line), &o))
			if whats = append(whats, o.What); strings.HasPrefix(o.What, "is to be active on b1") && name == "b1" {
				position = strconv.FormatUint(o.Position, 10)
			}
		}
		if all := strings.Join(whats, ", "); status != exitOK || !strings.Contains(all, "runs on b1") || !strings.Contains(all, "failover from a1") {
			t.Errorf("%s after %q: %d %q %q", name, position, status, all, stderr)
		}
	}
}
