package agent

import (
	"fmt"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// An offer is a handover that an instance has reported. The leader takes it from that report when it gives the next activation.
type offer struct {
	epoch uint64 // the epoch of the activation that has returned the handover
	size  int    // the handover's bytes; zero if the report has no handover
}

// after returns the offer that stands after a report, and the size of one that the report withdraws too early. ordered is the epoch of the
// unit's latest order.
func (o offer) after(r record.Report, ordered uint64) (next offer, dropped int) {
	switch {
	case len(r.Handover) == 0 && max(ordered, r.Epoch) <= o.epoch:
		return offer{}, o.size
	case len(r.Handover) == 0:
		return offer{}, 0
	case o.size == 0:
		return offer{r.Epoch, len(r.Handover)}, 0
	default: // the report answers a later goal
		return o, 0
	}
}

// dropHandover tells people of a handover that reaches nobody.
type dropHandover struct {
	instance model.Instance
	size     int
}

func (dropHandover) effect() {}

func (e dropHandover) String() string {
	return fmt.Sprintf("drop the handover of %v, %d bytes", e.instance, e.size)
}
