package main

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
)

// A repairingCouncil accepts every repair.
type repairingCouncil struct{ council }

func (*repairingCouncil) SetGroupVersion(context.Context, string, int) error    { return nil }
func (*repairingCouncil) AdoptGroupState(context.Context, string, string) error { return nil }

func TestGroupCommandsNameWaitersAndTimers(t *testing.T) {
	noon := time.Date(2027, 1, 2, 12, 0, 0, 0, time.UTC)
	locks := admin.RaftGroup{Name: "locks", Role: "leader", Time: noon, Waiters: 3, Timers: 11, NextTimers: []admin.RaftTimer{{Name: "door", At: noon.Add(time.Second)}}}
	s, err := adminserver.NewServer("127.0.0.1:0", &repairingCouncil{council{groups: []admin.RaftGroup{locks}}})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = s.Close(t.Context()) }()
	const timers = `11, "door" at 2027-01-02T12:00:01Z, and later ones`
	for line, want := range map[string]string{
		"show locks":               "time 2027-01-02T12:00:00Z waiters 3 timers " + timers,
		"version locks --to 1":     "pending timers: " + timers,
		"version elsewhere --to 1": "ask a server: gendac group show elsewhere",
	} {
		status, stdout, stderr := gendac(t, strings.Fields("group "+line+" --admin "+s.Addr())...)
		if status != exitOK || !strings.Contains(strings.Join(strings.Fields(stdout), " "), want) {
			t.Errorf("%s: %d %q %q", line, status, stdout, stderr)
		}
	}
}
