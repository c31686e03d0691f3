package assembly

import (
	"strconv"
	"testing"
	"time"
)

func TestRivalsAreBoundedAndExpire(t *testing.T) {
	var s survey
	began := time.Unix(1000, 0)
	for i := range 3 * maxRivals {
		s.noteRival(strconv.Itoa(i), began, began)
	}
	if n := len(s.alarms(began, began)); n != maxRivals {
		t.Errorf("%d alarms, want %d", n, maxRivals)
	}
	if s.noteRival("0", began, began.Add(rivalFor)) {
		t.Error("a known rival is reported as new")
	}
	if left := s.alarms(began, began.Add(rivalFor+time.Second)); len(left) != 1 || !left[0].Since.Equal(began) {
		t.Errorf("left are %v, want the one that was seen again", left)
	}
}
