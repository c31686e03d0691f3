package remoting

import (
	"testing"
	"time"
)

func TestOnlyARefusalThatLastsIsAWarning(t *testing.T) {
	var s strangers
	for _, c := range []struct {
		name   string
		second int64
		want   bool
	}{{"w1", 0, false}, {"w1", 2, false}, {"w2", 3, false}, {"w1", 4, true}, {"w1", 6, true}, {"w1", 60, false}} {
		if got := s.persists(c.name, time.Unix(c.second, 0)); got != c.want {
			t.Errorf("%s after %d s: %t", c.name, c.second, got)
		}
	}
}
