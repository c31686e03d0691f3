package assembly

import (
	"github.com/gendac/gendac/actors/global"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/internal/control/store"
)

// Names implements node.Node.Names.
func (n *Member) Names() *global.Names { return n.names }

func (n *Member) openNames() {
	n.names, n.namesClosed = global.New(n.cfg.System, n.dict, global.Place{
		Prefix: store.NameKeys, Member: n.cfg.Name, Process: n.incarnation, Locate: n.transport.AddressOfProcess,
	})
	process.AlsoNamed(n.cfg.System, n.names.WhereIs)
}

func (n *Member) closeNames() {
	if n.names != nil {
		process.AlsoNamed(n.cfg.System, nil)
		n.namesClosed()
	}
}
