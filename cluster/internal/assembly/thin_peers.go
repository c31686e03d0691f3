package assembly

import (
	"sync/atomic"

	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/internal/links/demand"
)

// thinPeers are the other thin members. A thin member links with them on demand, and with everybody else at all times.
type thinPeers struct {
	member *Member
	latest atomic.Pointer[addressIndex] // made at the first use after a change
}

// An addressIndex has, for each address, the name that was admitted there last. A lost member may still be listed at the address of its heir.
type addressIndex struct {
	of    *store.Specification
	names map[string]string
}

// OnDemand returns the members that the transport is not told to dial, and has to link with at first use; nil unless this member is thin.
func (n *Member) OnDemand() demand.Directory {
	if !n.cfg.isThin() {
		return nil
	}
	return &thinPeers{member: n}
}

// linksOnDemand reports whether both this member and another one are thin.
func (cfg *Config) linksOnDemand(s *store.Specification, name string) bool {
	return cfg.isThin() && name != cfg.Name && s.Admissions.ByName[name].Thin && s.Spec.Members[name].Admitted
}

// Named implements demand.Directory.
func (p *thinPeers) Named(name string) (demand.Peer, bool) {
	s := p.member.Specification()
	if !p.member.cfg.linksOnDemand(s, name) {
		return demand.Peer{}, false
	}
	a := s.Admissions.ByName[name]
	if p.indexOf(s).names[a.Addr] != name {
		return demand.Peer{}, false
	}
	return demand.Peer{Name: name, Addr: a.Addr, Incarnation: a.Member.Incarnation}, true
}

// At implements demand.Directory.
func (p *thinPeers) At(addr string) (demand.Peer, bool) {
	return p.Named(p.indexOf(p.member.Specification()).names[addr])
}

func (p *thinPeers) indexOf(s *store.Specification) *addressIndex {
	if index := p.latest.Load(); index != nil && index.of == s {
		return index
	}
	all := s.Admissions.ByName
	index := &addressIndex{of: s, names: make(map[string]string, len(all))}
	for name, a := range all {
		other := index.names[a.Addr]
		if a.Rev > all[other].Rev || (a.Rev == all[other].Rev && name > other) {
			index.names[a.Addr] = name
		}
	}
	p.latest.Store(index)
	return index
}
