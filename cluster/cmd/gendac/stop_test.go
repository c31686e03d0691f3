package main

import (
	"context"
	"errors"
	"net"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
)

func TestAStopWaitsUntilTheMembersPortIsClosed(t *testing.T) {
	port := rig.Must(net.Listen("tcp", "127.0.0.1:0"))
	closing := time.AfterFunc(300*time.Millisecond, func() { _ = port.Close() })
	awaitClosed(t.Context(), port.Addr().String())
	if closing.Stop() {
		t.Error("the wait has ended while the port was open")
	}
}

// A holder refuses each stop at once, and tells how long it could have waited.
type holder struct {
	window
	allowed chan time.Duration
}

func (*holder) Joined() error { return nil }

func (h *holder) Shutdown(ctx context.Context, _ bool) error {
	deadline, _ := ctx.Deadline()
	h.allowed <- time.Until(deadline)
	return admin.ErrHeld
}

func TestARepeatedStopLeavesTimeForItsAnswer(t *testing.T) {
	h := &holder{allowed: make(chan time.Duration, 100)}
	s, err := adminserver.NewServer("127.0.0.1:0", h)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = s.Close(t.Context()) }()
	if _, err := stopMember(t.Context(), order(s.Addr(), ""), 2*time.Second, false); !errors.Is(err, admin.ErrHeld) {
		t.Fatal(err)
	}
	for len(h.allowed) > 0 {
		if allowed := <-h.allowed; allowed < leastStop/4 {
			t.Errorf("a request had only %v", allowed)
		}
	}
}
