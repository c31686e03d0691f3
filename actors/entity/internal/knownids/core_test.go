package knownids

import (
	"strconv"
	"testing"
)

func TestASetNeverLacksAStoredIDAndStaysSmall(t *testing.T) {
	const calls = 20_000
	for _, c := range []struct{ atStart, kept, mostReads int }{{0, 10, 0}, {0, 5000, 0}, {5000, 5000, 1500}, {0, calls, calls - MaxIDs}, {calls, calls, calls}} {
		var (
			s             Set
			ids           []string
			reads, listed int
		)
		for i := range c.atStart + calls {
			stored, id := ids[max(0, i-c.kept):], strconv.Itoa(i)
			ids = append(ids, id)
			if i < c.atStart {
				continue
			}
			if limit := s.Wants(); limit > 0 {
				s.Listed(stored[:min(limit, len(stored))], len(stored) <= limit)
				listed += min(limit, len(stored))
			}
			if !s.Lacks(id) {
				reads++
			}
			s.Add(id)
			if probe := s; probe.Lacks(id) || probe.Lacks(ids[i-len(stored)]) {
				t.Fatalf("%+v: a stored id is lacking at call %d", c, i)
			}
			if len(s.hashes) > min(MaxIDs, 2*c.kept+firstLimit) || listed > firstLimit+idsPerRead*(i-c.atStart) {
				t.Fatalf("%+v: %d hashes and %d listed ids at call %d", c, len(s.hashes), listed, i)
			}
		}
		if reads > c.mostReads {
			t.Errorf("%+v: %d reads", c, reads)
		}
	}
}
