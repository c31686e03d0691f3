package remoting

import (
	"net"
	"os"
	"sync/atomic"
	"syscall"
	"unsafe"
)

// A quietSocket reads and writes without telling Go's scheduler, which need not know: the socket does not block. If an idle process makes an
// ordinary system call, the runtime's monitor thread wakes, and polls each 20 µs. That was a fifth of an idle member's processor time.
//
// The end of the stream and a full buffer are left to the ordinary methods. Only one goroutine may write at a time.
type quietSocket struct {
	net.Conn
	raw syscall.RawConn
}

// quietBytes bounds a call, because the garbage collector has to wait for it.
const quietBytes = 64 << 10

func quiet(conn net.Conn) net.Conn {
	if tcp, is := conn.(*net.TCPConn); is {
		if raw, err := tcp.SyscallConn(); err == nil {
			return quietSocket{conn, raw}
		}
	}
	return conn
}

// writes shows the race detector that a write comes before its read, as package syscall does for the ordinary calls.
var writes atomic.Uint64

func (s quietSocket) Read(b []byte) (n int, err error) {
	var errno syscall.Errno
	_ = s.raw.Read(func(fd uintptr) (done bool) { // the ordinary Read repeats its error
		n, errno = transfer(syscall.SYS_READ, fd, b)
		return errno != syscall.EAGAIN
	})
	if n > 0 {
		writes.Load()
		return n, nil
	}
	if isFailure(errno) {
		return 0, os.NewSyscallError("read", errno)
	}
	return s.Conn.Read(b)
}

func (s quietSocket) Write(b []byte) (n int, err error) {
	writes.Add(1)
	var errno syscall.Errno
	_ = s.raw.Write(func(fd uintptr) (done bool) { // the ordinary Write repeats its error
		n, errno = transfer(syscall.SYS_WRITE, fd, b)
		return true
	})
	if n == len(b) {
		return n, nil
	}
	if isFailure(errno) {
		return 0, os.NewSyscallError("write", errno)
	}
	rest, err := s.Conn.Write(b[n:])
	return n + rest, err
}

// isFailure says whether the connection has failed. The kernel gives the reason only once.
func isFailure(errno syscall.Errno) bool {
	return errno != 0 && errno != syscall.EAGAIN && errno != syscall.EINTR
}

func transfer(call, fd uintptr, b []byte) (int, syscall.Errno) {
	n, _, errno := syscall.RawSyscall(call, fd, uintptr(unsafe.Pointer(unsafe.SliceData(b))), uintptr(min(len(b), quietBytes)))
	if errno != 0 {
		return 0, errno
	}
	return int(n), 0
}
