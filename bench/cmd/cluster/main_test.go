package main

import (
	"bytes"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/plumbing/leaderbench"
)

func TestWrongFlagsAreNamed(t *testing.T) {
	for _, args := range [][]string{
		{"-members", "2"},
		{"-members", "3,32"},
		{"-repeat", "0"},
		{"-peer", "etcd", "-cut", "5s"},
		{"-units", "10,,20"},
		{"-units", "0"},
		{"-mix", "nosuch"},
		{"-mix", "pool,pool"},
		{"-units", "3", "-mix", "each,pool"},
		{"-peer", "otp", "-mix", "each,pool"},
		{"-failover", "slow"},
		{"-kill", "every=never"},
		{"-peer", "nosuch"},
		{"-patience", "0s"},
		{"stray"},
	} {
		_, err := parse(args, io.Discard)
		if err == nil || !strings.Contains(err.Error(), strings.TrimPrefix(args[0], "-")) {
			t.Errorf("%q: %v", args, err)
		}
	}
}

func TestFaultsAreDueInTurn(t *testing.T) {
	o, err := parse([]string{"-kill", "every=5s", "-pause", "7s", "-for", "16s"}, io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	done, order := map[string]int{}, []string{}
	for {
		cause, due := o.faults.next(done, o.span)
		if cause == "" {
			break
		}
		done[cause]++
		order = append(order, cause+" "+due.String())
	}
	if want := []string{"kill 5s", "pause 7s", "kill 10s", "pause 14s", "kill 15s"}; !slices.Equal(order, want) {
		t.Errorf("%q, want %q", order, want)
	}
	if o, err = parse(nil, io.Discard); err != nil || o.faults[causeKill] != 5*time.Second {
		t.Errorf("without faults: %v, %v", o.faults, err)
	}
}

// TestUnitsAreNumberedAsTheSpecificationHasThem for every mix alone and for all together.
func TestUnitsAreNumberedAsTheSpecificationHasThem(t *testing.T) {
	members, addrs := memberNames(3), map[string]string{}
	for _, m := range members {
		addrs[m] = "127.0.0.1:2000" + m[1:]
	}
	for _, c := range []struct {
		units int
		mix   []string
	}{
		{1, []string{"partition"}},
		{60, []string{"partition"}},
		{60, []string{"pool"}},
		{60, []string{"pair"}},
		{3, []string{mixEach}},
		{61, []string{"pool", mixEach, "pair", "partition"}},
	} {
		s, err := specOf(addrs, members, c.units, c.mix, "fast")
		if err != nil {
			t.Errorf("%d units, %s: %v", c.units, c.mix, err)
			continue
		}
		all, numbers := s.Units().All, numberingOf(s)
		if len(all) != c.units || len(s.Groups) != len(c.mix) {
			t.Errorf("%s: %d units in %d groups, want %d units", c.mix, len(all), len(s.Groups), c.units)
		}
		for i, u := range all {
			instance := model.Instance{Unit: u.Name, App: u.Run[0]}.String()
			if got, err := numbers.of(instance); err != nil || int(got) != i || !u.Fast || len(u.Run) != 1 {
				t.Errorf("%s: number %d, %v, want %d of a fast unit with one application", instance, got, err, i)
			}
		}
	}
	for _, c := range []struct {
		units int
		mix   []string
	}{{4, []string{mixEach}}, {3, []string{mixEach, "pool"}}, {1, []string{"pair", "pool"}}} {
		if copies, err := copiesOf(c.units, 3, c.mix); err == nil {
			t.Errorf("%d units, %s: accepted as %v", c.units, c.mix, copies)
		}
	}
	for _, instance := range []string{"pool", "pool/x/pool"} {
		if got, err := (numbering{}).of(instance); err == nil {
			t.Errorf("%q has number %d", instance, got)
		}
	}
}

func TestRecordsSurviveTheirEncoding(t *testing.T) {
	for _, r := range []record{{}, {kind: began, unit: 1<<32 - 1, value: 1<<64 - 1, at: 1<<63 - 1}, {kind: ended, unit: 7, value: 8, at: -9}} {
		if got := decode(r.encode()); got != r {
			t.Errorf("%+v became %+v", r, got)
		}
	}
}

type switchable bool

func (s *switchable) Active() bool { return bool(*s) }

// TestARecorderSaysWhatIsActive plays the ways in which a unit can end.
func TestARecorderSaysWhatIsActive(t *testing.T) {
	var out bytes.Buffer
	r := newRecorder(&out)
	said := func() (all []kind, last record) {
		for out.Len() > 0 {
			var b [recordBytes]byte
			if _, err := io.ReadFull(&out, b[:]); err != nil {
				t.Fatal(err)
			}
			last = decode(b)
			all = append(all, last.kind)
		}
		return all, last
	}
	yes, no := func() bool { return true }, func() bool { return false }
	right := switchable(false)
	for _, step := range []struct {
		name string
		do   func()
		want []kind
	}{
		{"one without the right to act does not begin", func() { r.begin(1, 1, &right) }, nil},
		{"one with it does", func() { right = true; r.begin(1, 1, &right) }, []kind{began}},
		{"an ordered stop ends it", func() { r.end(1, yes) }, []kind{ended}},
		{"once", func() { r.end(1, yes) }, nil},
		{"a second one begins", func() { r.begin(1, 2, &right); r.sweep() }, []kind{began, swept}},
		{"a sweep notices that its right has ended", func() { right = false; r.sweep() }, []kind{ended, swept}},
		{"which is said once", func() { r.sweep(); r.end(1, no) }, []kind{swept}},
	} {
		step.do()
		if got, _ := said(); !slices.Equal(got, step.want) {
			t.Errorf("%s: %v, want %v", step.name, got, step.want)
		}
	}
	right = true
	r.begin(1, 3, &right)
	_, first := said()
	right = false
	r.end(1, no)
	if _, last := said(); last.at != first.at {
		t.Errorf("a unit whose right ended unseen was active until %d, want %d, when it last was for certain", last.at, first.at)
	}
}

func TestReportsNameWhatWasMeasured(t *testing.T) {
	results := []result{
		{System: gendacName, Units: 10, Members: 3, FirstStart: 700, Causes: []moved{{Cause: causeKill, Times: 1, Units: 3, All: 50}}},
		{System: "OTP 25", Units: 10, Members: 3, Causes: []moved{{Cause: causeKill, Times: 1, Units: 3, All: 100}}},
	}
	r := report{Title: "A killed member", Machine: machine{Cores: 2}, Results: results, Virtual: []projection{{Members: 1000, PlanTimes: leaderbench.PlanTimes{PlanAll: 123}}}}
	var text bytes.Buffer
	if err := r.print(&text); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"OTP 25", causeKill, "700", "2.00", "all elsewhere", "2 cores", "1000", "123"} {
		if !strings.Contains(text.String(), want) {
			t.Errorf("no %q in:\n%s", want, &text)
		}
	}
}

// TestTheOldestKeyOfAUnitIsActive plays what the watch of one member sees.
func TestTheOldestKeyOfAUnitIsActive(t *testing.T) {
	var out bytes.Buffer
	l := &etcdLease{}
	l.until.Store(1<<63 - 1)
	q := &queues{recorder: newRecorder(&out), lease: l, own: "b", units: make([][]waiting, 2), owned: make(chan struct{})}
	for _, step := range []struct {
		key     string
		deleted bool
		begins  bool
	}{
		{"units/0/a", false, false},
		{"units/0/b", false, false},
		{"units/1/b", false, true},
		{"units/1/c", false, false},
		{"units/1/c", true, false}, // whoever waits behind it changes nothing
		{"units/0/a", true, true},
		{"units/9/b", false, false},
		{"ready", false, false},
	} {
		q.apply(step.key, step.deleted, 7)
		if began := out.Len() > 0; began != step.begins {
			t.Errorf("%+v: began %t", step, began)
		}
		out.Reset()
	}
	select {
	case <-q.owned:
	default:
		t.Error("every unit has had a key, and nobody was told")
	}
}
