package leader

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/gdict"
)

var scriptStart = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// TestScripts plays testdata/leader/*.txt. Their commands:
//
//	spec          the groups in YAML; members a1, b1, c1 and applications switch and quick (fast) are there. The dictionary has it as
//	              version 1; own: it has none yet, and this is what the member was started with
//	version       somebody has stored the next version, with these groups
//	term          N: from now on this member leads in term N; 0: it does not
//	at            sets the time
//	members       "a1/1 up", "a1/1 dead safe=3s", "a1/1 unlisted"
//	published     "a1/1 left": what an earlier leader has written of the members
//	report        "a1/1 pair/switch running active 1": what a member has written
//	says          "a1/1 DIGEST": what a member has written of its specification
//	look, ring    looks, by itself or because its time has come, and prints what the leader does
//	wish          UNIT: somebody asks for a move to its standby, and the leader looks; what=clear: for something else
//	written       the write under way is done; or fails with an error; or, for refused=KEY, all but the record of that key, which is too
//	              large; late: the dictionary has it, and the leader hears so from its feed first
//	fenced        GROUP MEMBER RUN: that run of a fence has succeeded, or failed with err=; for-group: its command reads its group
//	keys          what is in the dictionary
func TestScripts(t *testing.T) {
	datadriven.Walk(t, "testdata/leader", func(t *testing.T, path string) {
		w := &world{now: scriptStart, dict: map[string]store.Record{}}
		datadriven.RunTest(t, path, w.command)
	})
}

// packed is a specification as it is stored, which nobody can read.
var packed = regexp.MustCompile(`"spec":"[^"]*"`)

type world struct {
	now     time.Time
	view    genleader.View
	dict    map[string]store.Record
	rev     uint64
	changes store.Changes
	core    *leader
	lastID  uint64
	pending *write
}

func (w *world) command(t *testing.T, d *datadriven.TestData) string {
	switch d.Cmd {
	case "spec":
		s := specified(t, parseSpec(t, d.Input))
		if s.Rev = 0; d.HasArg("own") {
			s.Number = 0
		}
		w.core = newLeader(s)
	case "version":
		s := specified(t, parseSpec(t, d.Input))
		latest := s.Next(w.core.spec, "ann", "", w.now)[0]
		w.store(latest)
		s.Number, s.Rev = w.core.spec.Number+1, w.rev
		w.changes.Specification = s
	case "term":
		term, err := strconv.ParseUint(d.CmdArgs[0].Key, 10, 64)
		if err != nil {
			d.Fatalf(t, "%v", err)
		}
		w.view.Phase, w.view.Term = genleader.Leading, term
		if term == 0 {
			w.view.Phase = genleader.Following
		}
	case "at":
		w.now = scriptTime(t, d.CmdArgs[0].Key)
	case "members":
		for line := range strings.Lines(d.Input) {
			w.member(t, strings.Fields(line))
		}
	case "published":
		var m store.Membership
		for line := range strings.Lines(d.Input) {
			words := strings.Fields(line)
			s := record.MemberStatus{Member: scriptMember(t, words[0])}
			if err := s.State.UnmarshalText([]byte(words[1])); err != nil {
				d.Fatalf(t, "%v", err)
			}
			m.Members = append(m.Members, s)
		}
		r := store.MembershipRecord(m, w.dict["gendac/membership"].Rev)
		w.store(r)
		w.changes.Membership = &store.Published{Membership: m, Value: r.Value, Rev: w.rev}
	case "report":
		for line := range strings.Lines(d.Input) {
			words := strings.Fields(line)
			r := scriptReport(t, words[1:])
			r.Member = scriptMember(t, words[0])
			w.store(store.ReportRecord(&r))
			w.changes.Reports = append(w.changes.Reports, &r)
		}
	case "says":
		for line := range strings.Lines(d.Input) {
			words := strings.Fields(line)
			r := store.MemberRecord{Member: scriptMember(t, words[0]), Digest: words[1]}
			w.store(store.SelfRecord(r))
			w.changes.Members = append(w.changes.Members, r)
		}
	case "look":
		return w.step(t, nil)
	case "ring":
		return w.step(t, woken{})
	case "fenced":
		return w.fenced(t, d)
	case "wish":
		w.lastID++
		wish := model.Wish{ID: w.lastID, What: model.Move, Unit: scriptUnit(t, d.CmdArgs[0].Key)}
		for _, arg := range d.CmdArgs[1:] {
			if err := wish.What.UnmarshalText([]byte(arg.Vals[0])); err != nil {
				d.Fatalf(t, "%v", err)
			}
		}
		w.store(store.WishRecord(wish, store.Wish{}))
		w.changes.Wishes = append(w.changes.Wishes, store.Wish{Wish: wish, Rev: w.rev})
		return w.step(t, nil)
	case "written":
		return w.written(t, d)
	case "keys":
		return strings.Join(slices.Sorted(maps.Keys(w.dict)), "\n") + "\n"
	default:
		d.Fatalf(t, "no command %q", d.Cmd)
	}
	return "ok\n"
}

