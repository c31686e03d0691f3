package assembly

import (
	"fmt"
	"slices"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/agent"
	"github.com/gendac/gendac/cluster/spec"
)

// Active implements node.Node.Active.
func (n *Member) Active(name string) (*active.Target, error) {
	instance, err := n.Specification().Units.Instance(name)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", admin.ErrUnknownGroup, err)
	}
	n.thin.route(instance.Unit.Group)
	from := &source{Source: agent.Source{Records: n.records, Unit: instance.Unit, Locate: n.transport.AddressOf}, member: n}
	return active.New(n.cfg.System, instance.String(), from, &n.routers), nil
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
