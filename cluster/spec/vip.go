package spec

import (
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
)

// A VIP is an address that the member of the active instance has, and no other.
type VIP struct {
	Address   string `yaml:"address" json:"address"`                         // of IPv4 or IPv6, with or without the length of its network
	Interface string `yaml:"interface,omitempty" json:"interface,omitempty"` // that has it; empty: the one whose network the address belongs to
}

// Prefix returns the address, with the length of its network. Without one it is a network of its own.
func (v VIP) Prefix() (netip.Prefix, error) {
	if !strings.Contains(v.Address, "/") {
		address, err := netip.ParseAddr(v.Address)
		return netip.PrefixFrom(address, address.BitLen()), err
	}
	return netip.ParsePrefix(v.Address)
}

// Guarded says whether the application is no code of the member's, but what a guard beside it runs or holds: a command or a built-in
// driver, an address, or both.
func (a Application) Guarded() bool {
	if len(a.Command) > 0 || a.VIP != nil {
		return true
	}
	_, driven := a.builtin()
	return driven
}

// maxInterface is how long the name of an interface may be on Linux.
const maxInterface = 15

func (a Application) checkVIP(field string) error {
	if a.VIP == nil {
		return nil
	}
	prefix, err := a.VIP.Prefix()
	if err != nil || prefix.Addr().Zone() != "" || prefix.Addr().Is4In6() {
		return &Error{Field: field + ".vip.address", Value: a.VIP.Address, Problem: "not an address such as 10.0.0.7/24 or fd00::7/64"}
	}
	if address := prefix.Addr(); address.IsUnspecified() || address.IsMulticast() || address.IsLoopback() || address.IsLinkLocalUnicast() {
		return &Error{Field: field + ".vip.address", Value: a.VIP.Address, Problem: "no address at which others can reach one machine"}
	}
	if name := a.VIP.Interface; len(name) > maxInterface || strings.ContainsAny(name, "/ \t\n\x00") {
		return &Error{Field: field + ".vip.interface", Value: name, Problem: fmt.Sprintf("not the name of an interface: it has at most %d bytes, and no space or slash", maxInterface)}
	}
	if a.Failover == Fast {
		return &Error{Field: field + ".failover", Value: string(Fast), Problem: "does not go with vip: two members could have the address for a moment"}
	}
	return nil
}

// checkAddresses checks that no address can be wanted by two units.
func (s *Spec) checkAddresses() error {
	of := map[netip.Addr]string{}
	for _, name := range slices.Sorted(maps.Keys(s.Applications)) {
		vip := s.Applications[name].VIP
		if vip == nil {
			continue
		}
		prefix, err := vip.Prefix()
		if err != nil {
			return err // it has been checked
		}
		if other, taken := of[prefix.Addr()]; taken {
			return &Error{Field: join("applications", name) + ".vip.address", Value: vip.Address, Problem: other + " has it too"}
		}
		of[prefix.Addr()] = name
	}
	if len(of) == 0 {
		return nil
	}
	in := map[string]string{}
	for i, g := range s.Groups {
		for _, app := range s.resolve(g.Run) {
			if s.Applications[app].VIP == nil {
				continue
			}
			why := ""
			if g.Copies != 1 || g.Pinned || g.AtSpares != "" {
				why = "the group may have more"
			} else if other, taken := in[app]; taken {
				why = other + " runs it too"
			}
			if why != "" {
				return &Error{Field: fmt.Sprintf("groups[%d].run", i), Value: app, Problem: "has an address, which only one unit can have: " + why}
			}
			in[app] = g.Name
		}
	}
	return nil
}

// checkMemberAddresses refuses a VIP that is the address of a member. It is no part of Validate, which stored specifications have to pass.
func (s *Spec) checkMemberAddresses() error {
	members := map[netip.Addr]string{}
	for _, name := range slices.Sorted(maps.Keys(s.Members)) {
		if at, err := netip.ParseAddrPort(s.Members[name].Addr); err == nil {
			members[at.Addr().Unmap().WithZone("")] = name
		}
	}
	for _, name := range slices.Sorted(maps.Keys(s.Applications)) {
		if vip := s.Applications[name].VIP; vip != nil {
			if prefix, err := vip.Prefix(); err == nil && members[prefix.Addr()] != "" {
				return &Error{Field: join("applications", name) + ".vip.address", Value: vip.Address, Problem: "is the address of member " + members[prefix.Addr()]}
			}
		}
	}
	return nil
}
