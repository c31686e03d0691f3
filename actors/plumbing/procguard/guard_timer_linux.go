package procguard

import (
	"fmt"
	"os"

	"golang.org/x/sys/unix"
)

// A bootTimer fires at an instant of SinceBoot. Go's own timers stand still while the machine is suspended, and would fire too late by that much.
type bootTimer struct {
	fd    int
	file  *os.File      // of fd
	fired chan struct{} // closed if the timer fails
}

func newBootTimer() (*bootTimer, error) {
	fd, err := unix.TimerfdCreate(unix.CLOCK_BOOTTIME, unix.TFD_NONBLOCK|unix.TFD_CLOEXEC)
	if err != nil {
		return nil, fmt.Errorf("no timer that counts suspends: %w", err)
	}
	t := &bootTimer{fd: fd, file: os.NewFile(uintptr(fd), "timer"), fired: make(chan struct{}, 1)}
	go t.wait()
	return t, nil
}

func (t *bootTimer) wait() {
	defer close(t.fired)
	for count := make([]byte, 8); ; {
		if _, err := t.file.Read(count); err != nil {
			return
		}
		select {
		case t.fired <- struct{}{}:
		default:
		}
	}
}

// set replaces the instant; zero means never. The timer may have fired for the former one already.
func (t *bootTimer) set(at int64) error {
	return unix.TimerfdSettime(t.fd, unix.TFD_TIMER_ABSTIME, &unix.ItimerSpec{Value: unix.NsecToTimespec(at)}, nil)
}

func (t *bootTimer) close() { t.file.Close() }
