package entity

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/behaviours/process"
)

// A request with an id is normally stored once, with its answer. If its changes have to be stored before it is answered, a marker goes
// with them, so that it is never handled again. The answer then follows under lateID.
//
// A request with a tag may be repeated by a durable message, however late. So a copy of its reply is stored under the tag, with a time in
// the future, which Store.Forget spares. The sweep erases the copy once the message is gone.

var (
	errUnderWay = errors.New("entity: an earlier attempt is still being handled")

	errUncomparable = unknownOutcome("a member of release 0.4 has handled a request with this id and other bytes")

	errBegun = unknownOutcome("the request has changed the state, and its entity has ended before it answered")
)

// lateID is longer than any id of a caller.
func lateID(id string) string {
	return fmt.Sprintf("%s%s%03d", id, strings.Repeat("+", maxID-len(id)), len(id))
}

// recall keeps a request with an id from being handled twice. It closes the job if it has a remembered reply.
func (s *slot) recall(j *job, msg any) *refusal {
	j.digest = digestOf(j.name, j.body, msg)
	reused := func() *refusal { return failed(fmt.Errorf("%w: %q", ErrReusedID, j.id)) }
	if i := slices.IndexFunc(s.open, func(other *job) bool { return other != j && other.id == j.id }); i >= 0 {
		if !sameRequest(s.open[i].digest, j.digest) {
			return reused()
		}
		return uncertain(errUnderWay)
	}
	stored, r := s.remembered(j.tag, j.id)
	switch {
	case r != nil:
		return r
	case stored == nil && j.age > 0 && j.age+s.unit.clock()-j.came >= s.unit.Remember:
		return failed(fmt.Errorf("entity: the first attempt is older than the least time of Config.Remember, %v", s.unit.Remember))
	case stored == nil:
		return nil
	case mayBeSameRequest(stored.GetRequest(), j.digest):
		return failed(errUncomparable)
	case !sameRequest(stored.GetRequest(), j.digest):
		return reused()
	}
	if stored.GetOutcome() == wire.Outcome_OUTCOME_UNCERTAIN {
		if stored, r = s.remembered(j.tag, lateID(j.id)); r != nil {
			return r
		}
		if stored == nil {
			return failed(errBegun)
		}
	}
	if s.live != nil { // the write of that reply may have come after the actor's start
		s.live.verifiedAt = 0
	}
	j.Closed = true
	j.reply(reply{Type: stored.GetType(), Body: stored.GetBody(), Error: stored.GetError()})
	return nil
}

// remembered returns nil if nothing is stored under an id.
func (s *slot) remembered(tag delivery.Tag, id string) (*wire.Reply, *refusal) {
	value, r := s.findReply(tag, id)
	if value == nil || r != nil {
		return nil, r
	}
	stored := &wire.Reply{}
	if err := proto.Unmarshal(value, stored); err != nil {
		return nil, failed(fmt.Errorf("%w: the remembered reply to %q: %w", process.ErrBadReply, id, err))
	}
	return stored, nil
}

// findReply returns the value under an id, or its copy for a tag. It makes that copy if a request without the tag has come first.
func (s *slot) findReply(tag delivery.Tag, id string) (value []byte, r *refusal) {
	var err error
	if tag != "" {
		value, err = s.storedReply(tag.CopyID(id))
	}
	needsCopy := tag != "" && value == nil
	if err == nil && value == nil {
		value, err = s.storedReply(id)
	}
	if err != nil {
		return nil, s.unit.refusalOfRead(err)
	}
	if value == nil || !needsCopy || !s.endBatch() {
		return value, nil
	}
	record, err := s.load()
	if err == nil {
		s.stopClock()
		defer s.startClock()
		copied := s.unit.conn.CopyOfReply(tag, id, value)
		s.ids.add(copied)
		_, err = s.store(storage.Change{Key: s.key, Record: storage.Record{Version: record.Version}, Replies: []storage.Reply{copied}})
	}
	if err != nil {
		return nil, uncertain(err)
	}
	return value, nil
}

// appendReply appends the answer of a job, or its marker, as it is stored.
func (s *slot) appendReply(all []storage.Reply, j *job, r reply) []storage.Reply {
	now := s.unit.conn.ReplyStamp()
	stored := storage.Reply{ID: j.id, At: now, Value: wire.AppendRemembered(r.Append(nil), j.digest, now.UnixMicro())}
	if j.IsMarked() {
		stored.ID = lateID(j.id)
	}
	if j.tag != "" {
		copied := s.unit.conn.CopyOfReply(j.tag, stored.ID, stored.Value)
		s.ids.add(copied)
		all = append(all, copied)
	}
	s.ids.add(stored)
	return append(all, stored)
}
