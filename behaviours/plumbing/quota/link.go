package quota

import "errors"

// ErrLinkFull says that a frame was not sent, because too much of its Flow waits for the peer.
var ErrLinkFull = errors.New("the peer takes messages too slowly")

// A Flow is the frames that have one share of a link. The zero value is for the short frames of monitors, links and errors.
type Flow struct {
	Kind Kind
	To   string // the id of the actor that gets the calls or messages
}

// A Kind is what the frames of a Flow are.
type Kind uint8

// The kinds of flows.
const (
	Calls Kind = iota + 1
	Replies
	Messages
	// Returns are the messages that an instance sends back to routers. They were accepted before, so they have an allowance of their own.
	Returns
)

const (
	// flowBytes is how much of one flow can wait for a link.
	flowBytes = 64 << 20
	// LinkBytes is how much can wait for a link, apart from Returns. It is small enough that nobody waits long behind the others.
	LinkBytes = flowBytes + flowBytes/timesFree + 1
	// calmBytes is how much can wait before the flows are told apart.
	calmBytes = 4 << 20
)

// A Load is a number of bytes that wait for a link, by their flows. The zero value is empty.
type Load struct {
	total, returns int
	byFlow         map[Flow]int // lacks what came while the link was calm
}

// Bytes returns the bytes of all flows.
func (l *Load) Bytes() int { return l.total + l.returns }

// Shared returns the bytes without those of Returns.
func (l *Load) Shared() int { return l.total }

// HasRoom reports whether a link with this load takes a frame. Its flows share it by the threshold of a Budget.
func (l *Load) HasRoom(flow Flow, size int, budget *Budget) bool {
	free := LinkBytes - l.total - size
	switch {
	case flow.Kind == Returns:
		return int64(l.returns) < budget.Limit()
	case l.isCalm(size):
		return true
	}
	return free >= 0 && l.byFlow[flow]+size <= max(LinkBytes/floorDivisor, timesFree*free)
}

func (l *Load) isCalm(size int) bool { return l.total+size <= calmBytes }

// Add counts a frame, in the load of a link and in a part of it that leaves at once.
func (l *Load) Add(part *Load, flow Flow, size int) {
	isCalm := l.isCalm(size)
	l.add(flow, size, isCalm)
	part.add(flow, size, isCalm)
}

func (l *Load) add(flow Flow, size int, isCalm bool) {
	if flow.Kind == Returns {
		l.returns += size
		return
	}
	l.total += size
	if !isCalm {
		if l.byFlow == nil {
			l.byFlow = map[Flow]int{}
		}
		l.byFlow[flow] += size
	}
}

// Remove takes out a part that has left.
func (l *Load) Remove(part *Load) {
	l.total, l.returns = l.total-part.total, l.returns-part.returns
	for flow, size := range part.byFlow {
		if l.byFlow[flow] -= size; l.byFlow[flow] == 0 {
			delete(l.byFlow, flow)
		}
	}
}
