package main

import (
	"bytes"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/cluster/admin"
)

// large is a member of a cluster with 10,000 units on four members, of which one is lost.
func large() *window {
	w := &window{status: admin.Status{
		Cluster: "large", Member: "m1", Leader: "m2", Term: 7, Role: "follower", Lease: 900, Commit: 90, Applied: 90,
		Discovery: admin.Discovery{Kind: "static", Source: "connected"},
	}}
	for i := range 4 {
		w.status.Members = append(w.status.Members, admin.Member{Name: fmt.Sprint("m", i+1), State: "up", Voter: i < 3})
	}
	w.status.Members[3].State = "dead"
	for i := range 10_000 {
		g := admin.Group{
			Name: fmt.Sprint("billing/", i+1), Active: fmt.Sprint("m", i%3+1), Epoch: 3, Start: "normal", Standby: []string{fmt.Sprint("m", (i+1)%3+1)}, Phase: "running",
		}
		if i%1000 == 0 {
			g.Phase, g.Standby = "starting", nil
			w.alarms = append(w.alarms, admin.Alarm{
				Severity: admin.Warning, Unit: g.Name, Text: g.Name + ": redundancy-lost: no standby for " + g.Active, Remedy: "start a member that may stand by",
			})
		}
		w.status.Groups = append(w.status.Groups, g)
		w.status.Instances = append(w.status.Instances, admin.Instance{Name: g.Name + "/bill", Member: g.Active, Role: "active", Phase: g.Phase, Epoch: 3, Start: "normal"})
	}
	w.status.Groups = append(w.status.Groups, admin.Group{Name: "till", Epoch: 1, Phase: "idle"})
	w.alarms = append(w.alarms,
		admin.Alarm{Severity: admin.Notice, Text: "bootstrap: the cluster is new"},
		admin.Alarm{Severity: admin.Critical, Unit: "till", Text: "till: no-candidate: m4 is dead", Remedy: "start a candidate"})
	return w
}

// TestStatusOfALargeCluster are transcripts. A line "lines" counts what the command prints instead of showing it.
func TestStatusOfALargeCluster(t *testing.T) {
	long.Test(t)
	t.Setenv("GENDAC_ADMIN", serve(t, large()))
	const dir = "testdata/status"
	if _, err := os.Stat(dir); err != nil {
		t.Fatal(err)
	}
	datadriven.Walk(t, dir, func(t *testing.T, path string) {
		datadriven.RunTest(t, path, func(_ *testing.T, td *datadriven.TestData) string {
			var out bytes.Buffer
			status := run(t.Context(), strings.Fields(td.Input), strings.NewReader(""), &out, &out)
			text := out.String()
			if td.Cmd == "lines" {
				text = fmt.Sprintln(strings.Count(text, "\n"))
			}
			if status != exitOK {
				text += fmt.Sprintf("exit status %d\n", status)
			}
			return text
		})
	})
}
