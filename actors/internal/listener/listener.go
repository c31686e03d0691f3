// Package listener finds the TCP sockets that listen on this machine. It reads /proc, so it finds none on other systems than Linux.
package listener

import (
	"bufio"
	"encoding/binary"
	"encoding/hex"
	"io"
	"net/netip"
	"os"
	"strconv"
	"strings"
)

// A Socket listens at an address. Another socket at the same address has another Inode.
type Socket struct {
	Addr  netip.AddrPort
	Inode string
}

// All returns the listening sockets of this process's network namespace.
func All() (sockets []Socket) {
	for _, name := range []string{"/proc/net/tcp", "/proc/net/tcp6"} {
		if table, err := os.Open(name); err == nil {
			sockets = append(sockets, read(table)...)
			table.Close()
		}
	}
	return sockets
}

// read stops at the first connection: the kernel lists listeners first, and there may be a million connections.
func read(table io.Reader) (sockets []Socket) {
	const local, state, inode, listening = 1, 3, 9, "0A"
	lines := bufio.NewScanner(table)
	lines.Scan() // the heading
	for lines.Scan() {
		fields := strings.Fields(lines.Text())
		if len(fields) <= inode || fields[state] != listening {
			break
		}
		sockets = append(sockets, Socket{Addr: parseAddr(fields[local]), Inode: fields[inode]})
	}
	return sockets
}

// parseAddr reads ADDRESS:PORT in hexadecimal. The address is made of 32-bit words in the machine's byte order.
func parseAddr(text string) netip.AddrPort {
	host, port, _ := strings.Cut(text, ":")
	raw, _ := hex.DecodeString(host)
	for word := raw; len(word) >= 4; word = word[4:] {
		binary.NativeEndian.PutUint32(word, binary.BigEndian.Uint32(word))
	}
	addr, _ := netip.AddrFromSlice(raw)
	number, _ := strconv.ParseUint(port, 16, 16)
	return netip.AddrPortFrom(addr.Unmap(), uint16(number))
}

// Serves reports whether a connection to an address of this machine can reach the socket.
func (s Socket) Serves(addr netip.AddrPort) bool {
	return s.Addr.Port() == addr.Port() && (s.Addr.Addr().IsUnspecified() || s.Addr.Addr() == addr.Addr().Unmap())
}
