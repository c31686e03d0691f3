package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/spec"
)

// patient is a member that tells the doctor what the transcript says.
type patient struct {
	window
	members []admin.Checkup
	losses  forecasts
}

// forecasts answers only about survival, and with the specification.
type forecasts struct {
	admin.Specifications
	survival []admin.Survival
	stored   string // the applications of the specification, as JSON
}

func (f forecasts) Version(context.Context, uint64) (spec.Version, *spec.Spec, error) {
	s, err := spec.ParseJSON([]byte(`{"cluster": "demo", "members": {"a1": {}}, "applications": {` + f.stored + `}}`))
	return spec.Version{Number: 4}, s, err
}

func (f forecasts) Foresee(_ context.Context, what admin.Supposition) (o admin.Outlook, _ error) {
	if what.Survival {
		o.Survival = f.survival
	}
	return o, nil
}

func (p *patient) Specifications() admin.Specifications { return p.losses }

func (p *patient) Examine(context.Context, []string) []admin.Checkup { return p.members }

// reset makes it the first of three members that are well.
func (p *patient) reset() {
	p.status = admin.Status{Cluster: "demo", Member: "a1", Leader: "a1"}
	p.alarms, p.members, p.losses = []admin.Alarm{}, nil, forecasts{}
	for _, name := range []string{"a1", "b1", "c1"} {
		p.status.Members = append(p.status.Members, admin.Member{Name: name, State: "up", Voter: true})
		p.members = append(p.members, admin.Checkup{Member: name, Program: "v1.2.0", Spec: 4, Timing: "lease 4s", DiskFree: 50 << 30, DiskSize: 100 << 30})
	}
}

// TestDoctor are transcripts. "well" begins with three members that are well; "checkup", "state" and "alarm" change what is known of them.
func TestDoctor(t *testing.T) {
	const dir = "testdata/doctor"
	if _, err := os.Stat(dir); err != nil {
		t.Fatal(err)
	}
	p := &patient{}
	t.Setenv("GENDAC_ADMIN", serve(t, p))
	datadriven.Walk(t, dir, func(t *testing.T, path string) {
		datadriven.RunTest(t, path, func(t *testing.T, td *datadriven.TestData) string {
			switch td.Cmd {
			case "well":
				p.reset()
			case "checkup": // member=NAME, and the fields as JSON
				p.change(t, td)
			case "applications":
				p.losses.stored = td.Input
			case "state": // NAME=STATE
				for i := range p.status.Members {
					if arg, is := td.Arg(p.status.Members[i].Name); is {
						p.status.Members[i].State = arg.Vals[0]
					}
				}
				if _, is := td.Arg("leaderless"); is {
					p.status.Leader = ""
				}
			case "survival": // a list, as JSON
				if err := json.Unmarshal([]byte(td.Input), &p.losses.survival); err != nil {
					td.Fatalf(t, "%v", err)
				}
			case "alarm":
				a := admin.Alarm{Severity: admin.Warning, Name: "redundancy-lost", Unit: "pair", Text: "pair: redundancy-lost: no standby for a1", Remedy: "gendac why pair"}
				if arg, is := td.Arg("for"); is {
					lasts, err := time.ParseDuration(arg.Vals[0])
					if err != nil {
						td.Fatalf(t, "%v", err)
					}
					a.Since = time.Now().Add(-lasts)
				}
				p.alarms = append(p.alarms, a)
			case "run":
				var out bytes.Buffer
				if status := run(t.Context(), strings.Fields(td.Input), strings.NewReader(""), &out, &out); status != exitOK {
					fmt.Fprintf(&out, "exit status %d\n", status)
				}
				text := out.String()
				for _, a := range p.alarms {
					if !a.Since.IsZero() {
						text = strings.ReplaceAll(text, clock(a.Since), "2026-01-02 03:04:05")
					}
				}
				return text
			default:
				td.Fatalf(t, "unknown command")
			}
			return ""
		})
	})
}

func (p *patient) change(t *testing.T, td *datadriven.TestData) {
	var name string
	td.ScanArgs(t, "member", &name)
	for i := range p.members {
		if p.members[i].Member != name {
			continue
		}
		if err := json.Unmarshal([]byte(td.Input), &p.members[i]); err != nil {
			td.Fatalf(t, "%v", err)
		}
		return
	}
	td.Fatalf(t, "no member %s", name)
}
