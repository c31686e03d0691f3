package assembly

import (
	"cmp"
	"maps"
	"net"
	"slices"

	"github.com/gendac/gendac/cluster/member"
)

// An addressBook chooses between a member's address in the stored specification and another one in this member's file. Either may be the old
// one, and the stored one cannot be corrected without a leader. So while there is none, both are tried in turn.
type addressBook struct {
	outdated   map[string]string // by name: a stored address, if the member was last linked at the one in the file instead
	likelyOnly bool              // in this turn, only the likelier address is tried
}

// choose returns the address to dial. searching says that there is neither a link to that member nor a leader.
func (b *addressBook) choose(name, stored, inFile string, searching bool) string {
	if inFile != "" && (b.outdated[name] == stored) != (searching && !b.likelyOnly) {
		return inFile
	}
	return stored
}

// linkedAt notes where a member has been reached.
func (b *addressBook) linkedAt(name, addr, stored, inFile string) {
	delete(b.outdated, name)
	if addr == inFile && addr != stored {
		if b.outdated == nil {
			b.outdated = map[string]string{}
		}
		b.outdated[name] = stored
	}
}

// reviewAddresses begins the next turn.
func (n *Member) reviewAddresses() {
	if !n.cfg.Addressed || n.Specification().Digest == n.cfg.Own.Digest {
		return
	}
	n.roster.meeting.Lock()
	n.roster.book.likelyOnly = !n.roster.book.likelyOnly
	n.roster.meeting.Unlock()
	n.meet()
}

// addStoredAddresses completes the addresses of the file by the stored specification. The caller holds roster.meeting.
func (n *Member) addStoredAddresses(addrs map[string]string) {
	leaderless, likely := n.group.View().Leader.Name == "", maps.Clone(addrs)
	for name, m := range n.Specification().Spec.Members {
		if m.Addr == "" || m.Admitted || name == n.cfg.Name {
			continue
		}
		at, linked := n.transport.AddressOf(name)
		if linked {
			n.roster.book.linkedAt(name, at, m.Addr, addrs[name])
		}
		likely[name] = n.roster.book.choose(name, m.Addr, addrs[name], false) // a fence must not get an address that is only being tried
		addrs[name] = n.roster.book.choose(name, m.Addr, addrs[name], leaderless && !linked)
	}
	view := member.View{Source: member.Connected}
	for _, name := range slices.Sorted(maps.Keys(addrs)) {
		m, _ := n.found.Load().Find(name)
		m.Name, m.Addr = name, likely[name]
		view.Members = append(view.Members, m)
	}
	n.roster.located.Store(&view)
}

// addAdmittedAddresses adds where the admitted members are. An admission counts before discovery, except without a leader: then a member
// that has moved could not renew its admission.
func (n *Member) addAdmittedAddresses(addrs map[string]string) {
	stored := map[string]string{}
	for name, a := range n.Specification().Admissions.ByName {
		stored[name] = a.Addr
	}
	if told := n.applied.told.Load(); told != nil {
		for name, peer := range *told {
			stored[name] = peer.Addr
		}
	}
	maps.Copy(stored, n.roster.sightings.movedTo(n.group.View(), n.Specification().Admissions))
	led := n.group.View().Leader.Name != ""
	for name, addr := range stored {
		if addr != "" && (addrs[name] == "" || (led && n.OpenType(name) != "")) {
			addrs[name] = addr
		}
	}
}

// AddressOf returns where a member is; nothing if that is not known.
func (n *Member) AddressOf(name string) string {
	listed := n.Specification().Spec.Members[name]
	if found, there := n.Found().Find(name); there && !listed.Admitted {
		return cmp.Or(found.Addr, listed.Addr)
	}
	return listed.Addr
}

// hostOf returns the host of a member's address; nothing if that is not known.
func (n *Member) hostOf(name string) string {
	host, _, _ := net.SplitHostPort(n.AddressOf(name))
	return host
}

// Found returns where the members are: by discovery, or else by the address book. It is never nil.
func (n *Member) Found() *member.View {
	if view := n.roster.located.Load(); view != nil {
		return view
	}
	return n.found.Load()
}
