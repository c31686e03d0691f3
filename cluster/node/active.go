package node

import (
	"fmt"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/agent"
)

// Active returns the way to the active instance of a unit, on whatever member it is: see package active. The name is that of the unit, GROUP
// or GROUP/COPY. If the unit runs several applications, the name of one follows: GROUP/COPY/APPLICATION. Where the instance is, this member
// knows by itself, so no message is sent to find it. The error says that there is no such unit or application now.
func (n *Node) Active(name string) (*active.Target, error) {
	instance, err := n.Specification().Units.Instance(name)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", admin.ErrUnknownGroup, err)
	}
	source := &agent.Source{Records: n.records, Unit: instance.Unit, Locate: n.remoting.AddressOf}
	return active.New(n.system, instance.String(), source, &n.routers), nil
}
