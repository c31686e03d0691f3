package procguard

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// TestTheGuardsTimerCountsSuspends: no test can suspend a machine, so it asks the kernel which clock the timer has.
func TestTheGuardsTimerCountsSuspends(t *testing.T) {
	timer, err := newBootTimer()
	if err != nil {
		t.Fatal(err)
	}
	defer timer.close()
	info, err := os.ReadFile(fmt.Sprint("/proc/self/fdinfo/", timer.fd))
	if !strings.Contains(string(info), fmt.Sprintf("clockid: %d\n", unix.CLOCK_BOOTTIME)) {
		t.Errorf("the timer is %s, %v", info, err)
	}
	timer.fired <- struct{}{} // for a deadline that has moved since
	g := &guard{timer: timer, until: SinceBoot() + int64(20*time.Millisecond)}
	if code := g.watch(); code != killed || !g.late() {
		t.Errorf("it ended with %d, %v before the deadline", code, time.Duration(g.until-SinceBoot()))
	}
}
