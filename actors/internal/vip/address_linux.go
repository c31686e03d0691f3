package vip

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"time"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"
)

// An Address is on one interface of this machine, or on none. Its methods need CAP_NET_ADMIN, and Announce needs CAP_NET_RAW.
type Address struct {
	prefix netip.Prefix
	link   netlink.Link
	routed bool // a wider network of the interface contains it
}

// Find returns the address for an interface. If that is empty, it is the one whose network the address belongs to. It refuses an
// address that the machine has for much longer than a lease.
func Find(prefix netip.Prefix, device string, lease time.Duration) (*Address, error) {
	a := &Address{prefix: prefix}
	var err error
	if device != "" {
		if a.link, err = netlink.LinkByName(device); err != nil {
			return nil, fmt.Errorf("interface %s: %w", device, err)
		}
		return a, a.survey(lease)
	}
	index, err := neighbours(prefix.Addr())
	if err != nil {
		return nil, err
	}
	if a.link, err = netlink.LinkByIndex(index); err != nil {
		return nil, fmt.Errorf("interface %d: %w", index, err)
	}
	return a, a.survey(lease)
}

// neighbours returns the interface on which other machines find the address without a router.
func neighbours(address netip.Addr) (index int, err error) {
	interfaces, err := net.Interfaces()
	if err != nil {
		return 0, err
	}
	best := -1
	for _, i := range interfaces {
		all, err := i.Addrs()
		if err != nil || i.Flags&net.FlagLoopback != 0 {
			continue
		}
		for _, a := range all {
			of, err := netip.ParsePrefix(a.String())
			if err == nil && of.Addr() != address && of.Contains(address) && of.Bits() > best {
				best, index = of.Bits(), i.Index
			}
		}
	}
	if best < 0 {
		return 0, fmt.Errorf("no interface has an address in the network of %s: name the interface", address)
	}
	return index, nil
}

// Hold gives the address to the interface, or prolongs the time for which it has it. The kernel counts seconds, so it may be up to two longer.
func (a *Address) Hold(lifetime time.Duration) error {
	seconds := max(1, int((lifetime+time.Second-1)/time.Second)) // none would be for ever
	err := netlink.AddrReplace(a.link, a.address(seconds))
	return allowed(err, "CAP_NET_ADMIN")
}

// Release takes the address away. It is no error if the interface does not have it, or is gone.
func (a *Address) Release() error {
	err := netlink.AddrDel(a.link, a.address(0))
	if errors.Is(err, unix.EADDRNOTAVAIL) || errors.Is(err, unix.ENODEV) {
		return nil
	}
	return allowed(err, "CAP_NET_ADMIN")
}

func (a *Address) address(seconds int) *netlink.Addr {
	address := &netlink.Addr{
		IPNet:    &net.IPNet{IP: a.prefix.Addr().AsSlice(), Mask: net.CIDRMask(a.prefix.Bits(), a.prefix.Addr().BitLen())},
		ValidLft: seconds, PreferedLft: seconds,
	}
	if a.prefix.Addr().Is6() {
		address.Flags = unix.IFA_F_NODAD // else it could not be used for a second
		address.PreferedLft = 0          // deprecated: it answers, but is not chosen as the source of connections
	}
	if a.routed {
		address.Flags |= unix.IFA_F_NOPREFIXROUTE // a more specific route would make it the source of connections
	}
	return address
}

func allowed(err error, capability string) error {
	if errors.Is(err, unix.EPERM) {
		return fmt.Errorf("%w: the guard needs %s", err, capability)
	}
	return err
}
