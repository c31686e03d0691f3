package agent

import (
	"fmt"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// release tells an instance that its failed stop counts as done.
type release struct {
	instance model.Instance
	epoch    uint64
}

func (release) effect() {}

func (e release) String() string { return fmt.Sprintf("release %s e%d", e.instance, e.epoch) }

// releaseConfirmed ends the retries of the failed stops that an order confirms, also while the member stops.
func (a *agent) releaseConfirmed(p *place, o *record.Order) {
	if p == nil || o == nil {
		return
	}
	for _, i := range p.apps {
		if r := i.slot.report; i.alive && r != nil && r.StopFailed && r.Epoch <= o.Stopped[a.self.Name].Epoch {
			a.do(release{i.name, r.Epoch})
		}
	}
}
