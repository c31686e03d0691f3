// Package porttest finds ports of loopback for tests: for members that begin there, die, and have to find the same port
// free when they come back.
package porttest

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"sync"
)

// Outgoing connections have ports from 32768 on. Whoever dials a member that is not there could otherwise be given that
// member's own port, and so could a server of another test that asks for any port. The examples pick theirs from 20000 on.
const lowest, highest = 10000, 20000

// A process gives out the ports of a block while it listens on the first one. So tests of two packages never get the same port.
const blockSize = 50

var (
	mu     sync.Mutex
	blocks []net.Listener // held until the process ends
	next   int            // in the latest block; a multiple of blockSize: it is used up
)

// Free returns n ports that nobody uses now on 127.0.0.1, neither for TCP nor for UDP. No port is given twice by one process, or by two
// that live at the same time.
func Free(n int) ([]int, error) {
	mu.Lock()
	defer mu.Unlock()
	var ports []int
	for ; len(ports) < n; next++ {
		if next%blockSize == 0 && !takeBlock() {
			return nil, fmt.Errorf("porttest: no %d free ports between %d and %d on 127.0.0.1", n, lowest, highest)
		}
		if used(next) == nil {
			ports = append(ports, next)
		}
	}
	return ports, nil
}

func takeBlock() bool {
	for _, block := range rand.Perm((highest - lowest) / blockSize) {
		first := lowest + block*blockSize
		if l, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", first)); err == nil {
			blocks, next = append(blocks, l), first+1
			return true
		}
	}
	return false
}

// Addr is one of Free, with its host.
func Addr() (string, error) {
	ports, err := Free(1)
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("127.0.0.1:%d", ports[0]), nil
}

func used(port int) error {
	ip := net.IPv4(127, 0, 0, 1)
	tcp, err := net.ListenTCP("tcp", &net.TCPAddr{IP: ip, Port: port})
	if err != nil {
		return err
	}
	udp, err := net.ListenUDP("udp", &net.UDPAddr{IP: ip, Port: port})
	if err != nil {
		return errors.Join(err, tcp.Close())
	}
	return errors.Join(udp.Close(), tcp.Close())
}
