package planner

import (
	"slices"
	"testing"

	"github.com/gendac/gendac/cluster/model"
)

func TestAMoveHearsOfTheLossOfARebalanceThatItHasWaitedFor(t *testing.T) {
	moved := &unit{order: model.Order{Active: &model.Activation{
		Member: model.Member{Name: "b1"}, From: "a1", Loss: model.HandoverLoss{Wish: 2, Why: "it hangs"},
	}}}
	for id, hasWaited := range map[uint64]bool{2: true, 3: false} {
		w := withLosses(model.Wish{ID: id, What: model.Move, Member: "b1"}, slices.Values([]*unit{moved}))
		if (w.Code == model.HandoverLost) != hasWaited {
			t.Errorf("wish %d: %+v", id, w)
		}
	}
}
