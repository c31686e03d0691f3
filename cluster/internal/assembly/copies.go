package assembly

import (
	"sync/atomic"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/agent"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// A source tells an active.Target of its unit, and of the other copies of the group.
type source struct {
	agent.Source
	member *Member
	latest atomic.Pointer[knownActivation]
}

// A knownActivation is valid until changed is closed.
type knownActivation struct {
	active.Activation
	changed <-chan struct{}
}

// Activation implements active.Source. Every call asks it, so it takes the lock of the records only after a change.
func (s *source) Activation() active.Activation {
	if known := s.latest.Load(); known != nil {
		select {
		case <-known.changed:
		default:
			return known.Activation
		}
	}
	changed := s.Changed() // before the read, so that no change falls between the two
	now := s.Source.Activation()
	s.latest.Store(&knownActivation{now, changed})
	return now
}

var _ active.Copies = (*source)(nil)

// Count implements active.Copies.
func (s *source) Count() (int, <-chan struct{}) {
	changed := s.Records.SpecificationChanged() // before the read, so that no change falls between the two
	for _, g := range s.member.Specification().Spec.Groups {
		if g.Name == s.Unit.Group && !g.Pinned {
			return g.Copies, changed
		}
	}
	return 0, changed
}

// MayAct implements active.Copies.
func (s *source) MayAct(name string, epoch uint64) bool {
	var unit model.Unit
	if unit.UnmarshalText([]byte(name)) != nil {
		return false
	}
	if thin := s.member.thin; thin != nil {
		thin.keep(store.OrderKeys(unit.Group))
	}
	return store.MayAct(s.member.dict, unit, epoch)
}

var _ active.ClusterFacts = (*source)(nil)

// IsDown tells entities that a unit is known to serve nobody. MayAct stays true for a lost member until it is fenced or confirmed stopped.
func (s *source) IsDown(name string) bool {
	var unit model.Unit
	if unit.UnmarshalText([]byte(name)) != nil {
		return false
	}
	order, known := s.Records.Order(unit)
	return known && (order.Active == nil || !order.LostAt.IsZero())
}

// IsPausedByRestore tells entities whether they have to stay away from their store.
func (s *source) IsPausedByRestore() bool { return store.IsPausedByRestore(s.member.dict.View()) }

// IsLost implements active.ClusterFacts.
func (s *source) IsLost(epoch uint64) bool {
	order, known := s.Records.Order(s.Unit)
	if !known || order.Active == nil {
		return false
	}
	successor := order.Active
	return successor.Epoch > epoch && successor.Kind == app.Failover && s.member.Hub().IsLinked(successor.From)
}
