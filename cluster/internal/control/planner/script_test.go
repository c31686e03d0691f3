package planner_test

import (
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"
	"pgregory.net/rapid"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/plumbing/journal"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// start is when every script and every property begins; scripts write times as what has passed since.
var start = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// TestScripts plays testdata/*.txt. Each file begins with nothing and knows these commands:
//
//	spec        the specification, in YAML; it is completed with its cluster, members and applications (see completed)
//	version     a later version of it, with everything that is known
//	admit       "n1 type=worker cpu=8 zone=a": members of an open type join
//	members     "a1/1 up", "a1/1 dead safe=3s", "a1/1 dead safe=3s fenced=pair", "a1/1 dead safe=3s ended", "a1/1 up program=web", "a1/1 up build=v1.0.0", "a1/1 up guards=PATH,MACHINE,BOOT", "a1/1 unlisted": changes what is known of each member named
//	report      "a1/1 pair/switch running active epoch=1 [handover=x] [lag=5s] [stop-failed] [err=x]": what an instance said last; see parseProbe
//	obey        every member that is up does what it was ordered and reports so; prints what is new. only=(a1,b1), handover=x
//	settle      plans and obeys until nothing changes; prints all steps, and the last plan. Takes what obey takes
//	tally       does the same, and prints how many steps that took and how much each member holds
//	at          sets the time
//	plan        plans, stores the orders and prints: steps, "=" orders, "!" alarms, wake
//	wish        "move pair to=b1 until=5s by=ann why=upgrade", "withdraw 1", or "withdraw 1 early": what somebody asks
//	why         "pair": why the unit is where it is, and nowhere else
//	bootstrap   the cluster began so many milliseconds after 1970
//	leader      another leads, which remembers no stages
func TestScripts(t *testing.T) {
	paths, err := filepath.Glob("testdata/*.txt")
	if err != nil || len(paths) == 0 {
		t.Fatalf("no scripts: %v", err)
	}
	steps := seen{}
	for _, path := range paths {
		t.Run(strings.TrimSuffix(filepath.Base(path), ".txt"), func(t *testing.T) {
			w := &world{now: start, orders: map[model.Unit]record.Order{}, seen: steps, phases: map[model.Unit]string{}}
			datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string { return w.command(t, d) })
		})
	}
	if !t.Failed() {
		steps.holdsTo(t)
	}
}

// A world is what a planner sees, and orders stored the way a dictionary stores them.
type world struct {
	leaving       []model.Member // have said that they are about to leave
	spec          *spec.Spec
	now           time.Time
	members       []planner.MemberFacts
	reports       []record.Report
	orders        map[model.Unit]record.Order
	unknownSafeAt time.Time
	epochsAbove   uint64
	stages        map[model.Unit][]planner.Stage
	steady        *planner.Planner // is told changes only, and has to come to the same plans; nil before the first one
	left          int              // how many of leaving it knows
	wishes        []model.Wish
	seen          seen // nil: nobody wants to know
	phases        map[model.Unit]string
	runs          map[place]model.Definition
	former        map[model.Unit]spec.Unit // of earlier versions of the specification
	applied       *spec.Spec               // what the specification was, if nothing has happened since another one came
	epochsErased  uint64
	applies       uint64
}

