package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"iter"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
	"github.com/gendac/gendac/cluster/model"
)

// An ensemble is three members that know the same. The standby of what fails becomes active at once.
type ensemble struct {
	window
	away string // the unit that has nowhere to go when its active is blocked
}

// A player is one of them. It answers for itself, and for the others as they would.
type player struct {
	*ensemble
	name string
}

func (p player) Name() string             { return p.name }
func (p player) Controls() admin.Controls { return forecast{of: p} }

// Status says who answers.
func (p player) Status() admin.Status {
	s := p.ensemble.Status()
	s.Member = p.name
	return s
}

func (p player) Overview(what admin.Selection) (admin.Overview, error) {
	return adminserver.Overlook(p.Status(), p.alarms, what)
}

func (p player) Forward(ctx context.Context, member string, question []byte) ([]byte, error) {
	for _, m := range p.Status().Members {
		if m.Name == member && m.State == "dead" {
			return nil, fmt.Errorf("%w: %s", admin.ErrSilent, member)
		}
	}
	return adminserver.Forwarded(player{p.ensemble, member})(ctx, question)
}

func (p player) Role(unit string, role app.Role) (admin.Held, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	g, _ := p.status.Group(unit)
	if role != app.Active || g.Active != p.name {
		return admin.Held{}, admin.ErrNotHeld
	}
	return admin.Held{Unit: unit, Member: p.name, Epoch: g.Epoch}, nil
}

func (p player) Drill(ctx context.Context, f admin.Failure) error { return p.Switchover(ctx, f.Unit) }

func (p player) Switchover(_ context.Context, unit string) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	for i, g := range p.status.Groups {
		if g.Name == unit && p.refusal == nil {
			g.Active, g.Standby, g.Epoch = g.Standby[0], []string{g.Active}, g.Epoch+1
			p.status.Groups[i] = g
		}
	}
	return p.refusal
}

// Journal has an instance that runs on a1 after a crash, and one that waits on b1.
func (p player) Journal(_ context.Context, unit model.Unit) iter.Seq2[[]byte, error] {
	return func(yield func([]byte, error) bool) {
		if unit.Group != "pair" && unit.Group != "" {
			yield(nil, fmt.Errorf("%w: %q", admin.ErrUnknownGroup, unit))
			return
		}
		at := time.Date(2026, 1, 2, 3, 4, 5, 0, time.Local)
		for i, step := range map[string][]string{
			"a1": {"idle Goal starting", "starting started running", "running exited starting", "starting started running", "running Goal running"},
			"b1": {"idle Goal starting", "starting started running"},
		}[p.name] {
			words := strings.Fields(step)
			line := fmt.Sprintf(`{"instance":"pair/daemon","time":%q,"event":%q,"from":%q,"to":%q,"epoch":7,"input":{"kind":%q,"event":{"Config":"{\"password\":\"%s\"}"}}}`,
				at.Add(time.Duration(i)*time.Second).Format(time.RFC3339), words[1], words[0], words[2], words[1], planted)
			if !yield([]byte(line), nil) {
				return
			}
		}
	}
}

// planted is a secret that nobody may find in a bundle.
const planted = "hunter2/=+xyz"

// A forecast is what three members say of one that stops.
type forecast struct {
	admin.Controls
	of player
}

func (f forecast) OkToStop(_ context.Context, member string) (losses []admin.Loss, err error) {
	lost := (*admin.Loss)(nil)
	if err := f.of.Status().Without(member); errors.As(err, &lost) {
		losses = append(losses, *lost)
	} else if err != nil {
		return nil, err
	}
	if f.of.away != "" {
		losses = append(losses, admin.Loss{Of: admin.LossOfUnit, Unit: f.of.away, Why: "the last member that can run " + f.of.away + ": b1 lacks the program"})
	}
	return append(losses, admin.Loss{Of: admin.LossOfPlace, Why: "a place"}), nil
}

func (e *ensemble) reset() {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.refusal, e.away = nil, ""
	e.status = admin.Status{Cluster: "demo", Leader: "c1", Groups: []admin.Group{
		{Name: "pair", Active: "a1", Standby: []string{"b1"}, Epoch: 7, Phase: "running"},
		{Name: "till", Active: "a1", Standby: []string{"b1"}, Epoch: 3, Phase: "running"},
		{Name: "solo", Active: "b1", Epoch: 3, Phase: "running"},
		{Name: "idle"},
	}}
	for _, name := range []string{"a1", "b1", "c1"} {
		e.status.Members = append(e.status.Members, admin.Member{Name: name, State: "up", Voter: true})
	}
}

// outages is the column that is as wide as what was measured.
var outages = regexp.MustCompile(`(OUTAGE|N ms|-) {2,}(OVERLAP|none|-)`)

var measured = regexp.MustCompile(`\d{4}-\d\d-\d\d \d\d:\d\d:\d\d|\d\d:\d\d:\d\d\.\d{3}|\b\d+ ms`)

