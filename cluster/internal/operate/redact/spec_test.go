package redact

import (
	"strings"
	"testing"

	"github.com/gendac/gendac/cluster/spec"
)

func TestAMaskWithoutOneValueIsRefused(t *testing.T) {
	current, err := spec.Parse([]byte(`
cluster: c
members: {a: {addr: "127.0.0.1:1"}}
applications: {db: {command: [serve], env: {PW: secret}}}
groups: [{name: g, run: [db], fence: [off, host, user, secret]}]
`))
	if err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct{ from, to, refused string }{
		{`"db"`, `"db2"`, "PW"},
		{`"g"`, `"g2"`, "fence"},
		{`"off","***"`, `"off","other-host"`, "fence"},
		{`"off"`, `"off","-v"`, ""},
		{`"serve"`, `"serve","***"`, ""},
	} {
		edited, err := spec.ParseJSON([]byte(strings.ReplaceAll(string(Spec(current)), test.from, test.to)))
		if err != nil {
			t.Fatal(err)
		}
		switch got, err := Restore(edited, current); {
		case err != nil:
			if test.refused == "" || !strings.Contains(err.Error(), test.refused) {
				t.Errorf("%s: %v", test.to, err)
			}
		case test.refused != "" || string(got.JSON()) != strings.ReplaceAll(string(current.JSON()), test.from, test.to):
			t.Errorf("%s: becomes %v and %v", test.to, got.Applications, got.Groups[0].Fence)
		}
	}
}
