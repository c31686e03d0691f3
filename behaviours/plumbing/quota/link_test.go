package quota

import (
	"fmt"
	"testing"
)

// fill adds frames of a flow until the link refuses one, and returns their bytes.
func fill(link, part *Load, flow Flow, size int, budget *Budget) (bytes int) {
	for ; link.HasRoom(flow, size, budget); bytes += size {
		link.Add(part, flow, size)
	}
	return bytes
}

func TestAFloodedFlowLeavesRoomOnItsLink(t *testing.T) {
	flooded := Flow{Kind: Messages, To: "a"}
	for _, size := range []int{100, 100_000, 4 << 20, 32 << 20} {
		var link, part Load
		if got := fill(&link, &part, flooded, size, &Budget{}); got+size <= flowBytes || got > flowBytes+calmBytes {
			t.Errorf("a flow of %d bytes each has got %d", size, got)
		}
		for _, other := range []Flow{{Kind: Messages, To: "b"}, {Kind: Calls, To: "a"}, {Kind: Replies}, {}} {
			if !link.HasRoom(other, 10<<20, &Budget{}) {
				t.Errorf("behind frames of %d bytes, %v has no room", size, other)
			}
		}
		if link.Remove(&part); link.Bytes() != 0 || len(link.byFlow) != 0 || !link.HasRoom(flooded, size, &Budget{}) {
			t.Errorf("%d bytes and %v are left", link.Bytes(), link.byFlow)
		}
	}
}

func TestManyFlowsStayWithinTheirLink(t *testing.T) {
	var link, part Load
	for i := range 1000 {
		fill(&link, &part, Flow{Kind: Messages, To: fmt.Sprint(i)}, 10_000, &Budget{})
	}
	if link.Bytes() > LinkBytes {
		t.Errorf("%d bytes wait", link.Bytes())
	}
}

func TestABacklogGoesBackOverAFullLinkAndTakesNobodysRoom(t *testing.T) {
	var budget Budget
	budget.SetLimit(200 << 20)
	var link, part Load
	fill(&link, &part, Flow{Kind: Messages}, 1<<20, &budget)
	if got := fill(&link, &part, Flow{Kind: Returns}, 1<<20, &budget); got != 200<<20 || !link.HasRoom(Flow{Kind: Calls}, 1<<20, &budget) {
		t.Errorf("%d bytes go back, or calls have no room", got)
	}
}