func (w *world) command(t *testing.T, d *datadriven.TestData) string {
	t.Helper()
	if d.Cmd != "settle" {
		w.applied = nil
	}
	switch d.Cmd {
	case "bootstrap":
		above, err := strconv.ParseUint(d.CmdArgs[0].Key, 10, 64)
		if err != nil {
			d.Fatalf(t, "%v", err)
		}
		w.epochsAbove = above
		return "ok\n"
	case "spec":
		s, err := parseScript(d.Input)
		if err != nil {
			return err.Error() + "\n"
		}
		w.phases, w.former, w.applies = map[model.Unit]string{}, nil, 0
		w.spec, w.steady, w.stages, w.orders, w.reports = s, nil, nil, map[model.Unit]record.Order{}, nil
	case "version": // all members have another specification, and what runs goes on
		s, err := parseScript(d.Input)
		if err != nil {
			return err.Error() + "\n"
		}
		w.follow(s)
	case "admit":
		w.admit(t, d.Input)
	case "members":
		for line := range strings.Lines(d.Input) {
			w.member(t, strings.Fields(line))
		}
	case "unknown":
		w.unknownSafeAt = parseTime(t, d.CmdArgs[0].Key)
	case "report":
		for line := range strings.Lines(d.Input) {
			w.report(parseReport(t, strings.Fields(line)))
		}
	case "leaving":
		for line := range strings.Lines(d.Input) {
			w.leaving = append(w.leaving, parseMember(t, strings.TrimSpace(line)))
		}
	case "wish":
		for line := range strings.Lines(d.Input) {
			w.wish(t, strings.Fields(line))
		}
	case "obey":
		return w.obey(t, d)
	case "settle":
		return w.settle(t, d)
	case "tally":
		return w.tally(t, d)
	case "leader":
		w.stages, w.steady = nil, nil
		for i := range w.members {
			if w.members[i].State == model.Up {
				w.members[i].Since = w.now
			}
		}
	case "why":
		return w.explain(t, parseUnit(t, d.CmdArgs[0].Key))
	case "at":
		w.now = parseTime(t, d.CmdArgs[0].Key)
	case "plan":
		return w.print(w.plan(t))
	default:
		d.Fatalf(t, "unknown command %s", d.Cmd)
	}
	return "ok\n"
}

// parseScript reads the specification of a script. Time stands still there, so min_healthy is 0s unless it is given.
func parseScript(text string) (*spec.Spec, error) {
	s, err := spec.Parse([]byte(completed(text)))
	if err != nil {
		return nil, err
	}
	for i, g := range s.Groups {
		if g.MinHealthy == nil {
			s.Groups[i].MinHealthy = new(spec.Duration)
		}
	}
	return s, nil
}

// completed adds what a script leaves out: the cluster's name, five ordinary members, and applications that are safe
// unless their name says fast.
func completed(text string) string {
	if !strings.Contains(text, "members: {") {
		text += "\nmembers: {a1: {}, b1: {}, c1: {}, d1: {}, w1: {witness: true}}"
	}
	if !strings.Contains(text, "applications:") {
		text += "\napplications: {switch: {}, meter: {}, billing: {}, web: {}, quick: {failover: fast}, quicker: {failover: fast}}"
	}
	return text + "\ncluster: demo\n"
}

func (w *world) member(t *testing.T, words []string) {
	t.Helper()
	m := planner.MemberFacts{Member: parseMember(t, words[0]), State: model.Up}
	i := slices.IndexFunc(w.members, func(old planner.MemberFacts) bool { return old.Member == m.Member })
	if i >= 0 {
		m.Since = w.members[i].Since
		w.members = slices.Delete(w.members, i, i+1)
	}
	for _, word := range words[1:] {
		key, value, _ := strings.Cut(word, "=")
		switch key {
		case "up", "suspect", "dead", "left":
			for s := model.Up; s <= model.Left; s++ {
				if s.String() == key {
					m.State = s
				}
			}
		case "safe":
			m.SafeAt = parseTime(t, value)
		case "expected": // by a new leader, until then
			m.Expected = parseTime(t, value)
		case "ended":
			m.Ended = true
		case "fenced":
			m.Fenced = []string{value}
		case "program": // the applications that are registered there
			apps := app.Registry{}
			for _, name := range strings.Split(value, ",") {
				apps[name] = nil
			}
			m.Program = record.NewProgram(apps, true)
		case "build":
			m.Program = &record.Program{Version: value, More: true}
		case "guards":
			parts := strings.Split(value, ",")
			m.Program = &record.Program{Commands: true, GuardDir: record.GuardDir{Path: parts[0], Machine: parts[1], Boot: parts[2]}}
		case "unlisted":
			return
		default:
			t.Fatalf("members: %q", word)
		}
	}
	if m.State != model.Up {
		m.Since = time.Time{}
	} else if m.Since.IsZero() {
		m.Since = w.now
	}
	w.members = append(w.members, m)
}

