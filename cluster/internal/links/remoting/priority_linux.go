package remoting

import (
	"net"
	"syscall"
)

// interactive is TC_PRIO_INTERACTIVE, the highest priority that needs no capability.
const interactive = 6

// prioritize puts a connection's packets ahead of others in interface queues that have priorities, such as pfifo_fast. Fair queues
// separate connections anyway. The connection works without it, so errors are ignored.
func prioritize(conn net.Conn) {
	if tcp, is := conn.(*net.TCPConn); is {
		if raw, err := tcp.SyscallConn(); err == nil {
			_ = raw.Control(func(fd uintptr) {
				_ = syscall.SetsockoptInt(int(fd), syscall.SOL_SOCKET, syscall.SO_PRIORITY, interactive)
			})
		}
	}
}
