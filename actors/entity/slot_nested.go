package entity

import (
	"context"
	"errors"
	"slices"

	"github.com/gendac/gendac/actors/entity/internal/delivery"
)

// This file has what a call needs of the entity that makes it. The functions are for any goroutine.

var errEarlierTurn = errors.New("an earlier turn of the calling entity is not stored, so this turn runs again")

// commitEarlierTurns returns when the batch of the calling entity is stored, if there is one. A call is not undone with its turn, so it
// must not be based on state that the store may yet refuse.
func (g *Group) commitEarlierTurns(ctx context.Context) error {
	s, has := ctx.Value(callerKey{}).(*slot)
	if !has {
		s = g.caller
	}
	if s == nil || !s.unit.Batch {
		return nil
	}
	s.unit.mu.Lock()
	b := s.batch
	s.unit.mu.Unlock()
	if b == nil {
		return nil
	}
	if b.timer.Stop() {
		go b.write()
	}
	select {
	case <-b.decided:
	case <-ctx.Done():
		return ctx.Err()
	}
	if b.hasFailed {
		return errEarlierTurn
	}
	return nil
}

// tagOf names the durable message whose next attempt would repeat a call; it is empty if none is known. Without Entity.Context, that is
// the latest message that the entity of Entity.Group is handling, and without either the one that the request id names.
func (g *Group) tagOf(ctx context.Context, id string) delivery.Tag {
	if ctx.Value(callerKey{}) != nil {
		tag, _ := ctx.Value(tagKey{}).(delivery.Tag)
		return tag
	}
	if g.caller == nil {
		return delivery.TagInID(id)
	}
	var latest request
	g.caller.unit.mu.Lock()
	for _, j := range slices.Backward(g.caller.open) {
		if j.letter != nil || j.tag != "" {
			latest = request{letter: j.letter, tag: j.tag}
			break
		}
	}
	g.caller.unit.mu.Unlock()
	if latest.letter != nil {
		return delivery.TagOfMessage(latest.letter.Message)
	}
	return latest.tag
}
