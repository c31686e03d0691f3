package admin

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/cluster/admin/adminv1"
)

// AlarmsAt returns the alarms in the overview of another member, of any release that forwards questions.
func AlarmsAt(ctx context.Context, backend Backend, member string) ([]Alarm, error) {
	question, err := json.Marshal(letter{Method: http.MethodPost, Path: rpcPath + "Member/Overview", Type: "application/proto", Access: Viewer})
	if err != nil {
		return nil, err
	}
	text, err := backend.Forward(ctx, member, question)
	if err != nil {
		return nil, err
	}
	var answer reply
	var overview adminv1.Overview
	if json.Unmarshal(text, &answer) != nil || answer.Status != http.StatusOK || proto.Unmarshal(answer.Body, &overview) != nil {
		return nil, fmt.Errorf("%w: %s has sent no overview", ErrSilent, member)
	}
	return alarmStatusesIn(overview.GetAlarms()), nil
}
