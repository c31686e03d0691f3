package adminserver

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/plumbing/tail"
	"github.com/gendac/gendac/cluster/admin"
)

// A scribe is a member with a log, which may be started again.
type scribe struct {
	fake
	mu    sync.Mutex
	lines *tail.Lines
	run   uint64
}

func (s *scribe) Log() (lines *tail.Lines, incarnation uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.lines, s.run
}

func (s *scribe) start(first string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.lines = tail.New(1000)
	s.lines.Add(time.Unix(1, 0), first)
	s.run++
}

// TestALogIsFollowed from its latest lines on, and through a new start of the member.
func TestALogIsFollowed(t *testing.T) {
	s := &scribe{}
	s.start("one\ntwo\nbad \xff\n")
	c := admin.Client{Addr: open(t, "127.0.0.1:0", s).Addr()}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	want := []tail.Line{{N: 2, Text: "two"}, {N: 3, Text: "bad ?"}, {N: 4, Text: "later"}, {N: 1, Text: "again"}, {N: 2, Text: "more"}}
	for line, err := range c.Log(ctx, 2, true) {
		if err != nil || len(want) == 0 || line.N != want[0].N || line.Text != want[0].Text {
			t.Fatalf("%+v, %v; want %+v", line, err, want)
		}
		switch want = want[1:]; line.Text {
		case "bad ?":
			s.lines.Add(time.Unix(2, 0), "later")
		case "later":
			s.start("again")
		case "again":
			s.lines.Add(time.Unix(3, 0), "more")
		case "more":
			cancel()
		}
	}
	if len(want) > 0 {
		t.Errorf("missing: %+v", want)
	}
}
