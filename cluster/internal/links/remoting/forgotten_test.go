package remoting

import (
	"strings"
	"sync/atomic"
	"testing"
)

func TestAForgottenMemberLinksAgain(t *testing.T) {
	var knowsA, knowsB atomic.Bool
	knowsA.Store(true)
	knowsB.Store(true)
	a := startNode(t, Config{Name: "a", Known: func(string) bool { return knowsB.Load() }})
	b := startNode(t, Config{Name: "b", Known: func(string) bool { return knowsA.Load() }})
	// First b ends the link, so that it comes to remember a later session of a than the first. Then a drops all that it knows of b.
	for round, forgets := range []struct {
		*node
		knows *atomic.Bool
	}{{b, &knowsA}, {a, &knowsB}} {
		acquaint(a, b)
		a.awaitCount(t, "up b", round+1)
		b.awaitCount(t, "up a", round+1)
		forgets.knows.Store(false)
		forgets.Review()
		for _, n := range []*node{a, b} {
			eventually(t, "the link is down", func() bool { notes := n.notes(); return strings.HasPrefix(notes[len(notes)-1], "down") })
		}
		forgets.knows.Store(true)
	}
	acquaint(a, b)
	a.awaitCount(t, "up b", 3)
	b.awaitCount(t, "up a", 3)
}
