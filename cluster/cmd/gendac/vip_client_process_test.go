//go:build process && linux

package main

import (
	"context"
	bits "encoding/binary"
	"fmt"
	"io"
	"net"
	"net/netip"
	"slices"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/bench/rig/netnstest"
)

// A client is another machine at the same switch. It connects to the addresses again and again, and asks who has the first one.
type client struct {
	at []string // host:port

	mu      sync.Mutex
	reached map[string][]string // members that answered at an address, without repetitions
	last    time.Time           // of the latest answer at the first address
	outage  time.Duration       // the longest time without one
	both    [][]string          // those that said at once that they have the first address
}

func newClient(t *testing.T, n *netnstest.Network, at ...string) *client {
	t.Helper()
	c := &client{at: at, reached: map[string][]string{}}
	var running sync.WaitGroup
	for _, f := range []func(context.Context) error{c.connect, c.ask} {
		running.Go(func() {
			if err := n.AtJudge(func() error { return f(t.Context()) }); err != nil {
				t.Error(err)
			}
		})
	}
	t.Cleanup(running.Wait)
	return c
}

func (c *client) connect(ctx context.Context) error {
	for ; ctx.Err() == nil; time.Sleep(2 * time.Millisecond) {
		for i, at := range c.at {
			conn, err := net.DialTimeout("tcp", at, 50*time.Millisecond)
			if err != nil {
				continue
			}
			_ = conn.SetDeadline(time.Now().Add(50 * time.Millisecond))
			name, err := io.ReadAll(conn)
			conn.Close()
			if err != nil || len(name) == 0 {
				continue
			}
			c.mu.Lock()
			if so := c.reached[at]; len(so) == 0 || so[len(so)-1] != string(name) {
				c.reached[at] = append(so, string(name))
			}
			if now := time.Now(); i == 0 {
				if !c.last.IsZero() {
					c.outage = max(c.outage, now.Sub(c.last))
				}
				c.last = now
			}
			c.mu.Unlock()
		}
	}
	return nil
}

// ask sends an ARP request every few milliseconds, and notes when two machines answer one.
func (c *client) ask(ctx context.Context) error {
	device, err := net.InterfaceByName(netnstest.SegmentDevice)
	if err != nil {
		return err
	}
	arp := bits.NativeEndian.Uint16(bits.BigEndian.AppendUint16(nil, unix.ETH_P_ARP))
	socket, err := unix.Socket(unix.AF_PACKET, unix.SOCK_DGRAM|unix.SOCK_NONBLOCK, int(arp))
	if err != nil {
		return err
	}
	defer func() { _ = unix.Close(socket) }()
	wanted := netip.MustParseAddrPort(c.at[0]).Addr().As4()
	request := slices.Concat([]byte{0, 1, 8, 0, 6, 4, 0, 1}, device.HardwareAddr, []byte{10, 77, 0, 254}, make([]byte, 6), wanted[:])
	all := &unix.SockaddrLinklayer{Protocol: arp, Ifindex: device.Index, Halen: 6, Addr: [8]byte{0xff, 0xff, 0xff, 0xff, 0xff, 0xff}}
	for ctx.Err() == nil {
		claimed(socket, wanted) // what came too late for the last question
		if err := unix.Sendto(socket, request, 0, all); err != nil {
			return err
		}
		time.Sleep(4 * time.Millisecond)
		if owners := claimed(socket, wanted); len(owners) > 1 {
			c.mu.Lock()
			c.both = append(c.both, owners)
			c.mu.Unlock()
		}
	}
	return nil
}

// claimed reads what has arrived, and returns the machines that answer that they have an address.
func claimed(socket int, wanted [4]byte) (owners []string) {
	for packet := make([]byte, 64); ; {
		n, _, err := unix.Recvfrom(socket, packet, 0)
		if err != nil {
			return owners // there is no more
		}
		// Only what is sent to us is an answer: an announcement goes to all.
		if n >= 28 && packet[7] == 2 && [4]byte(packet[14:18]) == wanted && [4]byte(packet[24:28]) == [4]byte{10, 77, 0, 254} {
			if owner := net.HardwareAddr(packet[8:14]).String(); !slices.Contains(owners, owner) {
				owners = append(owners, owner)
			}
		}
	}
}

// await waits until a member answers at all addresses, and returns the longest outage since the last time.
func (c *client) await(t *testing.T, member string) (outage time.Duration) {
	t.Helper()
	rig.Patience{Within: 30 * time.Second, Every: 5 * time.Millisecond}.Await(t, member+" is reached", func() (any, bool) {
		c.mu.Lock()
		defer c.mu.Unlock()
		for _, at := range c.at {
			if so := c.reached[at]; len(so) == 0 || so[len(so)-1] != member {
				return fmt.Sprint(c.reached), false
			}
		}
		outage, c.outage = c.outage, 0
		return nil, true
	})
	return outage
}