func (w *world) report(r record.Report) {
	w.reports = slices.DeleteFunc(w.reports, func(old record.Report) bool {
		return old.Member == r.Member && old.Instance == r.Instance
	})
	w.reports = append(w.reports, r)
}

func (w *world) view() planner.View {
	v := planner.View{
		Facts:     planner.Facts{Members: w.members, UnknownSafeAt: w.unknownSafeAt, EpochsAbove: w.epochsAbove, EpochsErased: w.epochsErased, Version: 1 + w.applies},
		Functions: functions, Reports: w.reports, Leaving: w.leaving, Wishes: slices.Clone(w.wishes), Stages: w.stages,
	}
	for _, name := range slices.SortedFunc(maps.Keys(w.orders), model.Unit.Compare) {
		v.Orders = append(v.Orders, w.orders[name])
	}
	return v
}

// plan plans, checks what must hold of every plan, and stores the orders.
func (w *world) plan(t rapid.TB) planner.Whole {
	t.Helper()
	before := w.view()
	p := planner.Make(w.spec, before, w.now)
	for _, check := range []func(*spec.Spec, planner.View, time.Time, planner.Whole) error{
		stepsTellEveryChange, planningAgainChangesNothing, inputOrderIsIrrelevant, epochsOnlyRise, ordersSurviveStorage, wakeIsLater,
		nothingWaitsForOtherNews,
	} {
		if err := check(w.spec, before, w.now, p); err != nil {
			t.Fatal(err)
		}
	}
	w.planSteadily(t, before, p)
	if w.seen != nil {
		w.seen.note(w.phases, p, w.members)
	}
	was := w.orders
	w.orders = map[model.Unit]record.Order{}
	for _, o := range p.Orders {
		w.orders[o.Unit] = o
	}
	for name := range was {
		if _, still := w.orders[name]; !still {
			w.steady.Order(record.Order{Unit: name})
		}
	}
	w.epochsErased = max(w.epochsErased, p.EpochsErased)
	w.stages = p.Stages
	w.wishes = progressed(w.wishes, p.Wishes)
	return p
}

// progressed are wishes after some of them have come further.
func progressed(wishes, further []model.Wish) []model.Wish {
	wishes = slices.Clone(wishes)
	for _, wish := range further {
		if i := slices.IndexFunc(wishes, func(was model.Wish) bool { return was.ID == wish.ID }); i >= 0 {
			wishes[i] = wish
		} else {
			wishes = append(wishes, wish) // the cluster's own
		}
	}
	return wishes
}

// withdraw takes a wish back as package store does.
func withdraw(w *model.Wish) {
	if !w.What.Moves() {
		w.State = model.Withdrawn
	} else if w.State == model.Open {
		w.Recall = "somebody took it back"
	}
}

// wish reads "move pair to=b1 until=5s by=ann why=upgrade", and takes a wish back with "withdraw 3". With "withdraw 3 early" that was
// stored before the name of the member that the leader has chosen.
func (w *world) wish(t *testing.T, words []string) {
	t.Helper()
	if words[0] == "withdraw" {
		id, err := strconv.Atoi(words[1])
		if err != nil {
			t.Fatal(err)
		}
		i := slices.IndexFunc(w.wishes, func(wish model.Wish) bool { return wish.ID == uint64(id) })
		if withdraw(&w.wishes[i]); len(words) > 2 {
			w.wishes[i].Member = ""
		}
		return
	}
	wish := model.Wish{ID: w.nextWish(), At: w.now}
	if err := wish.What.UnmarshalText([]byte(words[0])); err != nil {
		t.Fatal(err)
	}
	for _, word := range words[1:] {
		switch key, value, _ := strings.Cut(word, "="); key {
		case "to", "member":
			wish.Member = value
		case "force":
			wish.Force = true
		case "mode":
			wish.Mode = value
		case "by":
			wish.By = value
		case "why":
			wish.Why = value
		case "until":
			wish.Until = parseTime(t, value)
		default:
			wish.Unit = parseUnit(t, key)
		}
	}
	w.wishes = append(w.wishes, wish)
}

func (w *world) nextWish() uint64 {
	latest := uint64(0)
	for _, wish := range w.wishes {
		latest = max(latest, wish.ID)
	}
	return latest + 1
}

