package main

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
	"github.com/gendac/gendac/cluster/model"
)

// window is a member whose status the test writes. A switchover swaps the pair after some questions. It refuses what it does not have.
type window struct {
	adminserver.Backend
	mu      sync.Mutex
	status  admin.Status
	alarms  []admin.Alarm // nil: those of the status
	refusal error
	asked   int // questions until the swap shows
	swaps   bool
	calls   []model.Call
	moves   map[string]*admin.UnitMove
}

func (m *window) Status() admin.Status {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.swaps && m.asked == 0 {
		m.status.Groups = []admin.Group{{Name: "pair", Active: "b1", Epoch: 3, Start: "takeover(a1)", Standby: []string{"a1"}, Phase: "running"}}
		m.status.Instances = []admin.Instance{{Name: "pair/daemon", Member: "b1", Role: "active", Phase: "running", Epoch: 3}}
	}
	m.asked--
	return m.status
}

func (m *window) Name() string             { return "a1" }
func (m *window) Audit() adminserver.Audit { return m }

func (m *window) Record(c model.Call) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.calls = append(m.calls, c)
}

func (m *window) Calls(context.Context) ([]model.Call, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.calls, m.refusal
}

// Overview has the alarms of the status, and what the test wrote besides.
func (m *window) Overview(what admin.Selection) (admin.Overview, error) {
	s, alarms := m.Status(), m.alarms
	if alarms == nil {
		for _, text := range s.Alarms {
			alarms = append(alarms, admin.Alarm{Text: text})
		}
	}
	return adminserver.Overlook(s, alarms, what)
}

// Units has as many units on a page as a member.
func (m *window) Units(what admin.Selection, after string) (admin.Page, error) {
	s, next := m.Status(), ""
	if i := slices.IndexFunc(s.Groups, func(g admin.Group) bool { return g.Name == after }); i >= 0 {
		s.Groups = s.Groups[i+1:]
	}
	s.Groups = slices.DeleteFunc(slices.Clone(s.Groups), func(g admin.Group) bool { return !what.Names(g.Name) })
	if len(s.Groups) > adminserver.PageSize {
		s.Groups = s.Groups[:adminserver.PageSize]
		next = s.Groups[adminserver.PageSize-1].Name
	}
	page, err := adminserver.PageOf(s, what, after, next)
	of := map[string][]admin.Instance{}
	for _, i := range s.Instances {
		unit := i.Name[:strings.LastIndexByte(i.Name, '/')]
		of[unit] = append(of[unit], i)
	}
	for i := range page.Units {
		page.Units[i].Instances, page.Units[i].Moved = of[page.Units[i].Name], m.moves[page.Units[i].Name]
	}
	return page, err
}

func (m *window) Switchover(_ context.Context, group string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.refusal == nil && m.asked > 0 {
		m.swaps = true
	}
	return m.refusal
}

func (m *window) Controls() admin.Controls { return switching{of: m} }

// switching has the wish of a window's switchover, between an earlier one and one that was refused.
type switching struct {
	admin.Controls
	of *window
}

func (switching) Wishes(context.Context) ([]model.Wish, error) {
	pair := model.Unit{Group: "pair"}
	return []model.Wish{
		{ID: 1, What: model.Move, Unit: pair, State: model.Done},
		{ID: 2, What: model.Move, Unit: pair, Begun: true},
		{ID: 3, What: model.Move, Unit: pair, State: model.Refused},
	}, nil
}

func (s switching) Await(_ context.Context, id uint64) (model.Wish, error) {
	w := model.Wish{ID: id, What: model.Move}
	if g, _ := s.of.Status().Group("pair"); id == 2 && g.Active == "b1" {
		w.State = model.Done
	}
	return w, nil
}

func serve(t *testing.T, m adminserver.Backend) string {
	t.Helper()
	s, err := adminserver.NewServer("127.0.0.1:0", m)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
		defer cancel()
		_ = s.Close(ctx)
	})
	return s.Addr()
}

var demoTime = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

