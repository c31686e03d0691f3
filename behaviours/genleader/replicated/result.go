package replicated

import (
	"bytes"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"sync"

	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/genleader/internal/farerror"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
	"github.com/gendac/gendac/behaviours/plumbing/outcome"
	"github.com/gendac/gendac/behaviours/process"
)

// A callID begins each broadcast, and says who wants its result. It is zero for nobody, thinCall, or one that a replica's callers have made.
type callID [16]byte

var thinCall = callID{15: 1}

// These callIDs say more about a waiter: see waiter.
var (
	confirmingCall  = callID{15: 2} // the caller will say whether the answer has arrived
	undeliveredCall = callID{15: 3} // the answer has not arrived
	takeBackPrefix  = [8]byte{7: 1} // the index of a waiter follows, and the body is its IfGivenUp
)

func takingBack(waiter uint64) (id callID) {
	binary.BigEndian.PutUint64(id[copy(id[:], takeBackPrefix[:]):], waiter)
	return id
}

// takesBack is the inverse of takingBack, and zero for any other callID.
func (id callID) takesBack() (waiter uint64) {
	if [8]byte(id[:]) != takeBackPrefix {
		return 0
	}
	return binary.BigEndian.Uint64(id[len(takeBackPrefix):])
}

// callers hands the errors of apply to the callers on the same member as they are.
type callers struct {
	prefix [8]byte // of their callIDs

	mu       sync.Mutex
	count    uint64
	failures map[callID]error // has the calls that wait
}

func newCallers() *callers {
	c := &callers{failures: map[callID]error{}}
	rand.Read(c.prefix[:])
	return c
}

func (c *callers) owns(id callID) bool { return [8]byte(id[:]) == c.prefix }

func (c *callers) begin() (id callID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.count++
	binary.BigEndian.PutUint64(id[copy(id[:], c.prefix[:]):], c.count)
	c.failures[id] = nil
	return id
}

func (c *callers) fail(id callID, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if _, waits := c.failures[id]; waits {
		c.failures[id] = err
	}
}

func (c *callers) failure(id callID) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.failures[id]
}

func (c *callers) end(id callID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.failures, id)
}

// The last byte of a result says what is before it. Without one of these, it is the text of a leader's refusal.
const (
	replyTag       = iota // an encoded reply
	ownErrorTag           // nothing: callers has the error
	packedErrorTag        // a wire.Failure
	waitTag               // the index of a waiter, in big-endian
	noWaiterTag           // nothing: the waiter has ended
)

func waitResult(index uint64) []byte {
	return append(binary.BigEndian.AppendUint64(nil, index), waitTag)
}

func parseWait(result []byte) (index uint64, waits bool) {
	if len(result) != 8+1 || result[8] != waitTag {
		return 0, false
	}
	return binary.BigEndian.Uint64(result), true
}

// result encodes what apply has returned. That copies the reply, which may point into the state.
func (m *machine[Req, Reply]) result(id callID, reply Reply, failure error) []byte {
	if failure == nil {
		data, err := m.replies.lenient(&reply)
		if err == nil {
			return append(data, replyTag)
		}
		failure = fmt.Errorf("replicated: the request was applied, but its reply is lost: %w", err)
	}
	if id != thinCall {
		m.callers.fail(id, failure)
		return []byte{ownErrorTag}
	}
	data, _ := proto.Marshal(farerror.Pack(failure)) // it has only bytes
	return append(data, packedErrorTag)
}

func (m *machine[Req, Reply]) readResult(id callID, result []byte) (reply Reply, err error) {
	last := len(result) - 1
	switch {
	case last < 0 || result[last] > packedErrorTag:
		err = fmt.Errorf("replicated: the leader has refused the request: %s", result)
	case result[last] == replyTag:
		if err = decode(result[:last], &reply); err != nil {
			err = fmt.Errorf("replicated: the request was applied, but this program cannot read its reply: %w", err)
		}
	case result[last] == ownErrorTag:
		err = m.callers.failure(id)
	default:
		failure := &wire.Failure{}
		if err = proto.Unmarshal(result[:last], failure); err == nil {
			err = farerror.Unpack(failure)
		}
	}
	return reply, err
}

// kindOfResult takes the error that readResult has returned for a result.
func kindOfResult(result []byte, err error) outcome.Kind {
	if err == nil {
		return outcome.Answered
	}
	if _, panicked := errors.AsType[*process.PanicError](err); panicked {
		return outcome.Crashed
	}
	if bytes.HasSuffix(result, []byte{ownErrorTag}) || bytes.HasSuffix(result, []byte{packedErrorTag}) {
		return outcome.Rejected
	}
	return outcome.Broken
}