// planSteadily holds the planner that is told what is new to the plan of one that is told everything.
func (w *world) planSteadily(t rapid.TB, v planner.View, want planner.Whole) {
	t.Helper()
	if w.steady == nil {
		w.steady, w.left = planner.New(w.spec, w.spec.Units()), 0
		w.steady.Use(v.Functions)
	}
	for _, member := range v.Leaving[w.left:] {
		w.steady.Leaving(member, true)
	}
	w.left = len(v.Leaving)
	w.steady.Members(v.Facts)
	for _, wish := range v.Wishes {
		w.steady.Wish(wish)
	}
	for _, o := range v.Orders {
		w.steady.Order(o)
	}
	for _, r := range v.Reports {
		w.steady.Report(r)
	}
	plan := w.steady.Plan(w.now)
	if len(plan.Overlooked) > 0 {
		t.Fatalf("the plan was cut short at %v", plan.Overlooked)
	}
	if got := w.steady.Complete(plan); !reflect.DeepEqual(got, want) {
		t.Fatalf("told step by step (-) and at once (+) the plans differ:\n%s", difference(got, want))
	}
	for _, c := range plan.Changes {
		w.steady.Order(c.Order)
	}
	v.Orders, v.Stages, v.Wishes = want.Orders, want.Stages, progressed(v.Wishes, want.Wishes)
	if err := w.explainsEverything(v); err != nil {
		t.Fatal(err)
	}
}

func (w *world) last(member model.Member, instance model.Instance) (record.Report, bool) {
	i := slices.IndexFunc(w.reports, func(r record.Report) bool { return r.Member == member && r.Instance == instance })
	if i < 0 {
		return record.Report{}, false
	}
	return w.reports[i], true
}

// obedient returns what the instances of a unit at member report when they have carried out the order.
func obedient(u spec.Unit, o record.Order, member model.Member, handover []byte) []record.Report {
	var reports []record.Report
	for _, name := range running(u, o) {
		r := record.Report{Member: member, Instance: model.Instance{Unit: u.Name, App: name}, Phase: record.Idle, Epoch: o.Epoch}
		switch {
		case slices.Contains(o.Completed, name):
		case o.Active != nil && o.Active.Member == member && len(o.Active.Apps) > 0 && !slices.Contains(o.Active.Apps, name): // it came to the unit since
		case o.Active != nil && o.Active.Member == member && o.Quiesce:
			r.Phase, r.Role = record.Quiesced, app.Active
			if len(handover) > 0 {
				r.Handover = handover
			}
		case o.Active != nil && o.Active.Member == member && slices.Contains(o.Active.Apps, name):
			r.Phase, r.Role = record.Running, app.Active
		case slices.Contains(o.Standby, member) && slices.Contains(u.Standby, name):
			r.Phase = record.Running
		}
		reports = append(reports, r)
	}
	return reports
}

func (w *world) print(p planner.Whole) string {
	var out strings.Builder
	for _, s := range p.Steps {
		fmt.Fprintln(&out, s)
	}
	for _, o := range p.Orders {
		out.WriteString(show(o))
	}
	for _, a := range p.Alarms {
		about := a.Unit.String()
		if a.Unit == (model.Unit{}) {
			about = "cluster"
		}
		fmt.Fprintf(&out, "! %s: %s: %s\n", about, a.Name, a.Why)
	}
	for _, member := range p.Withdraw {
		fmt.Fprintf(&out, "withdraw the lease of %v\n", member)
	}
	for _, f := range p.Fences {
		fmt.Fprintf(&out, "fence %v for %s\n", f.Member, f.Group)
	}
	printWishes(&out, p.Wishes)
	if !p.Wake.IsZero() {
		fmt.Fprintf(&out, "wake at %v\n", p.Wake.Sub(start))
	}
	return out.String()
}

func printWishes(out *strings.Builder, wishes []model.Wish) {
	for _, wish := range wishes {
		fmt.Fprintf(out, "wish %d, %v, is %v: %s\n", wish.ID, wish.What, wish.State, wish.Reason)
	}
}

