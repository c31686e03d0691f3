package rollout

import (
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

func TestWhenASuspectMemberNoLongerHoldsUpAFile(t *testing.T) {
	for looks, counts := range map[string]bool{ // a letter every 2 s: up, suspect, a suspect new process, or no look
		"sssss":       true,
		"ssssss":      false,
		"uuuuuuu":     true,
		"ssssssu":     true,
		"sssusss":     true,
		"ssssssn":     true,
		"s.....s":     true,
		"s.s.s.s":     false,
		"ssssss....s": true,
	} {
		var s Silences
		var running []record.MemberStatus
		for i, letter := range looks {
			m := record.MemberStatus{Member: model.Member{Name: "w1", Incarnation: 1}, State: model.Suspect}
			switch letter {
			case '.':
				continue
			case 'u':
				m.State = model.Up
			case 'n':
				m.Member.Incarnation++
			}
			s, running = s.Look([]record.MemberStatus{m}, time.Unix(int64(2*i), 0))
		}
		if (len(running) == 1) != counts {
			t.Errorf("%s: %v count as running", looks, running)
		}
	}
}
