//go:build process && linux

package main_test

import (
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/bench/rig/consultest"
	"github.com/gendac/gendac/bench/rig/netnstest"
)

// TestSmallRunsMeasureTheirFaults builds the command and does a fault to one member of three. What it costs is not checked.
//
//check:release it takes over a minute, and tests a benchmark
func TestSmallRunsMeasureTheirFaults(t *testing.T) {
	binary := rig.Program(t, ".")
	for _, c := range []struct {
		args    string
		needs   func() error
		systems string
		causes  []string // one of them
	}{
		{"-units 10 -mix pair,pool,each,partition -kill every=100ms", func() error { return nil }, "gendac", []string{"kill", "leader"}},
		{"-units 10 -rtt 10ms -bandwidth 100Mbit -cut every=100ms", networks, "gendac", []string{"cut"}},
		{"-units 10 -mix pool -peer consul -kill every=100ms", consul, "gendac Consul", []string{"kill", "leader"}},
		{"-units 12 -mix pool -discovery consul -churn every=100ms", consul, "gendac", []string{"churn"}},
		{"-units 10 -mix pair,pool,each,partition -discovery static,consul -actors -kill every=100ms", consul, "gendac gendac", []string{"kill", "leader"}},
		{"-units 10 -mix pair,pool,each,partition -discovery consul -servers 3 -actors -kill every=100ms", consul, "gendac", []string{"kill"}},
		{"-units 10 -mix pool -actors -callers -lost every=100ms", func() error { return nil }, "gendac", []string{"lost"}},
		{"-units 10 -mix pair -actors -callers -drain every=100ms", func() error { return nil }, "gendac", []string{"drain"}},
		{"-units 10 -mix pool -disk -blackout every=100ms", func() error { return nil }, "gendac", []string{"blackout"}},
	} {
		t.Run(c.args, func(t *testing.T) {
			rig.Need(t, "root or Consul", c.needs())
			judge(t, binary, strings.Fields(c.args), strings.Fields(c.systems), c.causes)
		})
	}
}

func networks() error {
	n, err := netnstest.New("m1", "m2")
	if err != nil {
		return err
	}
	return n.Close()
}

func consul() error {
	_, err := consultest.Find()
	return err
}

func judge(t *testing.T, binary string, args, systems, causes []string) {
	t.Helper()
	file := t.TempDir() + "/results.json"
	out := rig.Output(t, exec.Command(binary, append(args, "-for", "150ms", "-idle", "100ms", "-json", file)...))
	text, err := os.ReadFile(file)
	var got struct {
		Results []struct {
			System   string
			Overlaps int
			Heap     float64 `json:"heap_per_member"`
			Gaps     []struct {
				Callers, Writes int
				Wrong           int `json:"wrong_writes"`
			}
			Causes []struct {
				Cause   string
				Outages int
				Max     float64 `json:"max_ms"`
			}
		}
	}
	if err := errors.Join(err, json.Unmarshal(text, &got)); err != nil || len(got.Results) != len(systems) {
		t.Fatalf("%v: %s", err, text)
	}
	for i, r := range got.Results {
		measured := false
		for _, c := range r.Causes {
			measured = measured || strings.Contains(strings.Join(causes, " "), c.Cause) && c.Outages > 0 && c.Max > 0
		}
		measured = measured && slices.Contains(args, "-callers") == (len(r.Gaps) == 1 && r.Gaps[0].Callers == 2)
		if measured && slices.Contains(args, "-drain") {
			measured = r.Gaps[0].Writes > 0 && r.Gaps[0].Wrong == 0
		}
		if !strings.HasPrefix(r.System, systems[i]) || r.Overlaps != 0 || r.Heap == 0 || !measured {
			t.Errorf("%+v\n%s", r, out)
		}
	}
}
