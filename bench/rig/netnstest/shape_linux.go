package netnstest

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"golang.org/x/sys/unix"
)

const (
	delayDevice  = "delay"
	delayTable   = "100"
	delayPackets = 10_000 // that can be under way
)

// Shape gives the network a round-trip time between members, and limits each member's link in both directions, with a FIFO queue of
// 100 ms. Zero leaves either as it is. Call it once, before any cut or Replace.
func (n *Network) Shape(rtt time.Duration, bitsPerSecond int64) error {
	if bitsPerSecond > 0 {
		limit := func(place, device string) error {
			return ip("netns", "exec", n.prefix+place, "tc", "qdisc", "add", "dev", device, "root", "tbf",
				"rate", fmt.Sprint(bitsPerSecond, "bit"), "burst", fmt.Sprint(max(16<<10, bitsPerSecond/8/100)), "latency", "100ms")
		}
		for _, member := range n.members {
			if err := errors.Join(limit(member, "to-router"), limit("router", "to-"+member)); err != nil {
				return err
			}
		}
	}
	if rtt <= 0 {
		return nil
	}
	// Not every kernel has netem. So the router sends each packet through a TUN device, and this process returns it later.
	if err := n.within("router", n.openDelay); err != nil {
		return fmt.Errorf("netnstest: TUN device: %w", err)
	}
	go delay(n.delay, rtt/2)
	router := n.prefix + "router"
	err := errors.Join(
		ip("-n", router, "link", "set", delayDevice, "txqueuelen", fmt.Sprint(delayPackets), "up"),
		ip("-n", router, "route", "add", "default", "dev", delayDevice, "table", delayTable),
		ip("netns", "exec", router, "sh", "-c", "for f in /proc/sys/net/ipv4/conf/*/rp_filter; do echo 0 > $f; done"),
	)
	for _, member := range n.members {
		err = errors.Join(err, ip("-n", router, "rule", "add", "iif", "to-"+member, "table", delayTable))
	}
	return err
}

func (n *Network) openDelay() error {
	request, err := unix.NewIfreq(delayDevice)
	if err != nil {
		return err
	}
	request.SetUint16(unix.IFF_TUN | unix.IFF_NO_PI)
	fd, err := unix.Open("/dev/net/tun", unix.O_RDWR|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	if err != nil {
		return err
	}
	if err := unix.IoctlIfreq(fd, unix.TUNSETIFF, request); err != nil {
		return errors.Join(err, unix.Close(fd))
	}
	n.delay = os.NewFile(uintptr(fd), delayDevice)
	return nil
}

// delay writes each packet back after a time, until the device is closed.
func delay(device *os.File, by time.Duration) {
	type packet struct {
		data []byte
		due  time.Time
	}
	line := make(chan packet, delayPackets)
	defer close(line)
	go func() {
		for p := range line {
			time.Sleep(time.Until(p.due))
			_, _ = device.Write(p.data) // a network may lose packets
		}
	}()
	for buffer := make([]byte, 1<<16); ; {
		size, err := device.Read(buffer)
		if err != nil {
			return
		}
		line <- packet{slices.Clone(buffer[:size]), time.Now().Add(by)}
	}
}