func (w *world) fenced(t *testing.T, d *datadriven.TestData) string {
	run, err := strconv.ParseUint(d.CmdArgs[2].Key, 10, 64)
	if err != nil {
		d.Fatalf(t, "%v", err)
	}
	end := fenced{fence: planner.Fence{Group: d.CmdArgs[0].Key, Member: scriptMember(t, d.CmdArgs[1].Key)}, run: run}
	d.MaybeScanArgs(t, "err", &end.why)
	end.forGroup = d.HasArg("for-group")
	return w.step(t, end)
}

func (w *world) member(t *testing.T, words []string) {
	s := genleader.MemberStatus{Member: genleader.Member(scriptMember(t, words[0])), State: genleader.Up}
	w.view.Members = slices.DeleteFunc(slices.Clone(w.view.Members), func(was genleader.MemberStatus) bool { return was.Member == s.Member })
	for _, word := range words[1:] {
		switch key, value, _ := strings.Cut(word, "="); key {
		case "unlisted":
			return
		case "safe":
			s.SafeAt = scriptTime(t, value)
		default:
			for state := genleader.Up; state <= genleader.Left; state++ {
				if state.String() == key {
					s.State = state
				}
			}
		}
	}
	w.view.Members = append(w.view.Members, s)
	slices.SortFunc(w.view.Members, func(a, b genleader.MemberStatus) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Incarnation, b.Incarnation))
	})
}

func (w *world) store(r store.Record) {
	w.rev++
	r.Rev = w.rev
	w.dict[r.Key] = r
}

func (w *world) step(t *testing.T, what any) string {
	ev := lookAt(w.now, w.view, w.changes)
	ev.what, w.changes = what, store.Changes{}
	var effects []effect
	w.core, effects = step(w.core, ev)
	var b strings.Builder
	for _, e := range effects {
		fmt.Fprintln(&b, packed.ReplaceAllString(strings.ReplaceAll(e.String(), "Jan  1 ", ""), `"spec":...`))
		if wr, ok := e.(write); ok {
			if w.pending != nil {
				t.Error("a write while another is under way")
			}
			w.pending = &wr
		}
	}
	state := "leads"
	if w.core.term == 0 {
		state = "aside"
	}
	if w.core.flying != nil {
		state += ", writes"
	}
	fmt.Fprintf(&b, "(%s)\n", state)
	return b.String()
}