// TestDrill are transcripts of three members.
//
//	members [lost=NAME] [leaderless] [stuck=UNIT] [refusal]  begin anew with three members that are well, but for this
//	run                                                      run the program, and show its exit status if it is not 0, and what it printed
func TestDrill(t *testing.T) {
	e := &ensemble{}
	active, other := serve(t, player{e, "a1"}), serve(t, player{e, "c1"})
	t.Setenv("GENDAC_ADMIN", other)
	for _, dir := range []string{"testdata/drill", "testdata/trace", "testdata/bundle"} {
		if _, err := os.Stat(dir); err != nil {
			t.Fatal(err)
		}
		datadriven.Walk(t, dir, func(t *testing.T, path string) {
			datadriven.RunTest(t, path, func(t *testing.T, td *datadriven.TestData) string {
				if td.Cmd == "members" {
					e.reset()
					e.change(td)
					return ""
				}
				var out bytes.Buffer
				var args []string
				for i, part := range strings.Split(strings.NewReplacer("ACTIVE", active, "OTHER", other).Replace(td.Input), `"`) {
					if i%2 == 0 {
						args = append(args, strings.Fields(part)...)
					} else {
						args = append(args, part)
					}
				}
				status := run(t.Context(), args, strings.NewReader(""), &out, &out)
				text := strings.NewReplacer(active, "ACTIVE", other, "OTHER", whoAsks(), "ann@host").Replace(out.String())
				text = measured.ReplaceAllStringFunc(text, func(found string) string {
					if strings.HasSuffix(found, " ms") {
						return "N ms"
					}
					if len(found) == len(time.DateTime) {
						return "2026-01-02 03:04:05"
					}
					return "03:04:05.678"
				})
				text = outages.ReplaceAllString(text, "$1  $2")
				if status != exitOK {
					text += fmt.Sprintf("exit status %d\n", status)
				}
				return text
			})
		})
	}
}

func (e *ensemble) change(td *datadriven.TestData) {
	for _, arg := range td.CmdArgs {
		switch arg.Key {
		case "lost":
			for i := range e.status.Members {
				if e.status.Members[i].Name == arg.Vals[0] {
					e.status.Members[i].State = "dead"
				}
			}
		case "leaderless":
			e.status.Leader = ""
		case "stuck":
			e.away = arg.Vals[0]
		case "refusal":
			e.refusal = fmt.Errorf("%w: pair", admin.ErrInTransition)
		}
	}
}

// TestSomebodyHasToAgree: only a yes is one.
func TestSomebodyHasToAgree(t *testing.T) {
	for said, want := range map[string]bool{"y\n": true, "Yes\n": true, "\n": false, "": false, "n\n": false, "yo\n": false} {
		var out bytes.Buffer
		if err := agreed(strings.NewReader(said), &out, "a1 is killed"); (err == nil) != want || out.String() != "a1 is killed. Go on? [y/N] " {
			t.Errorf("%q: %v, %q", said, err, out.String())
		}
	}
}

// TestTheObserverSaysNoMoreThanItHasSeen: sights come in any order of members, and late answers prove little.
func TestTheObserverSaysNoMoreThanItHasSeen(t *testing.T) {
	zero := time.Now()
	at := func(ms int) time.Time { return zero.Add(time.Duration(ms) * time.Millisecond) }
	yes := func(member string, epoch uint64, sent, heard int) sight {
		return sight{member: member, sent: at(sent), heard: at(heard), answered: true, active: true, epoch: epoch}
	}
	no := func(member string, sent, heard int) sight {
		return sight{member: member, sent: at(sent), heard: at(heard), answered: true}
	}
	silent := func(member string, sent, heard int) sight {
		return sight{member: member, sent: at(sent), heard: at(heard)}
	}
	for name, c := range map[string]struct {
		sights          []sight
		outage, overlap int64
		coarse          int
		settled         bool
	}{
		"killed": {[]sight{
			yes("a", 1, 0, 1), no("b", 0, 1), yes("a", 1, 20, 21), no("b", 20, 22), silent("a", 40, 41), no("b", 300, 301), yes("b", 2, 320, 322), yes("b", 2, 340, 341),
		}, 302, 0, 22, false},
		"handed over":  {[]sight{yes("a", 1, 20, 21), no("b", 20, 21), no("a", 40, 41), yes("b", 2, 42, 43), yes("b", 2, 60, 61), no("a", 60, 61)}, 23, 0, 23, true},
		"both at once": {[]sight{yes("a", 1, 0, 1), no("b", 0, 1), yes("b", 2, 20, 21), yes("a", 1, 20, 21), yes("b", 2, 40, 41), yes("a", 1, 40, 41)}, 0, 19, 21, false},
		"a late answer proves no overlap": {[]sight{
			yes("a", 1, 0, 1), no("b", 300, 301), yes("b", 2, 320, 321), yes("b", 2, 340, 341), yes("a", 1, 20, 360), no("a", 361, 362),
		}, 301, 0, 341, true},
	} {
		o := observer{}
		for _, s := range c.sights {
			o.see(s)
		}
		for range settledAfter {
			o.see(yes("b", 2, 400, 401))
		}
		spells := o.verdict()
		if len(spells) != 2 || spells[1].Outage != c.outage || spells[1].Overlap != c.overlap && name != "both at once" || o.coarse != time.Duration(c.coarse)*time.Millisecond {
			t.Errorf("%s: %+v, resolution %v", name, spells, o.coarse)
		}
		if got := o.settled(spell{Member: "a", Epoch: 1}, false); got != c.settled {
			t.Errorf("%s: settled %v", name, got)
		}
		if (drilled{Spells: spells, Settled: true}).failure() != nil != (c.overlap > 0) {
			t.Errorf("%s: the command tells of no overlap", name)
		}
	}
	if err := (drilled{Unit: "pair"}).failure(); err == nil || errors.Is(err, errNotSeen) {
		t.Errorf("no other active: %v", err)
	}
}
