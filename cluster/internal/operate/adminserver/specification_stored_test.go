package adminserver

import (
	"testing"

	"github.com/gendac/gendac/cluster/spec"
)

func TestAStoredVersionThatIsAppliedAgainKeepsItsMeaning(t *testing.T) {
	const written = `{"cluster": "c", "members": {"a": {}}, "applications": {"db": {"postgres": {"directory": "/db", "password_file": "/pw"}}}}`
	stored, err := spec.ParseJSON([]byte(written))
	if err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]bool{written: true, string(stored.JSON()): false} {
		if s, err := specIn(text); err != nil || s.Applications["db"].Postgres.IsSynchronous() != want {
			t.Errorf("%s: %v, want synchronous to be %v", text, err, want)
		}
	}
}
