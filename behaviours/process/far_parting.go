package process

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/emptypb"
)

// A call that is under way when its link closes is uncertain. So a member that stops in order parts from the others first: each makes no new
// call to it, and answers when it has the outcome of all earlier ones.

const (
	// partingID is the target of that question. No process has it, so a member of release 0.8 answers at once.
	partingID = "gendac-parting"
	// partWithin bounds the wait for a member that is silent, or has a call that nobody answers.
	partWithin = time.Second
	// partedFor is how long calls are refused, if the link to a member that has parted is never reported as down.
	partedFor = 30 * time.Second
	// partingLookEvery is the time between two looks at the calls under way.
	partingLookEvery = 2 * time.Millisecond
)

var errParted = fmt.Errorf("%w: the member is stopping", ErrNodeDown)

// Part tells the members at some addresses that this one is about to close its links, and waits until they have no call under way to it, for
// a second at most. Their later calls fail with an *UnsentError.
func (t *Port) Part(ctx context.Context, addresses []string) {
	ctx, cancel := context.WithTimeout(ctx, partWithin)
	defer cancel()
	var asked sync.WaitGroup
	for _, address := range addresses {
		asked.Go(func() { _, _ = t.plane.callFar(ctx, actor.NewPID(address, partingID), &emptypb.Empty{}) }) // any answer will do
	}
	asked.Wait()
}

// parts takes the question of Part.
func (m *farMember) parts(seq uint64) {
	t := m.port
	t.mu.Lock()
	t.parted[m.address] = time.Now().Add(partedFor)
	t.mu.Unlock()
	go func() {
		for until := time.Now().Add(partWithin); t.isCalling(m.address) && time.Now().Before(until); {
			time.Sleep(partingLookEvery)
		}
		m.deliver(seq, outcome{})
	}()
}

// isCalling leaves out the question of Part, or two members that stop together would wait for each other.
func (t *Port) isCalling(address string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, c := range t.calls {
		if c.to.GetAddress() == address && c.to.GetId() != partingID {
			return true
		}
	}
	return false
}

// hasParted is called with mu held.
func (t *Port) hasParted(address string) bool {
	until, has := t.parted[address]
	return has && time.Now().Before(until)
}