var demo = admin.Status{
	Cluster: "demo", Member: "a1", Incarnation: 255, Leader: "w1", Term: 4, Role: "follower", Lease: 912, Commit: 40, Applied: 38,
	Discovery: admin.Discovery{Kind: "consul", Source: "unreachable", Err: "connection refused"},
	Members: []admin.Member{
		{Name: "a1", Addr: "127.0.0.1:7101", Incarnation: 255, State: "up", Voter: true, Program: "v1.2.0", Since: demoTime},
		{Name: "b1", Addr: "127.0.0.1:7102", State: "suspect", Voter: true, Log: 12, Sending: "probe", Heard: 900, Program: "v1.1.9", Spec: "5ca1ab1e"},
		{Name: "w1", Addr: "127.0.0.1:7103", Incarnation: 1, State: "up", Voter: true, Witness: true, Log: 40, Sending: "replicate", Linked: true},
	},
	Groups: []admin.Group{
		{Name: "pair", Active: "a1", ActiveSince: demoTime, Epoch: 2, Start: "failover(b1)", Standby: []string{"b1"}, Phase: "steady"},
		{Name: "solo"},
	},
	Instances: []admin.Instance{
		{Name: "pair/daemon", Member: "a1", Role: "active", Phase: "running", Epoch: 2, Start: "failover(b1)"},
		{Name: "pair/daemon", Member: "b1", Role: "standby", Phase: "failed", Epoch: 1, Err: "exit\nstatus 3", Lag: 1500},
	},
	Alarms: []string{"pair: redundancy-lost: b1 is silent"},
}

func TestStatusPrintsTables(t *testing.T) {
	status, stdout, stderr := gendac(t, "status", "--admin", serve(t, &window{
		status: demo, moves: map[string]*admin.UnitMove{"pair": {At: demoTime, Kind: "failover", Outage: 7}},
	}))
	want := `cluster demo as a1 sees it: leader w1, term 4, log 38 of 40, lease 912 ms, discovery consul unreachable (connection refused)
alarm: pair: redundancy-lost: b1 is silent

MEMBER  ADDRESS         STATE    PART            LOG         INCARNATION
a1      127.0.0.1:7101  up       voter           -           255
b1      127.0.0.1:7102  suspect  voter           12 (probe)  -
w1      127.0.0.1:7103  up       leader,witness  40          1

GROUP  ACTIVE  STANDBY  EPOCH  START             PHASE   SINCE                LAST OUTAGE
pair   a1      b1       2      failover from b1  steady  2026-01-02 03:04:05  7ms, 2026-01-02 03:04:05 (failover)
solo   -       -        0      -                 -       -                    -

INSTANCE     a1      b1              w1
pair/daemon  active  standby failed  -
pair/daemon on b1: exit status 3
`
	if status != exitOK || stderr != "" || stdout != want {
		t.Errorf("got %d %q\n%s\nwant\n%s", status, stderr, stdout, want)
	}
}

func TestStatusTellsWhatIsOldWithoutALeader(t *testing.T) {
	alone := admin.Status{
		Cluster: "demo", Member: "a1", Term: 4, Role: "leaderless", Commit: 40, Applied: 40, AsOf: time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC),
		Discovery: admin.Discovery{Kind: "static", Source: "connected"},
		Members:   []admin.Member{{Name: "a1", State: "up", Voter: true}, {Name: "b1", State: "unknown", Last: "up", Voter: true}},
		Groups:    []admin.Group{{Name: "pair", Active: "a1", Epoch: 2, Start: "normal", Standby: []string{"b1"}, Phase: "unknown"}},
		Instances: []admin.Instance{
			{Name: "pair/daemon", Member: "a1", Role: "standby", Phase: "idle", Epoch: 2, Err: "lease lost"},
			{Name: "pair/daemon", Member: "b1", Role: "standby", Phase: "unknown", Last: "running", Epoch: 2},
		},
		Alarms: []string{"no leader"},
	}
	status, stdout, stderr := gendac(t, "status", "--admin", serve(t, &window{status: alone}))
	want := `cluster demo as a1 sees it: no leader, term 4, log 40 of 40, no lease, discovery static connected
without a leader only a1's own instances are known; the rest is as of 2026-01-02T03:04:05Z
alarm: no leader

MEMBER  ADDRESS  STATE             PART   LOG  INCARNATION
a1      -        up                voter  -    -
b1      -        unknown (was up)  voter  -    -

GROUP  ACTIVE  STANDBY  EPOCH  START   PHASE    SINCE  LAST OUTAGE
pair   a1      b1       2      normal  unknown  -      -

INSTANCE     a1    b1
pair/daemon  idle  standby unknown (was running)
pair/daemon on a1: lease lost
`
	said := "gendac: status: a1 is leaderless: it knows no leader; see the alarms for the cause\n"
	if status != exitNoLeader || stderr != said || stdout != want {
		t.Errorf("got %d %q\n%s\nwant\n%s", status, stderr, stdout, want)
	}
	status, line, stderr := gendac(t, "status", "--json", "--admin", serve(t, &window{status: alone}))
	var got statusJSON
	if err := json.Unmarshal([]byte(line), &got); status != exitNoLeader || err != nil || got.Member != "a1" || !strings.HasSuffix(stderr, `"status":6}`+"\n") {
		t.Errorf("--json: got %d %q %q: %v", status, line, stderr, err)
	}
}

