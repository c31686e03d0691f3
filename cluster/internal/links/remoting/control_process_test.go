//go:build process

package remoting

import (
	"testing"
	"time"
)

func TestKeepaliveDoesNotEndAConnectionThatIsSlowWithBulkData(t *testing.T) {
	t.Parallel()
	a, b := startNode(t, Config{Name: "a"}), congested(t, Config{Name: "b"})
	acquaint(a, b)
	w := awaitControl(t, a, b) // it would end with the main connection
	say(t, a, "b", string(make([]byte, 128<<10)))
	// More than the proxy forwards, and little enough for its socket's buffer.
	for end := time.Now().Add(keepaliveTime + keepaliveReply + time.Second); time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
		say(t, a, "b", string(make([]byte, 1500)))
	}
	if w.ctx.Err() != nil {
		t.Error("the connections were closed")
	}
}
