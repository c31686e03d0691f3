package assembly

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly/fitness"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
	"github.com/gendac/gendac/cluster/member"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

const pairSpec = `
cluster: test
timing: {election: 2s, lease: 4s, start_after: 5s}
members: {a1: {}, b1: {}, w1: {witness: true}}
applications: {switch: {failover: fast}}
groups:
  - {name: pair, members: [a1, b1], pair: {active: [switch], standby: [switch]}}
`

var (
	memberA1 = model.Member{Name: "a1", Incarnation: 1}
	memberB1 = model.Member{Name: "b1", Incarnation: 2}

	pair       = model.Unit{Group: "pair"}
	pairSwitch = model.Instance{Unit: pair, App: "switch"}
)

// aPair is what a1, which is active, knows while all is well and b1 leads.
func aPair(t *testing.T) knowledge {
	t.Helper()
	s, err := spec.Parse([]byte(pairSpec))
	if err != nil {
		t.Fatal(err)
	}
	acts := &record.Report{Member: memberA1, Instance: pairSwitch, Phase: record.Running, Role: app.Active, Epoch: 2, Start: "normal"}
	standsBy := &record.Report{Member: memberB1, Instance: pairSwitch, Phase: record.Running, Role: app.Standby, Epoch: 2}
	return knowledge{
		specification: &store.Specification{Spec: s, Units: s.Units()}, listed: s.Members, self: memberA1, leased: true, asOf: time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC),
		view: genleader.View{
			Phase: genleader.Following, Term: 3, Leader: genleader.Member{Name: "b1", Incarnation: 2},
			Voters: []genleader.Member{{Name: "a1", Incarnation: 1}, {Name: "b1", Incarnation: 2}},
		},
		records: store.View{
			Membership: store.Membership{
				Members: []record.MemberStatus{{Member: memberA1, State: model.Up}, {Member: memberB1, State: model.Up}},
				Alarms:  []model.Alarm{{Unit: pair, Name: planner.RedundancyLost, Why: "no standby for a1"}},
			},
			Orders: pairOrder(record.Order{
				Unit: pair, Epoch: 2, Active: &record.Activation{Member: memberA1, Epoch: 2}, Standby: []model.Member{memberB1},
			}),
			Reports: []*record.Report{acts, standsBy},
		},
		here: []*record.Report{acts},
	}
}

func pairOrder(o record.Order) map[model.Unit]store.Order {
	return map[model.Unit]store.Order{pair: {Order: &o}}
}

func statusOf(k knowledge) admin.Status { return k.look().whole() }

// words is what a status says of everything that can be unknown.
func words(s admin.Status) string {
	var b strings.Builder
	for _, m := range s.Members {
		fmt.Fprintf(&b, "%s %s", m.Name, m.State)
		if m.Last != "" {
			fmt.Fprintf(&b, ", last %s", m.Last)
		}
		if m.Voter {
			b.WriteString(", votes")
		}
		if m.Unlisted {
			b.WriteString(", unlisted")
		}
		b.WriteString("\n")
	}
	for _, g := range s.Groups {
		fmt.Fprintf(&b, "%s on %q %s\n", g.Name, g.Active, g.Phase)
	}
	for _, i := range s.Instances {
		fmt.Fprintf(&b, "%s on %s %s %s", i.Name, i.Member, i.Role, i.Phase)
		if i.Last != "" {
			fmt.Fprintf(&b, ", last %s", i.Last)
		}
		if i.Err != "" {
			fmt.Fprintf(&b, ": %s", i.Err)
		}
		b.WriteString("\n")
	}
	for _, alarm := range s.Alarms {
		fmt.Fprintf(&b, "! %s\n", alarm)
	}
	return b.String()
}

