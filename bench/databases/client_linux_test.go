package main

import (
	"testing"
	"time"
)

func TestTheJudgeSeesASecondWriterAndTheLongestGap(t *testing.T) {
	write := func(server string, term uint64, sent, at int64) ack {
		return ack{server: server, term: term, sent: time.Unix(sent, 0), at: time.Unix(at, 0)}
	}
	history := []ack{write("a", 1, 0, 1), write("b", 2, 4, 5), write("a", 1, 2, 6), write("a", 3, 7, 8)}
	if n, gap := overlaps(history), outage(history); n != 0 || gap != 4*time.Second {
		t.Errorf("with a late answer: %d overlaps, an outage of %v", n, gap)
	}
	if n := overlaps(append(history, write("b", 2, 9, 10), write("b", 3, 11, 12))); n != 2 {
		t.Errorf("%d overlaps, want 2", n)
	}
}
