package spec_test

import (
	"strings"
	"testing"

	"github.com/gendac/gendac/cluster/spec"
)

func TestRolesAndProbesAreChecked(t *testing.T) {
	for fields, want := range map[string]string{
		`command: [d], promote: [p], demote: [d], follow: [f], probe: {command: [q]}`: "",
		`probe: {interval: 100ms}`:                                "",
		`promote: [p], demote: [d]`:                               "db.promote: belongs to an OS process",
		`probe: {command: [q]}`:                                   "db.probe.command: belongs to an OS process",
		`vip: {address: 10.0.0.7}, probe: {interval: 1s}`:         "db.probe: a vip alone",
		`command: [d], promote: [p], demote: [""]`:                "db.demote[0]: the path",
		`command: [d], promote: [p], demote: [d], failover: fast`: "does not go with promote",
	} {
		_, err := spec.Parse([]byte("cluster: c\nmembers: {a: {}}\napplications: {db: {" + fields + "}}"))
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", fields, err, want)
		}
	}
}
