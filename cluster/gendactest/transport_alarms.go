package gendactest

import (
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/internal/assembly"
)

var _ assembly.AlarmCarrier = transport{}

// SendAlarms implements assembly.AlarmCarrier. A report takes no time, so alarms change no other message's delay.
func (t transport) SendAlarms(to string, report []byte) error {
	peer := t.from.run.net.peer(t.from, to)
	if peer == nil {
		return process.ErrNodeDown
	}
	if t.from.run.net.reachable(t.from, to) == peer {
		peer.core.HearAlarms(report)
	}
	return nil
}
