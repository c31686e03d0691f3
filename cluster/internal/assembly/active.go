package assembly

import (
	"fmt"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/agent"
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
