package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// ledger is a member that keeps versions of a specification.
type ledger struct {
	window
	versions []spec.Version // the first one first
	specs    []*spec.Spec
	missing  string // what it waits for after a change; empty: nothing
	waited   bool   // somebody knows that
	err      error
}

func (l *ledger) Specifications() admin.Specifications { return l }

// No group of a ledger has run entities.
func (*ledger) Entities(string) (*entity.Group, error)                  { return nil, admin.ErrUnknownGroup }
func (*ledger) Remains(context.Context, string) (entity.Remains, error) { return entity.Remains{}, nil }
func (*ledger) Purge(context.Context, string) (bool, error)             { return true, nil }

func (l *ledger) Versions(context.Context) (latest []spec.Version, _ error) {
	for i := range l.versions {
		latest = append(latest, l.versions[len(l.versions)-1-i])
	}
	return latest, l.err
}

func (l *ledger) Version(_ context.Context, number uint64) (spec.Version, *spec.Spec, error) {
	if number == 0 {
		number = uint64(len(l.specs))
	}
	if number > uint64(len(l.specs)) {
		return spec.Version{}, nil, fmt.Errorf("%w: %d", admin.ErrUnknownVersion, number)
	}
	return l.versions[number-1], l.specs[number-1], l.err
}

func (l *ledger) Apply(_ context.Context, s *spec.Spec, o admin.ApplyOptions) (admin.Applied, error) {
	latest := len(l.specs)
	applied := admin.Applied{Version: l.versions[latest-1], Changes: spec.Compare(l.specs[latest-1], s)}
	if o.Expect != 0 && o.Expect != uint64(latest) {
		return applied, fmt.Errorf("%w: %v", admin.ErrOtherVersion, applied.Version)
	}
	for _, c := range applied.Changes {
		if c.Kind == "group" && c.Removed() && !o.StopRemoved && !o.DryRun {
			return applied, fmt.Errorf("%w: %s", admin.ErrStopsActive, c.Name)
		}
		if c.Kind == "group" {
			applied.Steps = append(applied.Steps, model.Step{Unit: model.Unit{Group: c.Name}, What: "activate a1", Why: "first start"})
			applied.Alarms = append(applied.Alarms, model.Alarm{Unit: model.Unit{Group: c.Name}, Name: "redundancy-lost", Why: "no standby for a1"})
		}
	}
	if o.DryRun || len(applied.Changes) == 0 {
		return applied, l.err
	}
	l.store(s, o.By, o.Why)
	applied.Version = l.versions[latest]
	return applied, l.err
}

// Foresee has one unit for everybody who is lost or killed, and an alarm for each wish.
func (l *ledger) Foresee(_ context.Context, what admin.Supposition) (o admin.Outlook, _ error) {
	for i, name := range append(what.Lost, what.Killed...) {
		o.Moved = append(o.Moved, model.Moved{
			Unit: model.Unit{Group: "pair", Copy: fmt.Sprint(i + 1)}, From: model.Member{Name: name, Incarnation: 1}, To: model.Member{Name: "b1", Incarnation: 2},
			Kind: app.Failover, Cause: name + " is silent", Lasted: 1300 * time.Millisecond,
		})
		o.Steps = append(o.Steps, model.Step{Unit: model.Unit{Group: "pair"}, What: "activate b1", Why: name + " is silent"})
	}
	for _, w := range what.Wishes {
		o.Alarms = append(o.Alarms, model.Alarm{Unit: w.Unit, Name: "redundancy-lost", Why: w.Subject()})
	}
	o.Rest = len(what.Killed) == 0
	return o, l.err
}

func (l *ledger) store(s *spec.Spec, by, why string) {
	n := len(l.specs) + 1
	l.specs = append(l.specs, s)
	l.versions = append(l.versions, spec.Version{Number: uint64(n), Digest: s.Digest(), By: by, Why: why, At: time.Date(2026, 1, n, 3, 4, 5, 0, time.UTC)})
}

func (l *ledger) AwaitVersion(ctx context.Context, number uint64) error {
	if l.missing == "" {
		return nil
	}
	if l.waited {
		<-ctx.Done()
	}
	l.waited = true
	return &admin.Unsettled{Version: number, Missing: l.missing}
}

// TestSpecificationTranscripts runs the command lines of testdata against a member that keeps versions.
//
//	file NAME              write a specification to NAME
//	run: ARGS...          run the program, and show its exit status if it is not 0, and what it printed
//	member missing=WHAT    what the cluster waits for after a change
//	member error=REASON    what the member answers from now on
func TestSpecificationTranscripts(t *testing.T) {
	t.Setenv("TZ", "UTC")
	datadriven.Walk(t, "testdata/spec", func(t *testing.T, path string) {
		first, err := spec.Parse([]byte("cluster: shop\nmembers: {a1: {}, b1: {}}\napplications: {till: {}}\ngroups:\n  - {name: pair, pair: {active: [till]}, members: [a1, b1]}\n"))
		if err != nil {
			t.Fatal(err)
		}
		l := &ledger{}
		l.store(first, "a1", "the first leader was started with it")
		addr := serve(t, l)
		t.Setenv("GENDAC_ADMIN", addr)
		t.Chdir(t.TempDir())
		datadriven.RunTest(t, filepath.Join(home, path), func(t *testing.T, td *datadriven.TestData) string {
			switch td.Cmd {
			case "file":
				if err := os.WriteFile(td.CmdArgs[0].Key, []byte(td.Input), 0o600); err != nil {
					t.Fatal(err)
				}
				return ""
			case "member":
				l.missing, l.err = "", nil
				for _, arg := range td.CmdArgs {
					if value := strings.ReplaceAll(arg.Vals[0], "-", " "); arg.Key == "missing" {
						l.missing = value
					} else {
						l.err = errors.Join(admin.ErrNoLeader, errors.New(value))
					}
				}
				return ""
			}
			var out bytes.Buffer
			status := run(t.Context(), quoted(td.Input), strings.NewReader(""), &out, &out)
			text := strings.NewReplacer(addr, "ADDR", whoAsks(), "ann@host").Replace(out.String())
			if status != exitOK {
				text += fmt.Sprintf("exit status %d\n", status)
			}
			return text
		})
	})
}

// home is where the tests begin.
var home, _ = os.Getwd()

// quoted splits a command line at spaces that are not between double quotes.
func quoted(line string) (words []string) {
	for i, part := range strings.Split(line, `"`) {
		if i%2 == 1 {
			words = append(words, part)
		} else {
			words = append(words, strings.Fields(part)...)
		}
	}
	return words
}