func TestStatusTellsWhatIsKnownFromWhatWas(t *testing.T) {
	idle := func(k *knowledge, role app.Role, phase record.Phase, err string) {
		k.here = []*record.Report{{Member: memberA1, Instance: pairSwitch, Phase: phase, Role: role, Epoch: 2, Err: err}}
	}
	alone := func(k *knowledge) {
		k.view.Phase, k.view.Leader, k.view.Problem = genleader.Leaderless, genleader.Member{}, "no leader: 1 of 3 voters can be reached"
	}
	for _, c := range []struct {
		name   string
		change func(*knowledge)
		want   string
	}{
		{"all is well", func(*knowledge) {}, `
a1 up, votes
b1 up, votes
w1 unknown
pair on "a1" running
pair/switch on a1 active running
pair/switch on b1 standby running
! pair: redundancy-lost: no standby for a1
`},
		{"what runs here is newer than what was told", func(k *knowledge) { idle(k, app.Standby, record.Failed, "no disk") }, `
a1 up, votes
b1 up, votes
w1 unknown
pair on "a1" failed
pair/switch on a1 standby failed: no disk
pair/switch on b1 standby running
! pair: redundancy-lost: no standby for a1
`},
		{"an application fails wherever it is tried", func(k *knowledge) {
			k.records.Orders = pairOrder(record.Order{Unit: pair, Epoch: 3, Failures: []record.Failure{
				{Member: memberA1, Epoch: 2, Instance: pairSwitch, Err: "exit status 1"},
				{Member: memberB1, Epoch: 3, Instance: pairSwitch, Err: "exit status 2"},
				{Member: model.Member{Name: "b1", Incarnation: 1}, Epoch: 1, Instance: pairSwitch, Err: "of a process that is gone"},
			}})
			idle(k, app.Standby, record.Idle, "")
			k.records.Reports, k.records.Membership.Alarms = nil, nil
		}, `
a1 up, votes
b1 up, votes
w1 unknown
pair on "" idle
pair/switch on a1 standby idle: exit status 1
pair/switch on b1 standby idle: exit status 2
`},
		{"what failed runs again", func(k *knowledge) {
			o := *k.records.Orders[pair].Order
			o.Failures = []record.Failure{{Member: memberA1, Epoch: 1, Instance: pairSwitch, Err: "exit status 1"}}
			k.records.Orders, k.records.Membership.Alarms = pairOrder(o), nil
		}, `
a1 up, votes
b1 up, votes
w1 unknown
pair on "a1" running
pair/switch on a1 active running
pair/switch on b1 standby running
`},
		{"a leader that cannot write knows more than what is written", func(k *knowledge) {
			k.view.Phase, k.view.Leader = genleader.Leading, genleader.Member{Name: "a1", Incarnation: 1}
			k.view.Members = []genleader.MemberStatus{{Member: k.view.Leader, State: genleader.Up}, {Member: genleader.Member{Name: "b1", Incarnation: 2}, State: genleader.Dead}}
		}, `
a1 up, votes
b1 dead, votes
w1 unknown
pair on "a1" running
pair/switch on a1 active running
! pair: redundancy-lost: no standby for a1
`},
		{"without a leader, while its lease holds", alone, `
a1 up, votes
b1 unknown, last up, votes
w1 unknown
pair on "a1" running
pair/switch on a1 active running
pair/switch on b1 standby unknown, last running
! no leader: 1 of 3 voters can be reached
! last known: pair: redundancy-lost: no standby for a1
`},
		{"without a leader, after that", func(k *knowledge) {
			alone(k)
			idle(k, app.Standby, record.Idle, appctrl.LeaseLost)
			k.leased = false
		}, `
a1 up, votes
b1 unknown, last up, votes
w1 unknown
pair on "a1" unknown
pair/switch on a1 standby idle: lease lost
pair/switch on b1 standby unknown, last running
! no leader: 1 of 3 voters can be reached
! last known: pair: redundancy-lost: no standby for a1
`},
		{"the active is dead", func(k *knowledge) {
			k.view.Leader, k.self = genleader.Member{Name: "b1", Incarnation: 2}, memberB1
			k.here, k.records.Reports = k.records.Reports[1:], k.records.Reports[:1]
			k.records.Membership.Members[0].State = model.Dead
			k.records.Membership.Alarms = []model.Alarm{{Unit: pair, Name: planner.NotActive, Why: "its lease may still be valid"}}
		}, `
a1 dead, votes
b1 up, votes
w1 unknown
pair on "" idle
pair/switch on b1 standby running
! pair: not-active: its lease may still be valid
`},
		{"the active is silent", func(k *knowledge) {
			k.self, k.here, k.records.Reports = memberB1, k.records.Reports[1:], k.records.Reports[:1]
			k.records.Membership.Members[0].State, k.records.Membership.Alarms = model.Suspect, nil
		}, `
a1 suspect, votes
b1 up, votes
w1 unknown
pair on "a1" unknown
pair/switch on a1 active running
pair/switch on b1 standby running
`},
		{"somebody votes whom the specification does not name", func(k *knowledge) {
			k.view.Voters = append(k.view.Voters, genleader.Member{Name: "z9", Incarnation: 7})
			k.records.Membership.Alarms, k.records.Membership.More = []model.Alarm{{Name: model.AlarmCrashLoop, Why: "x"}}, 3
		}, `
a1 up, votes
b1 up, votes
w1 unknown
z9 unknown, votes, unlisted
pair on "a1" running
pair/switch on a1 active running
pair/switch on b1 standby running
! crash-loop: x
! and 3 more alarms
`},
		{"a member that was removed is still about to leave, and another has left", func(k *knowledge) {
			y9, z9 := genleader.Member{Name: "y9", Incarnation: 6}, genleader.Member{Name: "z9", Incarnation: 7}
			k.view.Learners = []genleader.Member{y9, z9}
			k.records.Membership.Members = append(k.records.Membership.Members,
				record.MemberStatus{Member: model.Member(y9), State: model.Up}, record.MemberStatus{Member: model.Member(z9), State: model.Left})
			k.records.Membership.Alarms = nil
		}, `
a1 up, votes
b1 up, votes
w1 unknown
y9 up, unlisted
pair on "a1" running
pair/switch on a1 active running
pair/switch on b1 standby running
`},
		{"before there ever was one", func(k *knowledge) {
			alone(k)
			k.records, k.here = store.View{}, nil
		}, `
a1 up, votes
b1 unknown, votes
w1 unknown
pair on "" unknown
! no leader: 1 of 3 voters can be reached
`},
	} {
		k := aPair(t)
		c.change(&k)
		got := statusOf(k)
		if "\n"+words(got) != c.want {
			t.Errorf("%s:\n%swant%s", c.name, words(got), c.want)
		}
		if !got.AsOf.Equal(k.asOf) {
			t.Errorf("%s: as of %v, want %v", c.name, got.AsOf, k.asOf)
		}
	}
}

