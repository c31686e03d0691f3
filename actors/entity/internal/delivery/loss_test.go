package delivery

import (
	"testing"
	"time"
)

func TestWhichLossesParkAMessage(t *testing.T) {
	a, b, c, two := Loss{1, "a"}, Loss{1, "b"}, Loss{1, "c"}, Loss{Members: 2}
	for name, scene := range map[string]struct {
		losses           []Loss
		apart            time.Duration
		pauses, isParked bool
	}{
		"one member, seen thrice": {losses: []Loss{a, a, a}},
		"two members":             {losses: []Loss{a, b}, pauses: true},
		"three members":           {losses: []Loss{a, b, {}, c}, pauses: true, isParked: true},
		"outlived twice":          {losses: []Loss{two, two}, pauses: true, isParked: true},
		"one member an hour":      {losses: []Loss{a, b, c}, apart: time.Hour},
	} {
		var h History
		var pause time.Duration
		now := time.Unix(0, 0)
		for _, loss := range scene.losses {
			now = now.Add(scene.apart)
			h, _ = h.Failed(Provider, "no answer")
			h, pause = h.Lost("id", loss, now)
		}
		if h.IsExhausted(25) != scene.isParked || (pause > 0) != scene.pauses {
			t.Errorf("%s: %+v, and a pause of %v", name, h, pause)
		}
	}
}
