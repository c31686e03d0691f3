package protocol

import (
	"context"
	"fmt"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/reasons"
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

var errParted = fmt.Errorf("%w: the member is stopping", reasons.ErrNodeDown)

// Part tells the members at some addresses that this one is about to close its links, and waits until they have no call under way to it, for
// a second at most. Their later calls fail with an *UnsentError.
func (t *Port) Part(ctx context.Context, addresses []string) {
	ctx, cancel := context.WithTimeout(ctx, partWithin)
	defer cancel()
	answers := make(anyAnswer, len(addresses))
	for _, address := range addresses {
		seq := t.local.NewRef().Seq
		defer t.Forget(seq)
		t.Call(answers, seq, actor.NewPID(address, partingID), Payload{}, partWithin)
	}
	for range addresses {
		select {
		case <-answers:
		case <-ctx.Done():
			return
		}
	}
}

// An anyAnswer is a Caller that gets a value for each outcome.
type anyAnswer chan struct{}

func (a anyAnswer) Answered(uint64, Payload) { a <- struct{}{} }
func (a anyAnswer) Failed(uint64, error)     { a <- struct{}{} }

// parts takes the question of Part.
func (m *Peer) parts(seq uint64) {
	t := m.port
	t.mu.Lock()
	t.parted[m.address] = time.Now().Add(partedFor)
	t.mu.Unlock()
	go func() {
		for until := time.Now().Add(partWithin); t.isCalling(m.address) && time.Now().Before(until); {
			time.Sleep(partingLookEvery)
		}
		_ = m.Reply(seq, Payload{}) // the member does not wait for long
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
