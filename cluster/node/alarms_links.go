package node

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly"
	"github.com/gendac/gendac/cluster/model"
)

// alarmsKind is a report of a member's alarms.
const alarmsKind = "alarms"

// alarming adds reports of alarms to a transport.
type alarming struct {
	surveying
	node *Node
}

var _ assembly.AlarmCarrier = alarming{}

// SendAlarms implements assembly.AlarmCarrier.
func (a alarming) SendAlarms(to string, report []byte) error {
	return a.Remoting.Send(to, alarmsKind, report)
}

// AskAlarms implements assembly.AlarmCarrier.
func (a alarming) AskAlarms(ctx context.Context, member string) ([]admin.Alarm, error) {
	body, err := a.node.askOther(ctx, member, checkupKind, nil)
	if err != nil {
		return nil, err
	}
	var answer told
	if err := json.Unmarshal(body, &answer); err != nil {
		return nil, err
	}
	alarms := slices.DeleteFunc(answer.Alarms, func(a admin.Alarm) bool { return a.Name == model.AlarmCannotRestart }) // that is the doctor's
	shown, _ := admin.AlarmsAt(ctx, backend{a.node}, member)                                                           // the other alarms stand without it
	for _, alarm := range shown {
		if alarm.Name == model.AlarmRecordUnreadable { // the checkup of an older release lacks it
			alarms = append(alarms, alarm)
		}
	}
	return alarms, nil
}