func show(o record.Order) string {
	var out strings.Builder
	fmt.Fprintf(&out, "= %s: ", o.Unit)
	if o.Active == nil {
		fmt.Fprintf(&out, "nobody, epoch %d", o.Epoch)
	} else {
		out.WriteString(o.Active.String())
		for _, name := range slices.Sorted(maps.Keys(o.Active.Handover)) {
			fmt.Fprintf(&out, " with %s=%s", name, o.Active.Handover[name])
		}
	}
	if o.Previous != nil {
		fmt.Fprintf(&out, ", after %v", o.Previous.Member)
	}
	if o.Quiesce {
		fmt.Fprintf(&out, ", quiesce for %v", o.Target)
	}
	if len(o.Completed) > 0 {
		out.WriteString(", completed " + strings.Join(o.Completed, " "))
	}
	if !o.Quiesce && o.Target != (model.Member{}) {
		fmt.Fprintf(&out, ", room at %v", o.Target)
	}
	for _, s := range o.Standby {
		fmt.Fprintf(&out, ", standby %v", s)
	}
	if o.Renewal.Member != (model.Member{}) {
		fmt.Fprintf(&out, ", renews %v", o.Renewal.Member)
	}
	for _, a := range o.Absent {
		fmt.Fprintf(&out, ", a place for %v since %v", a.Member, a.Since.Sub(start))
	}
	for _, f := range o.Failures {
		if f.Lost {
			fmt.Fprintf(&out, ", lost %v (%d in a row), last until %v", f.Member, f.Count, f.Until.Sub(start))
			continue
		}
		fmt.Fprintf(&out, ", not %v until %v", f.Member, f.Until.Sub(start))
	}
	if !o.LostAt.IsZero() {
		fmt.Fprintf(&out, ", since %v", o.LostAt.Sub(start))
	}
	return out.String() + "\n"
}

func showReport(r record.Report) string {
	line := fmt.Sprintf("%v %s %s %v epoch=%d", r.Member, r.Instance, r.Phase, r.Role, r.Epoch)
	if len(r.Handover) > 0 {
		line += " handover=" + string(r.Handover)
	}
	if r.Role == app.Active && r.Definition != "" {
		line += " outdated"
	}
	return line + "\n"
}

func parseReport(t *testing.T, words []string) record.Report {
	t.Helper()
	r := record.Report{Member: parseMember(t, words[0])}
	if err := errors.Join(r.Instance.UnmarshalText([]byte(words[1])), r.Phase.UnmarshalText([]byte(words[2]))); err != nil {
		t.Fatal(err)
	}
	for _, word := range words[3:] {
		key, value, _ := strings.Cut(word, "=")
		switch key {
		case "active":
			r.Role = app.Active
		case "standby":
			r.Role = app.Standby
		case "epoch":
			n, err := strconv.ParseUint(value, 10, 64)
			if err != nil {
				t.Fatal(err)
			}
			r.Epoch = n
		case "handover":
			r.Handover = []byte(value)
		case "stop-failed":
			r.StopFailed = true
		case "err":
			r.Err = value
		case "writing":
			r.Err = "hung; " + journal.WriteInFlight
		case "crashed":
			r.Err = "crashed: " + value
		case "lag":
			r.Lag = parseTime(t, value).Sub(start)
		default:
			parseProbe(t, &r, key, value)
		}
	}
	return r
}

func parseMember(t *testing.T, word string) model.Member {
	t.Helper()
	name, number, _ := strings.Cut(word, "/")
	n, err := strconv.ParseUint(number, 10, 64)
	if err != nil {
		t.Fatalf("%q is not member/incarnation", word)
	}
	return model.Member{Name: name, Incarnation: n}
}

func parseUnit(t *testing.T, word string) (u model.Unit) {
	t.Helper()
	if err := u.UnmarshalText([]byte(word)); err != nil {
		t.Fatal(err)
	}
	return u
}

func parseTime(t *testing.T, word string) time.Time {
	t.Helper()
	d, err := time.ParseDuration(word)
	if err != nil {
		t.Fatal(err)
	}
	return start.Add(d)
}
