package node

import (
	"github.com/gendac/gendac/cluster/internal/assembly"
)

// alarmsKind is a report of a member's alarms.
const alarmsKind = "alarms"

// alarming adds reports of alarms to a transport.
type alarming struct{ surveying }

var _ assembly.AlarmCarrier = alarming{}

// SendAlarms implements assembly.AlarmCarrier.
func (a alarming) SendAlarms(to string, report []byte) error {
	return a.Remoting.Send(to, alarmsKind, report)
}
