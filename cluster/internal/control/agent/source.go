package agent

import (
	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// A Source tells an active.Target where a unit is active, by the order that this member has for it.
type Source struct {
	Records *store.Cache
	Unit    model.Unit
	Locate  func(member string) (address string, reachable bool)
}

// Activation implements active.Source.
func (s *Source) Activation() active.Activation {
	order, known := s.Records.Order(s.Unit)
	if !known || order.Active == nil {
		return active.Activation{}
	}
	return active.Activation{Member: order.Active.Member.Name, Epoch: order.Active.Epoch}
}

// Address implements active.Source.
func (s *Source) Address(member string) (string, bool) { return s.Locate(member) }

// Changed implements active.Source.
func (s *Source) Changed() <-chan struct{} { return s.Records.OrderChanged(s.Unit) }
