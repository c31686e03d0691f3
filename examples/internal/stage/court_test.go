package stage

import (
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/examples/internal/observer"
)

// TestTheCourtNoticesTwoThatActForOneUnit: in one epoch, or the former one after its successor; and each unit has its own judge.
func TestTheCourtNoticesTwoThatActForOneUnit(t *testing.T) {
	act := func(unit, member string, epoch uint64) observer.Act {
		return observer.Act{Unit: unit, Member: member, PID: 1, Epoch: epoch, Start: "normal"}
	}
	for name, c := range map[string]struct {
		acts []observer.Act
		want string
	}{
		"one after the other":    {[]observer.Act{act("a", "m1", 1), act("a", "m2", 2)}, ""},
		"two units":              {[]observer.Act{act("a", "m1", 2), act("b", "m2", 1), act("a", "m1", 2)}, ""},
		"two in one epoch":       {[]observer.Act{act("a", "m1", 1), act("a", "m2", 1)}, "1 acts in one epoch, 0 after"},
		"the former one goes on": {[]observer.Act{act("a", "m1", 1), act("a", "m2", 2), act("a", "m1", 1)}, "0 acts in one epoch, 1 after"},
	} {
		court := &Court{zero: time.Now(), judges: map[string]observer.Judge{}}
		for i, a := range c.acts {
			court.hear(court.zero.Add(time.Duration(i)*time.Millisecond), a)
		}
		if err := court.verdict(); (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", name, err, c.want)
		}
		if now := court.Acting()["a"]; name == "one after the other" && (now.Member != "m2" || now.Outage != time.Millisecond) {
			t.Errorf("acting is %+v", now)
		}
	}
}
