package gendactest

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"
)

// isParkedWithCause reports whether the note of a message counts three deaths, and three faults have struck members while it was tried.
func isParkedWithCause(note []byte, began time.Time, like func(cause) []cause) bool {
	var told struct {
		Deaths int       `json:"deaths"`
		Since  time.Time `json:"since"`
		DiedAt time.Time `json:"died_at"`
		LostAt time.Time `json:"lost_at"`
	}
	if json.Unmarshal(note, &told) != nil || told.Deaths != 3 {
		return false
	}
	faults := map[cause]bool{} // one fault may be recorded several times
	for _, c := range like(cause{kind: impaired | down, from: told.Since.Sub(began), to: max(told.DiedAt.Sub(began), told.LostAt.Sub(began))}) {
		faults[cause{member: c.member, from: c.from}] = true
	}
	return len(faults) >= told.Deaths
}

func TestAMessageThatIsParkedWithoutThreeDeathsIsFound(t *testing.T) {
	began := time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)
	at := func(second time.Duration, kind causeKind, member string) *cause {
		return &cause{kind: kind, member: member, from: second * time.Second, to: (second + 1) * time.Second}
	}
	for name, c := range map[string]struct {
		third     *cause
		deaths    int
		isExcused bool
	}{
		"three deaths":              {at(18, down, "a1"), 3, true},
		"one is recorded twice":     {at(15, down|sentAway, "b1"), 3, false},
		"one is before the message": {at(8, down, "c1"), 3, false},
		"one is after the parking":  {at(21, down, "c1"), 3, false},
		"one is only a move":        {at(18, moved, "c1"), 3, false},
		"the note counts two":       {at(18, down, "a1"), 2, false},
	} {
		record := &causes{all: []*cause{at(12, down, "a1"), at(15, down, "b1"), c.third}}
		note := fmt.Appendf(nil, `{"deaths":%d,"since":"2000-01-01T00:00:10Z","died_at":"2000-01-01T00:00:20Z"}`, c.deaths)
		if got := isParkedWithCause(note, began, record.like); got != c.isExcused {
			t.Errorf("%s: excused is %v", name, got)
		}
	}
}