func TestWhatDiscoveryLacksIsAnAlarm(t *testing.T) {
	status := admin.Status{Members: []admin.Member{{Name: "a1"}, {Name: "b1"}}}
	found := member.View{Members: []member.Member{{Name: "b1", Addr: "10.0.0.2:7100"}}, Err: errors.New("the token may not read")}
	addDiscovery(&status, "consul here", found)
	alarms := adminserver.Texts(fitness.DiscoveryAlarms(found, time.Time{}))
	want := admin.Discovery{Kind: "consul here", Source: "unreachable", Err: "the token may not read"}
	if status.Discovery != want || !slices.Equal(alarms, []string{"discovery: the token may not read"}) {
		t.Errorf("got %+v, alarms %q", status.Discovery, alarms)
	}
	if status.Members[0].Addr != "" || status.Members[1].Addr != "10.0.0.2:7100" {
		t.Errorf("addresses: %+v", status.Members)
	}
}

// TestStatusSaysThatTheVotersAreBeingChanged, for whoever wants to stop a member.
func TestStatusSaysThatTheVotersAreBeingChanged(t *testing.T) {
	k := aPair(t)
	if statusOf(k).Changing {
		t.Error("nothing changes, and it is said to")
	}
	k.view.Changing = true
	if !statusOf(k).Changing {
		t.Error("a change is not told")
	}
}

// TestActiveSinceIsWhenTheActiveSaidThatItRan: of the latest instance, and of nobody who does not run.
func TestActiveSinceIsWhenTheActiveSaidThatItRan(t *testing.T) {
	k, at := aPair(t), time.Date(2026, 1, 2, 3, 4, 0, 0, time.UTC)
	k.here[0].Since = at
	if g := statusOf(k).Groups[0]; !g.ActiveSince.Equal(at) || g.Lost != "" {
		t.Errorf("active since %v, lost %q", g.ActiveSince, g.Lost)
	}
	k.here[0].Phase = record.Starting
	if g := statusOf(k).Groups[0]; !g.ActiveSince.IsZero() {
		t.Errorf("it is starting, and active since %v", g.ActiveSince)
	}
	k = aPair(t)
	k.self, k.here, k.records.Membership.Members[0].State = memberB1, nil, model.Dead
	if g := statusOf(k).Groups[0]; g.Active != "" || g.Lost != "a1" {
		t.Errorf("the active is dead, and the status says %+v", g)
	}
}

func TestAnUndeclaredChangeOfAnInstanceIsAnAlarm(t *testing.T) {
	k := aPair(t)
	gone := model.Member{Name: "c1", Incarnation: 3}
	k.records.Members = map[model.Member]store.MemberRecord{
		memberB1: {Member: memberB1, Odd: []string{"running -> idle on Goal (pair/switch)"}},
		gone:     {Member: gone, Odd: []string{"idle -> running on Goal (pair/switch)"}},
	}
	const want = "b1: a bug of gendac: an instance went from running -> idle on Goal (pair/switch), which no controller should do: report it, with the journal"
	if alarms := statusOf(k).Alarms; !slices.Contains(alarms, want) || len(alarms) != 2 {
		t.Errorf("got %q", alarms)
	}
}

func TestNotJoinedNamesTheProblem(t *testing.T) {
	if err := notJoined("a1", genleader.View{Problem: "no link to b1"}); !strings.HasSuffix(err.Error(), `"a1" is gathering: no link to b1`) {
		t.Errorf("with a problem: %v", err)
	}
}
