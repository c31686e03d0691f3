package knownids

import (
	"io"
	"slices"
	"testing"
)

func TestAFailedReadShowsNoAbsence(t *testing.T) {
	replies, failures := map[string][]byte{"stored": {1}}, map[string]error{"unread": io.EOF}
	wait := FindAbsent([]string{"stored", "new", "unread"}, func(id string) ([]byte, error) { return replies[id], failures[id] })
	if absent := wait(); !slices.Equal(absent, []string{"new"}) {
		t.Errorf("absent: %q", absent)
	}
}
