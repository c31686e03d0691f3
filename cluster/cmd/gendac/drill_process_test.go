//go:build process

package main

import (
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/admin"
)

// TestADrillFailsTheActiveAndMeasuresIt three times on real members: one that stands still and goes on, one that hands over, and one that is
// killed, which is the one that the command asks first.
func TestADrillFailsTheActiveAndMeasuresIt(t *testing.T) {
	s := newSite(t, "fast")
	s.startPair(t)
	s.await(t, "w1", "acting", pair("a1", "b1", "normal"))
	s.ready(t, "a1", "b1", "w1")
	s.drilled(t, "b1", "--pause", "--for", "3s")
	s.await(t, "w1", "redundant again", pair("b1", "a1", "failover(a1)"))
	s.drilled(t, "a1", "--switchover")
	s.await(t, "w1", "redundant again", pair("a1", "b1", "takeover(b1)"))
	s.drilled(t, "b1", "--kill")
	s.running["a1"].Exit(2 * time.Minute)
	s.collected(t)
}

// collected wants a colleague to be able to find out what has happened, from one member.
func (s *site) collected(t *testing.T) {
	t.Helper()
	if said := s.must(t, "w1", "trace", "pair"); !strings.Contains(said, "now running: pair/daemon on b1\nmissing: a1: ") || !strings.Contains(said, "started ") {
		t.Errorf("trace: %s", said)
	}
	dir := t.TempDir()
	t.Log(s.must(t, "w1", "bundle", filepath.Join(dir, "bundle")))
	files := unpacked(t, filepath.Join(dir, "bundle"))
	journal := rig.Write(t, dir, "journal", files["members/b1/journal.json"], 0o600)
	if status, out, stderr := gendac(t, "replay", journal); status != exitOK || strings.HasPrefix(out, "0 ") {
		t.Errorf("replay of what was collected: %d %s%s", status, out, stderr)
	}
	if !strings.Contains(files["README.txt"], "missing: a1: ") || !strings.Contains(files["history.json"], "pair") || !strings.Contains(files["specification.json"], `"DIARY": "***"`) {
		t.Errorf("the files have too little, or too much: %s", files["README.txt"])
	}
}

// drilled makes the active of the pair fail in a way, and wants another member to become active, after some outage and without an overlap.
func (s *site) drilled(t *testing.T, then string, how ...string) {
	t.Helper()
	for _, asked := range []string{"a1", "w1"} { // the leader stores the states of members after the orders
		s.await(t, asked, "all are up, and the pair is complete", func(st admin.Status) bool {
			g, _ := st.Group("pair")
			return g.Phase == "running" && slices.Contains(g.Standby, then) && !slices.ContainsFunc(st.Members, func(m admin.Member) bool { return m.State != "up" })
		})
	}
	args := []string{"drill", "pair", "--yes", "--json", "--reason", "test", "--also", s.running["w1"].Admin}
	status, out, stderr := s.ask(t, "a1", append(args, how...)...)
	t.Logf("%s%s", out, stderr)
	var d drilled
	if err := json.Unmarshal([]byte(out), &d); err != nil || status != exitOK {
		t.Fatalf("%v: %d, %v", how, status, err)
	}
	if last := d.Spells[len(d.Spells)-1]; len(d.Spells) != 2 || last.Member != then || last.Outage == 0 || last.Overlap > 0 || !last.Until.IsZero() {
		t.Errorf("%v: want %s to be active then", how, then)
	}
}