func TestSwitchoverWaitsUntilTheOtherOneActs(t *testing.T) {
	addr := serve(t, &window{status: demo, asked: 3})
	status, stdout, stderr := gendac(t, "switchover", "pair", "--admin", addr)
	want := "pair: b1 is active, takeover from a1, epoch 3\n"
	if status != exitOK || stderr != "" || stdout != want {
		t.Errorf("got %d %q %q, want 0 %q", status, stdout, stderr, want)
	}
	addr = serve(t, &window{status: demo, asked: 3})
	if status, stdout, _ := gendac(t, "switchover", "pair", "--wait", "0s", "--admin", addr); status != exitOK || stdout != "pair: ordered\n" {
		t.Errorf("--wait 0s: got %d %q", status, stdout)
	}
	for wait, want := range map[string]string{
		"10s": `{"group":"pair","done":true,"active":"b1","start":"takeover(a1)","epoch":3}`, "0s": `{"group":"pair","done":false}`,
	} {
		addr := serve(t, &window{status: demo, asked: 3})
		if status, stdout, _ := gendac(t, "switchover", "pair", "--json", "--wait", wait, "--admin", addr); status != exitOK || stdout != want+"\n" {
			t.Errorf("--json --wait %s: got %d %q", wait, status, stdout)
		}
	}
}

// TestASwitchoverSucceedsOnlyIfItsTargetActs: a higher epoch says nothing of who acts, nor of whether it does.
func TestASwitchoverSucceedsOnlyIfItsTargetActs(t *testing.T) {
	dead := []admin.Member{{Name: "a1", State: "up"}, {Name: "b1", State: "dead"}}
	for name, c := range map[string]struct {
		now   admin.Status
		state model.WishState
		want  string // the error
	}{
		"the target acts": {now: admin.Status{Groups: []admin.Group{{Name: "pair", Active: "b1", Epoch: 3, Phase: "running"}}}, state: model.Done},
		"it is starting": {
			now:  admin.Status{Groups: []admin.Group{{Name: "pair", Active: "b1", Epoch: 3, Phase: "starting"}}},
			want: `group "pair": ordered, and not done within 1s: active b1, epoch 3`,
		},
		"the target died before it was activated": {
			now: admin.Status{Groups: []admin.Group{{Name: "pair", Active: "a1", Epoch: 3, Phase: "running"}}, Members: dead}, state: model.Refused,
			want: `group "pair": b1 did not take over: a1 is active, epoch 3: b1 is dead`,
		},
		"the target died after it was activated": {
			now:  admin.Status{Groups: []admin.Group{{Name: "pair", Lost: "b1", Epoch: 3, Phase: "idle"}}, Members: dead},
			want: `group "pair": ordered, and not done within 1s: active -, epoch 3: b1 is dead`,
		},
		"it failed to start": {
			now: admin.Status{
				Groups: []admin.Group{{Name: "pair", Active: "a1", Epoch: 4, Phase: "starting"}},
				Alarms: []string{"pair: redundancy-lost: no standby for a1: b1 failed recently (pair/daemon: no disk) until 12:00", "other: x"},
			}, state: model.Refused,
			want: `group "pair": b1 did not take over: a1 is active, epoch 4: redundancy-lost: no standby for a1: b1 failed recently (pair/daemon: no disk) until 12:00`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			done, err := switched("pair", model.Wish{Member: "b1", State: c.state}, c.now, time.Second)
			text := ""
			if err != nil {
				text = err.Error()
			}
			if text != c.want || done.Done != (err == nil) {
				t.Errorf("done %+v, %q; want %q", done, text, c.want)
			}
		})
	}
}

func TestWhatFailsAtRunTimeIsOneLine(t *testing.T) {
	nobody := rig.Addr(t)
	for name, c := range map[string]struct {
		args   []string
		status int
		want   string
	}{
		"nobody there": {
			[]string{"status", "--admin", nobody},
			exitRun,
			"status: admin: unreachable: " + nobody + ": connection refused (--admin or $GENDAC_ADMIN says which member is asked)",
		},
		"unknown group": {
			[]string{"switchover", "pear", "--wait", "0s", "--admin", serve(t, &window{refusal: fmt.Errorf("group %q: %w", "pear", admin.ErrUnknownGroup)})},
			exitNotFound,
			`switchover: group "pear": admin: unknown group`,
		},
		"it never happens": {
			[]string{"switchover", "pair", "--wait", "1ms", "--admin", serve(t, &window{status: demo})},
			exitRun,
			`switchover: group "pair": ordered, and not done within 1ms: active a1, epoch 2: redundancy-lost: b1 is silent`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			status, stdout, stderr := gendac(t, c.args...)
			if want := "gendac: " + c.want + "\n"; status != c.status || stdout != "" || stderr != want {
				t.Errorf("got %d %q %q\nwant %d \"\" %q", status, stdout, stderr, c.status, want)
			}
		})
	}
}
