package vip

import (
	"encoding/binary"
	"net/netip"

	"golang.org/x/sys/unix"
)

// Announce tells all neighbours once that this machine has the address now. It may be lost, so say it more than once.
func (a *Address) Announce() error {
	link := a.link.Attrs()
	if len(link.HardwareAddr) != 6 {
		return nil // such as loopback: there are no neighbours who could have remembered another machine
	}
	var err error
	if address := a.prefix.Addr(); address.Is4() {
		err = announceARP(link.Index, address.As4(), [6]byte(link.HardwareAddr))
	} else {
		err = announceND(link.Index, address, [6]byte(link.HardwareAddr))
	}
	return allowed(err, "CAP_NET_RAW")
}

// announceARP sends a gratuitous ARP request (RFC 5227) and a reply, because some neighbours learn only from one of them.
func announceARP(index int, address [4]byte, hardware [6]byte) error {
	const request, reply = 1, 2
	arp := binary.BigEndian.AppendUint16(nil, unix.ETH_P_ARP)
	socket, err := unix.Socket(unix.AF_PACKET, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return err
	}
	defer func() { _ = unix.Close(socket) }()
	everybody := &unix.SockaddrLinklayer{
		Protocol: binary.NativeEndian.Uint16(arp), Ifindex: index, Halen: 6, Addr: [8]byte{0xff, 0xff, 0xff, 0xff, 0xff, 0xff},
	}
	for _, operation := range []byte{request, reply} {
		packet := []byte{0, 1, 8, 0, 6, 4, 0, operation} // Ethernet, IPv4, and the lengths of their addresses
		packet = append(append(packet, hardware[:]...), address[:]...)
		packet = append(append(packet, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff), address[:]...)
		if err := unix.Sendto(socket, packet, 0, everybody); err != nil {
			return err
		}
	}
	return nil
}

// announceND sends an unsolicited neighbour advertisement (RFC 4861, 7.2.6) to all nodes.
func announceND(index int, address netip.Addr, hardware [6]byte) error {
	const advertisement, override, targetLinkLayer = 136, 0x20, 2
	socket, err := unix.Socket(unix.AF_INET6, unix.SOCK_RAW|unix.SOCK_CLOEXEC, unix.IPPROTO_ICMPV6)
	if err != nil {
		return err
	}
	defer func() { _ = unix.Close(socket) }()
	if err := unix.SetsockoptInt(socket, unix.IPPROTO_IPV6, unix.IPV6_MULTICAST_HOPS, 255); err != nil {
		return err
	}
	if err := unix.SetsockoptInt(socket, unix.IPPROTO_IPV6, unix.IPV6_MULTICAST_IF, index); err != nil {
		return err
	}
	packet := []byte{advertisement, 0, 0, 0, override, 0, 0, 0} // the kernel fills the checksum in
	packet = append(packet, address.AsSlice()...)
	packet = append(append(packet, targetLinkLayer, 1), hardware[:]...)
	allNodes := netip.MustParseAddr("ff02::1").As16()
	return unix.Sendto(socket, packet, 0, &unix.SockaddrInet6{Addr: allNodes, ZoneId: uint32(index)}) //nolint:gosec // the kernel's own number
}
