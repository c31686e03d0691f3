package crashloop

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// countsAfter plays memberships, separated by commas. "a2:dead" is the second process of a; "5m" lets time pass. "a2:stopped" and
// "a2:crashed" say how the predecessor has ended. The last member leads.
func countsAfter(t *testing.T, history string) (counts Counts) {
	t.Helper()
	change := Change{Now: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC), Leaving: map[model.Member]bool{}, Joined: map[model.Member]End{}}
	for membership := range strings.SplitSeq(history, ",") {
		change.Before, change.After = change.After, nil
		for word := range strings.FieldsSeq(membership) {
			if passes, err := time.ParseDuration(word); err == nil {
				change.Now = change.Now.Add(passes)
				continue
			}
			m := record.MemberStatus{Member: model.Member{Name: word[:1], Incarnation: uint64(word[1])}, State: model.Up}
			change.Leader, change.Joined[m.Member] = m.Member, Unknown
			switch _, state, _ := strings.Cut(word, ":"); state {
			case "":
			case "stopped", "crashed":
				change.Joined[m.Member] = End(state)
			case "starting":
				delete(change.Joined, m.Member)
			case "leaving":
				change.Leaving[m.Member] = true
			default:
				if err := m.State.UnmarshalText([]byte(state)); err != nil {
					t.Fatal(err)
				}
			}
			change.After = append(change.After, m)
		}
		counts = counts.With(change)
	}
	return counts
}

func TestWhatCountsAsACrash(t *testing.T) {
	for name, c := range map[string]struct {
		history string
		crashes int // of a
	}{
		"a first start":                       {"b1, a1 b1", 0},
		"silence":                             {"a1 b1, a1:suspect b1, a1 b1", 0},
		"a gap in the list":                   {"a1 b1, b1, a1 b1", 0},
		"a successor":                         {"a1 b1, a2 b1, a2 b1", 1},
		"a successor beside its predecessor":  {"a1 b1, a1:dead a2 b1, a2 b1", 1},
		"a successor after a gap":             {"a1 b1, b1, b1, a2 b1", 1},
		"a successor after a long time":       {"a1 b1, a1:dead b1, 1h a2 b1", 1},
		"a series":                            {"a1 b1, a2 b1, 4m a3 b1, 4m a4 b1", 3},
		"a new series":                        {"a1 b1, a2 b1, 5m a3 b1", 1},
		"a clock that is set back":            {"a1 b1, a2 b1, -1h a2 b1, 5m a2 b1", 0},
		"a goodbye":                           {"a1 b1, a2 b1, a2:left a3 b1", 0},
		"an announced stop":                   {"a1 b1, a2 b1, a2:leaving b1, a3 b1", 0},
		"another member's goodbye":            {"a1 b1 c1, a2 b1 c1:left, a3 b1 c1:left", 2},
		"a goodbye long before the successor": {"a1:left b1, b1, b1, a2 b1", 0},
		"a successor that has yet to join":    {"a1 b1, a2:starting b1", 0},
		"a successor that joins later":        {"a1 b1, a2:starting b1, a2 b1", 1},
		"a stop that the leader has missed":   {"a1 b1, a2 b1, a3:stopped b1", 0},
		"a goodbye after a failure":           {"a1:left b1, a2:crashed b1, a2:left b1, a3:crashed b1", 2},
		"a worker in a shutdown":              {"a1 b1, a2 b2:stopped", 0},
		"a worker after a shutdown":           {"a3 b2:stopped, a4 b2:stopped", 1},
		"a crash of all":                      {"c1:left a1 b1, c1:left a2 b2:crashed, c1:left a3 b3:crashed", 2},
	} {
		if got := countsAfter(t, c.history)["a"].Crashes; got != c.crashes {
			t.Errorf("%s: %d crashes, want %d", name, got, c.crashes)
		}
	}
}

func TestNothingIsStoredOfHealthyOrFormerMembers(t *testing.T) {
	if counts := countsAfter(t, "a1 b1 c1, a2 b1, 5m a2 b1"); len(counts) > 0 {
		t.Error(counts)
	}
}

func TestManyLoopsAreOneAlarm(t *testing.T) {
	counts := Counts{}
	for i := range 100 {
		counts[fmt.Sprintf("m%02d", i)] = Series{Crashes: i}
	}
	if alarms := counts.Alarms(); len(alarms) != 1 || !strings.HasSuffix(alarms[0].Why, "m12 (12 times), and 87 more") {
		t.Error(alarms)
	}
}
