package rollout

import (
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/plumbing/outcome"
	"github.com/gendac/gendac/cluster/spec"
)

func TestRepliesAreDueOnlyIfTheFormerReleaseGaveThem(t *testing.T) {
	calls := map[byte]outcome.Counts{'+': {outcome.Answered: 1}, '?': {outcome.Answered: 1, outcome.Deferred: 1}, '.': {}}
	// Each word is a look, 40 s after the last: the revisions of two servers and a worker, and the calls.
	for looks, want := range map[string]bool{
		"111+ 211.":           true,
		"111+ 221. 221. 221.": true,
		"111+ 211. 111.":      true,
		"111+ 222+ 222+ 322.": true,
		"111+ 111.":           false,
		"111. 211.":           false,
		"111+ 112.":           false,
		"111+ 111? 111+ 211.": false,
		"211+ 221.":           false,
		"111+ 211. 222.":      false,
		"111+ 211. 111. 111.": false,
	} {
		r, now := Replies{}, time.Now()
		for look := range strings.FieldsSeq(looks) {
			s := &spec.Spec{Members: map[string]spec.Member{}, MemberTypes: map[string]spec.MemberType{"w": {Thin: true}}}
			for i, name := range []string{"a", "b", "w"} {
				s.Members[name] = spec.Member{Type: name, Labels: map[string]string{RevisionLabel: look[i : i+1]}}
			}
			now = now.Add(40 * time.Second)
			r = r.After(now, calls[look[3]], s)
		}
		if r.AreDue(now) != want {
			t.Errorf("%s: want %v", looks, want)
		}
	}
}
