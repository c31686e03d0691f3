package replicated

import (
	"encoding/binary"
	"fmt"
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
)

// A broadcast is a callID, perhaps a stamp, and a body: an encoded request or a command. It is a stored format. It has stamps
// and commands only once a function that takes an Entry has been in effect.
type broadcast struct {
	id     callID
	time   int64 // the group's time, in Unix nanoseconds; zero without a stamp
	caller genleader.Member
	body   []byte
}

// A stamp is stampTag; then the time, the caller's incarnation and the length of its name, in big-endian; then the name.
const (
	stampTag  = 1
	stampSize = 1 + 8 + 8 + 2
)

// A verb begins a command, and the index of a waiter follows in big-endian. No encoded request begins with one.
type verb byte

const (
	collectVerb verb = iota + 2
	leaveVerb
	dismissVerb
	timerVerb // applies the request of the earliest timer, if that is due
)

func command(v verb, waiter uint64) []byte {
	return binary.BigEndian.AppendUint64([]byte{byte(v)}, waiter)
}

func parseCommand(body []byte) (v verb, waiter uint64, is bool) {
	if len(body) != 1+8 || verb(body[0]) < collectVerb || verb(body[0]) > timerVerb {
		return 0, 0, false
	}
	return verb(body[0]), binary.BigEndian.Uint64(body[1:]), true
}

func unstamped(id callID, body []byte) []byte { return slices.Concat(id[:], body) }

func stamped(id callID, at time.Time, caller genleader.Member, body []byte) []byte {
	msg := append(make([]byte, 0, len(id)+stampSize+len(caller.Name)+len(body)), id[:]...)
	msg = binary.BigEndian.AppendUint64(append(msg, stampTag), uint64(at.UnixNano()))
	msg = binary.BigEndian.AppendUint64(msg, caller.Incarnation)
	msg = binary.BigEndian.AppendUint16(msg, uint16(len(caller.Name)))
	return append(append(msg, caller.Name...), body...)
}

// parseBroadcast takes what a leader has accepted.
func parseBroadcast(msg []byte) broadcast {
	b := broadcast{id: callID(msg), body: msg[len(callID{}):]}
	if stamp := b.body; stamp[0] == stampTag {
		end := stampSize + int(binary.BigEndian.Uint16(stamp[17:]))
		b.time, b.body = int64(binary.BigEndian.Uint64(stamp[1:])), stamp[end:]
		b.caller = genleader.Member{Name: string(stamp[stampSize:end]), Incarnation: binary.BigEndian.Uint64(stamp[9:])}
	}
	return b
}

// maxRequest bounds an encoded request, since a large entry of the log holds up the leader's heartbeats.
const maxRequest = 4 << 20

// message returns what a caller sends to the leader.
func (m *machine[Req, Reply]) message(id callID, request Req) ([]byte, error) {
	body, err := m.requests.request(&request)
	if err != nil {
		return nil, fmt.Errorf("replicated: the request: %w", err)
	}
	if len(body) > maxRequest {
		return nil, fmt.Errorf("replicated: the request has %d bytes as JSON, and the limit is %d: %w", len(body), maxRequest, genleader.ErrTooLarge)
	}
	return unstamped(id, body), nil
}
