package admin

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
)

// AlarmsAt returns the alarms in the overview of another member, of any release that forwards questions.
func AlarmsAt(ctx context.Context, backend Backend, member string) ([]Alarm, error) {
	var overview adminv1.Overview
	if err := askMember(ctx, backend, member, "Member/Overview", &adminv1.OverviewRequest{}, &overview); err != nil {
		return nil, err
	}
	return alarmStatusesIn(overview.GetAlarms()), nil
}

// askMember calls a procedure for viewers on another member.
func askMember(ctx context.Context, backend Backend, member, procedure string, request, response proto.Message) error {
	body, err := proto.Marshal(request)
	if err != nil {
		return err
	}
	question, err := json.Marshal(letter{Method: http.MethodPost, Path: rpcPath + procedure, Type: "application/proto", Body: body, Access: Viewer})
	if err != nil {
		return err
	}
	text, err := backend.Forward(ctx, member, question)
	if err != nil {
		return err
	}
	var answer reply
	if json.Unmarshal(text, &answer) != nil || answer.Status != http.StatusOK || proto.Unmarshal(answer.Body, response) != nil {
		return fmt.Errorf("%w: %s has not answered %s", ErrSilent, member, procedure)
	}
	return nil
}
