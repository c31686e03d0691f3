package assembly

import (
	"fmt"
	"slices"
	"sync"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/agent"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// Active implements node.Node.Active.
func (n *Member) Active(name string) (*active.Target, error) {
	instance, err := n.Specification().Units.Instance(name)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", admin.ErrUnknownGroup, err)
	}
	n.thin.route(instance.Unit.Group)
	return active.New(n.cfg.System, instance.String(), sourceOf(n, instance.Unit), &n.routers), nil
}

func sourceOf(n *Member, unit model.Unit) *source {
	return &source{Source: agent.Source{Records: n.records, Unit: unit, Locate: n.transport.AddressOf}, member: n}
}

// openRouters gives every instance its router, for processes that are no members and send to it by its name.
func openRouters(n *Member, units *spec.Units) {
	if !n.cfg.IsSystemShared {
		return
	}
	for _, unit := range units.All {
		from := &lazySource{source: sourceOf(n, unit.Name)}
		for _, application := range unit.Run {
			active.New(n.cfg.System, model.Instance{Unit: unit.Name, App: application}.String(), from, &n.routers).Router()
		}
	}
}

// A lazySource has a thin member follow a group only from the first message to it.
type lazySource struct {
	*source
	follow sync.Once
}

// Activation implements active.Source.
func (s *lazySource) Activation() active.Activation {
	s.follow.Do(func() { go s.member.thin.route(s.Unit.Group) })
	return s.source.Activation()
}

// ExpectsGroup tells package entity whether this member's file, which is yet to be applied, has a group of entities.
func (s *source) ExpectsGroup(name string) bool {
	n := s.member
	isWanted := func(rules *spec.Rules) bool { return rules.Group == name && n.trial.preflight.checkOf(rules) != nil }
	return n.files.hasNewFile() && slices.ContainsFunc(n.cfg.Own.Units.Groups(), isWanted)
}

// HasFailedOver tells a router that the present activation follows one whose member was lost.
func (s *source) HasFailedOver() bool {
	order, known := s.Records.Order(s.Unit)
	return known && order.Active != nil && order.Active.Kind == app.Failover
}
