package leader

import (
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/control/store"
)

func TestEpochsRiseToTheClockWhenEveryProcessIsNew(t *testing.T) {
	started := func(name string, ms int64) genleader.Member {
		return genleader.Member{Name: name, Incarnation: genleader.NewIncarnation(time.UnixMilli(ms))}
	}
	for _, c := range []struct {
		other genleader.MemberStatus
		want  uint64
	}{
		{genleader.MemberStatus{Member: started("b1", 900), State: genleader.Up}, 1000},
		{genleader.MemberStatus{Member: started("b1", 900), State: genleader.Suspect}, 9000},
		{genleader.MemberStatus{Member: started("b1", 8000), State: genleader.Up}, 8000},
	} {
		view := genleader.View{Bootstrapped: time.UnixMilli(1000), Leader: started("a1", 9000), Members: []genleader.MemberStatus{c.other}}
		if got := lookAt(time.Time{}, view, store.Changes{}).facts.EpochsAbove; got != c.want {
			t.Errorf("beside %+v: epochs above %d, want %d", c.other, got, c.want)
		}
	}
}
