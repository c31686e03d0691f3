package admin

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	"google.golang.org/protobuf/proto"
)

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
