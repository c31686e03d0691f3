package main

import (
	"net"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
)

func TestAStopWaitsUntilTheMembersPortIsClosed(t *testing.T) {
	port := rig.Must(net.Listen("tcp", "127.0.0.1:0"))
	closing := time.AfterFunc(300*time.Millisecond, func() { _ = port.Close() })
	awaitClosed(t.Context(), port.Addr().String())
	if closing.Stop() {
		t.Error("the wait has ended while the port was open")
	}
}
