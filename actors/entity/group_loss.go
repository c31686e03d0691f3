package entity

import (
	"context"
	"errors"
	"fmt"

	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/behaviours/process"
)

// noteLoss tells the durable message whose handler has made a call that the call has ended with the loss of a member. It does not rely on
// the handler to pass the error on.
func (s *sending) noteLoss(ctx context.Context, err error) {
	caller, has := ctx.Value(callerKey{}).(*slot)
	if !has {
		caller = s.caller
	}
	loss := &delivery.Loss{Members: 1, Last: s.lastLost}
	switch {
	case caller == nil || s.request.Tag == "":
		return
	case errors.Is(err, ErrOutlived):
		loss = &delivery.Loss{Members: 2}
	case s.lastLost != "":
	case errors.Is(err, process.ErrNodeDown): // the called entity passes that on from a call of its own, and the text names the activation
		loss.Last = fmt.Sprintf("%.300v", err)
	default:
		return
	}
	caller.unit.mu.Lock()
	defer caller.unit.mu.Unlock()
	for _, j := range caller.open {
		if j.letter != nil && string(delivery.TagOfMessage(j.letter.Message)) == s.request.Tag {
			j.letter.Loss.Store(loss)
		}
	}
}
