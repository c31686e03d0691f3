package genleader

import (
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// A jobQueue adds a job in the way that the request names.
type jobQueue struct{ numberer }

func (q *jobQueue) HandleLeaderCall(e *Election, _ From, req []byte) Answer {
	switch string(req) {
	case "broadcast and wait":
		e.Broadcast(q.next())
	case "broadcast and reply":
		e.Broadcast(q.next())
		return Reply(nil)
	case "wait for a later callback":
		e.shell.group.Cast("")
	case "count":
		return Reply(fmt.Append(nil, q.last))
	case "add":
		return Broadcast(q.next())
	}
	return NoReply()
}

func (*jobQueue) Elected(*Election, *Member) []byte          { return nil }
func (*jobQueue) HandleDown(*Election, Member, error) Answer { return NoReply() }

func newJobQueue() Behaviour { return &jobQueue{numberer{doubles: new(atomic.Int32)}} }

func TestACallThatWasTakenIsNotRepeatedAtTheNextLeader(t *testing.T) {
	for _, way := range []string{"broadcast and wait", "broadcast and reply", "wait for a later callback"} {
		for _, end := range []string{"leaves", "dies"} {
			t.Run(way+", the leader "+end, func(t *testing.T) {
				inGroupOf(t, newJobQueue, func(t *testing.T, n *net) {
					leader, caller := n.roles()
					n.mu.Lock()
					n.cuts[[2]string{leader.group.Member().Name, caller.group.Member().Name}] = true // any answer is lost
					n.mu.Unlock()
					result := make(chan error, 1)
					go func() {
						_, err := caller.call(way)
						result <- err
					}()
					synctest.Wait()
					if end == "leaves" {
						_ = leader.group.Leave(within(t, time.Second))
					}
					leader.stop()
					err := <-result
					if jobs, _ := caller.call("count"); jobs != "1" || !errors.Is(err, ErrUncertain) {
						t.Errorf("%q jobs, and the caller heard %v", jobs, err)
					}
				})
			})
		}
	}
}

func TestALeaderWithoutAMajorityGivesNoPlainReply(t *testing.T) {
	for _, request := range []string{"count", "broadcast and reply"} {
		inGroupOf(t, newJobQueue, func(t *testing.T, n *net) {
			leader, _ := n.roles()
			n.isolate(leader.group.Member().Name)
			if reply, err := leader.call(request); err == nil {
				t.Errorf("%s: a leader that may be deposed has answered %q", request, reply)
			}
		})
	}
}

// Heartbeats overtake entries, so a majority can confirm a leader whose broadcast it lacks.
func TestAPlainReplyWaitsForTheBroadcastBeforeIt(t *testing.T) {
	w := begun(t, 1, "a1", "b1", "c1")
	h := w.leader()
	w.loses = func(_, _ string, p *wire.Packet) bool {
		m := &raftpb.Message{}
		return proto.Unmarshal(p.GetRaft(), m) == nil && m.GetType() == raftpb.MsgApp
	}
	w.call(h.self.Name, "later:", time.Minute)
	w.run(time.Millisecond)
	h.core.queuesCallbacks = true
	h.core.handled(handled{term: h.core.term, answer: Broadcast([]byte("job"))})
	h.core.handled(handled{term: h.core.term, from: From{h.self, 1}, answer: Reply([]byte("added"))})
	h.core.queuesCallbacks = false
	w.run(time.Second)
	early := h.replies[1]
	w.loses = nil
	if w.run(time.Second); early != "" || h.replies[1] != "added" {
		t.Errorf("answered %q before the commit, and %q after it", early, h.replies[1])
	}
}