// written ends the write under way. What it has stored comes to the leader as a change, too: before the outcome, or with it.
func (w *world) written(t *testing.T, d *datadriven.TestData) string {
	if w.pending == nil {
		d.Fatalf(t, "nothing is being written")
	}
	done := written{gen: w.pending.gen, outcomes: make([]store.Outcome, len(w.pending.records))}
	tooLarge := ""
	d.MaybeScanArgs(t, "refused", &tooLarge)
	for i, r := range w.pending.records {
		switch {
		case tooLarge == "" && len(d.CmdArgs) > 0 && d.CmdArgs[0].Key != "late":
			done.outcomes[i].Err = errors.New(d.CmdArgs[0].Key)
		case r.Key == tooLarge:
			done.outcomes[i].Err = fmt.Errorf("storing %s: %w", r.Key, &gdict.LimitError{What: "value", Key: r.Key, Size: 12, Limit: 10})
		case r.Value == "":
			maps.DeleteFunc(w.dict, func(key string, _ store.Record) bool {
				return key == r.Key || strings.HasSuffix(r.Key, "/") && strings.HasPrefix(key, r.Key)
			})
		default:
			if r.Key == "gendac/epochs" {
				w.changes.Epochs, _ = strconv.ParseUint(r.Value, 10, 64)
			}
			if r.Guarded && w.dict[r.Key].Rev != r.Rev {
				t.Errorf("%v, and the dictionary has revision %d", r, w.dict[r.Key].Rev)
			}
			w.store(r)
			done.outcomes[i].Rev = w.rev
		}
	}
	w.pending = nil
	if len(d.CmdArgs) > 0 && d.CmdArgs[0].Key == "late" {
		for i, c := range w.core.flying.changes {
			w.changes.Orders = append(w.changes.Orders, store.Order{Order: &c.Order, Rev: done.outcomes[i].Rev})
		}
		if w.core.flying.first {
			first := *w.core.spec
			first.Number, first.Rev = 1, done.outcomes[0].Rev
			w.changes.Specification = &first
		}
		return w.step(t, nil) + w.step(t, done)
	}
	return w.step(t, done)
}

// parseSpec completes groups with three members, unless the text has members of its own.
func parseSpec(t testing.TB, groups string) *spec.Spec {
	t.Helper()
	if !strings.Contains(groups, "groups:") {
		groups = "members: {a1: {}, b1: {}, c1: {}}\ngroups:\n" + groups
	}
	s, err := spec.Parse([]byte("cluster: test\napplications: {switch: {}, meter: {}, quick: {failover: fast}}\n" + groups))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// specified is version 1 of a specification, as the dictionary has it.
func specified(t testing.TB, s *spec.Spec) *store.Specification {
	t.Helper()
	first, err := store.NewSpecification(s)
	if err != nil {
		t.Fatal(err)
	}
	first.Number, first.Rev = 1, 1
	return first
}

func scriptTime(t *testing.T, text string) time.Time {
	t.Helper()
	d, err := time.ParseDuration(text)
	if err != nil {
		t.Fatal(err)
	}
	return scriptStart.Add(d)
}

func scriptMember(t *testing.T, text string) (m model.Member) {
	t.Helper()
	if err := m.UnmarshalText([]byte(text)); err != nil {
		t.Fatal(err)
	}
	return m
}

func scriptUnit(t *testing.T, text string) (u model.Unit) {
	t.Helper()
	if err := u.UnmarshalText([]byte(text)); err != nil {
		t.Fatal(err)
	}
	return u
}

// scriptReport reads "pair/switch running active 1 err=no-disk handover=x".
func scriptReport(t *testing.T, words []string) record.Report {
	t.Helper()
	var r record.Report
	if err := r.Instance.UnmarshalText([]byte(words[0])); err != nil {
		t.Fatal(err)
	}
	for _, word := range words[1:] {
		switch key, value, _ := strings.Cut(word, "="); key {
		case "active":
			r.Role = app.Active
		case "standby":
			r.Role = app.Standby
		case "err":
			r.Err = value
		case "handover":
			r.Handover = []byte(value)
		default:
			if epoch, err := strconv.ParseUint(key, 10, 64); err == nil {
				r.Epoch = epoch
			} else if err := r.Phase.UnmarshalText([]byte(key)); err != nil {
				t.Fatal(err)
			}
		}
	}
	return r
}
