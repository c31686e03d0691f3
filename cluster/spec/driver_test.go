package spec_test

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/gendac/gendac/cluster/spec"
)

func driven(application, group string) (*spec.Spec, error) {
	return spec.Parse(fmt.Appendf(nil, "cluster: c\nmembers: {a: {}}\napplications: {x: {%s}}\ngroups: [{name: g, run: [x], %s}]", application, group))
}

func TestADriverIsStoredAsWrittenAndExpandsIntoCommands(t *testing.T) {
	for written, roles := range map[string]bool{
		"ocf: heartbeat:Dummy, env: {A: b}":         false,
		"ocf: heartbeat:Stateful, promotable: true": true,
		"systemd: getty@tty1.service":               false,
		"systemd: db, promote: [p], demote: [d]":    true,
	} {
		s, err := driven(written, "")
		if err != nil {
			t.Fatal(err)
		}
		stored, a := s.JSON(), s.Applications["x"]
		e := a.Expanded()
		if len(e.Command) == 0 || len(e.OnStop) == 0 || e.OCF+e.Systemd != "" || !a.Guarded() || !a.HoldsFailedStop() || a.HasRoles() != roles {
			t.Errorf("%s expands into %+v", written, e)
		}
		if a.StopWithin() != e.StopWithin() {
			t.Errorf("%s: the leader allows %v for a stop, the member %v", written, a.StopWithin(), e.StopWithin())
		}
		again, err := spec.ParseJSON(stored)
		if err != nil || !bytes.Equal(again.JSON(), stored) || !bytes.Equal(s.JSON(), stored) || bytes.Contains(stored, []byte(e.Command[0])) {
			t.Errorf("%s is stored as %s, and later as %s: %v", written, stored, s.JSON(), err)
		}
	}
}

func TestADriverRefusesWhatItWouldIgnore(t *testing.T) {
	for _, c := range [][3]string{
		{"ocf: a:b, command: [x]", "", "x.command: does not go with ocf"},
		{"ocf: a:b, systemd: u", "", "x.systemd: does not go with ocf"},
		{"ocf: a:b, user: nobody", "", "x.user: does not go with ocf"},
		{"ocf: a:b, failover: fast", "", `x.failover: "fast": does not go with ocf`},
		{"ocf: a:b, check: {connect: 'h:1'}", "", "x.check.connect: does not go with ocf"},
		{"ocf: a:b, probe: {command: [p]}", "", "x.probe.command: does not go with ocf"},
		{"ocf: a:b, env: {GENDAC_DRIVER: x}", "", "given by the member"},
		{"ocf: a:../b", "", "not provider:agent"},
		{"ocf: a:b, config: {p: [1]}", "", "x.config.p: an agent's parameter is one"},
		{"ocf: a:b", "config: {x: {a-b: 1}}", "groups[0].config.x.a-b: not the name"},
		{"systemd: u, on_stop: [x]", "", "x.on_stop: does not go with systemd"},
		{"systemd: u, promotable: true", "", "x.promotable: belongs to ocf"},
		{"systemd: --all", "", "not the name of a unit"},
		{"systemd: 'web*'", "", "not the name of a unit"},
		{"systemd: getty@.service", "", "not the name of a unit"},
		{"systemd: multi-user.target", "", "name a service"},
	} {
		if _, err := driven(c[0], c[1]); err == nil || !strings.Contains(err.Error(), c[2]) {
			t.Errorf("%s %s: got %v, want %s", c[0], c[1], err, c[2])
		}
	}
}
