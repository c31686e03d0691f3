package procguard

import (
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// maxUnread is how much of each stream a guard keeps for the next member.
const maxUnread = 64 << 10

// streams are the guard's own ends of the pipes to which its command writes. Without a reader, a write would kill the command.
type streams struct {
	read     [2]*os.File // of stdout and stderr; nil: not open
	write    [2]*os.File // likewise; they never block
	kept     [2]*Last
	draining sync.WaitGroup
}

// open opens the pipes again. New descriptions have flags of their own, so the command's writes go on blocking.
func (o *streams) open() {
	for i := range o.read {
		if path := fmt.Sprint("/proc/self/fd/", i+1); o.read[i] == nil {
			o.read[i], _ = os.OpenFile(path, os.O_RDONLY|unix.O_NONBLOCK, 0)
			o.write[i], _ = os.OpenFile(path, os.O_WRONLY|unix.O_NONBLOCK, 0)
		}
	}
}

// drain reads in place of a member.
func (o *streams) drain() {
	for i, r := range o.read {
		kept := &Last{limit: maxUnread}
		if o.kept[i] = kept; r != nil {
			_ = r.SetReadDeadline(time.Time{})
			o.draining.Go(func() { _, _ = io.Copy(kept, r) })
		}
	}
}

// handOver ends drain, and returns the end of what it has read.
func (o *streams) handOver() [2][]byte {
	for _, r := range o.read {
		_ = r.SetReadDeadline(time.Now())
	}
	o.draining.Wait()
	return [2][]byte{o.kept[0].text, o.kept[1].text}
}

// writer passes the output of a hook on, as far as the pipe has room.
func (o *streams) writer(stream int) io.Writer { return lossy{o.write[stream]} }

type lossy struct{ to *os.File }

func (l lossy) Write(text []byte) (int, error) {
	if raw, err := l.to.SyscallConn(); err == nil {
		_ = raw.Control(func(fd uintptr) { _, _ = unix.Write(int(fd), text) })
	}
	return len(text), nil
}
