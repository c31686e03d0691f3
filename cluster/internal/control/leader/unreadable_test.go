package leader

import (
	"errors"
	"strings"
	"testing"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/control/store"
)

func TestAnUnreadableRecordIsNotReplaced(t *testing.T) {
	for key, version := range map[string]uint64{"gendac/order/one": 1, "gendac/specification": 0} {
		s := specified(t, parseSpec(t, "- {name: one, on: [a1], run: [switch]}"))
		s.Rev, s.Number = 0, version
		w := &world{now: scriptStart, core: newLeader(s), view: genleader.View{Phase: genleader.Leading, Term: 1}}
		w.member(t, []string{"a1/1", "up"})
		w.changes.Unreadable = store.Unreadable{key: errors.New("format 3")}
		if did := w.step(t, nil); strings.Contains(did, key) || version == 1 && !strings.Contains(did, "gendac/membership") {
			t.Errorf("with %s unreadable:\n%s", key, did)
		}
		var done any
		if w.pending != nil {
			done, w.pending = written{gen: w.pending.gen, outcomes: []store.Outcome{{Rev: 1}}}, nil
		}
		w.changes.Unreadable = store.Unreadable{}
		if did := w.step(t, done); !strings.Contains(did, key) {
			t.Errorf("after %s was erased:\n%s", key, did)
		}
	}
}
