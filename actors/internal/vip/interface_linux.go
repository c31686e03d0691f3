package vip

import (
	"fmt"
	"net/netip"
	"time"

	"github.com/vishvananda/netlink"
	"github.com/vishvananda/netlink/nl"
	"golang.org/x/sys/unix"
)

// survey compares the address with those that the machine has. Lease is about the longest lifetime that Hold is given, so an address that
// lives much longer is not one of ours.
func (a *Address) survey(lease time.Duration) error {
	all, err := netlink.AddrList(nil, netlink.FAMILY_ALL)
	for try := 0; err != nil && try < 10; try++ { // a change of any address interrupts the list
		all, err = netlink.AddrList(nil, netlink.FAMILY_ALL)
	}
	if err != nil {
		return fmt.Errorf("list the addresses: %w", err)
	}
	const loopback = 1 // which has a VIP for good behind a balancer with direct return
	for _, other := range all {
		own, err := netip.ParsePrefix(other.IPNet.String())
		if err != nil || time.Duration(uint32(other.ValidLft))*time.Second <= 4*lease+10*time.Second {
			continue
		}
		here := other.LinkIndex == a.link.Attrs().Index
		if own.Addr() == a.prefix.Addr() && (here || other.LinkIndex != loopback) {
			return fmt.Errorf("this machine has %s as an address of its own, and would lose it at the next stop", own)
		}
		a.routed = a.routed || here && own.Bits() < a.prefix.Bits() && own.Contains(a.prefix.Addr())
	}
	return nil
}

// ProtectOthers sets promote_secondaries on the interface. Without that, the removal or expiry of an IPv4 address also removes all addresses
// of its network that were added later. It uses netlink because /proc/sys is read-only in containers.
func (a *Address) ProtectOthers() error {
	if !a.prefix.Addr().Is4() {
		return nil
	}
	const promoteSecondaries = 20 // IPV4_DEVCONF_PROMOTE_SECONDARIES
	link, families := nl.NewIfInfomsg(unix.AF_UNSPEC), nl.NewRtAttr(unix.IFLA_AF_SPEC, nil)
	link.Index = int32(a.link.Attrs().Index)
	families.AddRtAttr(unix.AF_INET, nil).AddRtAttr(unix.IFLA_INET_CONF, nil).AddRtAttr(promoteSecondaries, nl.Uint32Attr(1))
	request := nl.NewNetlinkRequest(unix.RTM_SETLINK, unix.NLM_F_ACK)
	request.AddData(link)
	request.AddData(families)
	_, err := request.Execute(unix.NETLINK_ROUTE, 0)
	return allowed(err, "CAP_NET_ADMIN")
}

// Carrier returns an error unless the interface is up and has a carrier.
func (a *Address) Carrier() error {
	name := a.link.Attrs().Name
	link, err := netlink.LinkByIndex(a.link.Attrs().Index)
	switch {
	case err != nil:
		return fmt.Errorf("interface %s: %w", name, err)
	case link.Attrs().RawFlags&unix.IFF_UP == 0:
		return fmt.Errorf("interface %s is down", name)
	case link.Attrs().RawFlags&unix.IFF_LOWER_UP == 0:
		return fmt.Errorf("interface %s has no carrier", name)
	}
	return nil
}
