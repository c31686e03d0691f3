package snapshots

import (
	"fmt"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/gendac/gendac/behaviours/genleader/internal/room"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// A Receiver has the snapshot that a member is being sent. Its chunks go to the behaviour's Restore. Raft hears of the snapshot only when
// Restore has read all of it, and it is installed only if Raft takes it up. Until then the member keeps its state.
type Receiver struct {
	lastID     *uint64
	incoming   *incoming
	installing *incoming // Raft has been told of this snapshot
	installed  Name
	tendAt     time.Time
}

// A Name tells a stream from all others.
type Name struct {
	From room.Member
	ID   uint64 // the sender's id of the image
}

// Incoming describes the snapshot that is being received.
type Incoming struct {
	Name
	Term           uint64
	Received, Used uint64 // numbers of chunks
}

type incoming struct {
	Incoming
	image   uint64
	message *raftpb.Message
	last    bool // the last chunk has come
	missed  bool // the leader knows that chunks are missing
	heardAt time.Time
}

// Incoming returns the snapshot that is being received, if any.
func (r *Receiver) Incoming() (Incoming, bool) {
	if r.incoming == nil {
		return Incoming{}, false
	}
	return r.incoming.Incoming, true
}

// Busy reports whether a snapshot is being received or installed.
func (r *Receiver) Busy() bool { return r.incoming != nil || r.installing != nil }

// Deadline is when Tend has something to do.
func (r *Receiver) Deadline() time.Time { return r.tendAt }

// Offered begins to receive a snapshot from the leader of this very term. A later offer takes the place of an earlier one.
func (r *Receiver) Offered(m room.Moment, name Name, offer *raftpb.Message) []room.Effect {
	if m.Term != offer.GetTerm() || m.Leader != offer.GetFrom() {
		return []room.Effect{name.tell(wire.Progress_UNKNOWN)}
	}
	out := r.drop()
	*r.lastID++
	r.incoming = &incoming{Incoming: Incoming{Name: name, Term: m.Term}, image: *r.lastID, message: offer, heardAt: m.Now}
	r.tendAt = room.Earlier(r.tendAt, m.Now.Add(patience*m.Election))
	return append(out, Receive{ID: r.incoming.image})
}

// find returns the stream that a leader speaks of, or else what the leader is told about it.
func (r *Receiver) find(now time.Time, name Name) (*incoming, []room.Effect) {
	switch {
	case r.incoming != nil && r.incoming.Name == name:
		r.incoming.heardAt = now
		return r.incoming, nil
	case r.installed == name:
		return nil, []room.Effect{name.tell(wire.Progress_DONE)} // the first such answer was lost
	case r.installing != nil && r.installing.Name == name:
		return nil, nil
	default:
		return nil, []room.Effect{name.tell(wire.Progress_UNKNOWN)}
	}
}

// ChunkCame passes the next chunk on, and reports each gap once.
func (r *Receiver) ChunkCame(now time.Time, name Name, chunk *wire.Chunk) []room.Effect {
	in, answer := r.find(now, name)
	if in == nil || in.last || chunk.GetNumber() < in.Received {
		return answer
	}
	isWhole := Checksum(chunk.GetData()) == chunk.GetCrc()
	if !isWhole || chunk.GetNumber() > in.Received || in.Received-in.Used >= MaxWindow {
		if in.missed {
			return nil
		}
		in.missed = true
		return in.answer(true)
	}
	in.missed = false
	in.Received++
	in.last = chunk.GetLast()
	return []room.Effect{Feed{ID: in.image, Data: chunk.GetData(), Last: in.last}}
}

// Asked answers the sender's question. Whatever was sent before the question has come or never will.
func (r *Receiver) Asked(now time.Time, name Name) []room.Effect {
	in, answer := r.find(now, name)
	if in == nil {
		return answer
	}
	return in.answer(!in.last)
}

// Reads reports whether an image is the one that is being received.
func (r *Receiver) Reads(image uint64) bool { return r.incoming != nil && r.incoming.image == image }

// ChunkUsed records that Restore has taken up one more chunk.
func (r *Receiver) ChunkUsed(image uint64) []room.Effect {
	if !r.Reads(image) {
		return nil
	}
	r.incoming.Used++
	return r.incoming.answer(false)
}

// Complete records that Restore has read all of the incoming snapshot, and returns the message for Raft. Install or Overtaken follows.
func (r *Receiver) Complete() (*raftpb.Message, []room.Effect) {
	out := r.Overtaken()
	r.installing, r.incoming = r.incoming, nil
	return r.installing.message, out
}

// Install replaces the member's state, because Raft has taken up the snapshot of that index.
func (r *Receiver) Install(index uint64) ([]room.Effect, error) {
	if r.installing == nil || r.installing.message.GetSnapshot().GetMetadata().GetIndex() != index {
		return nil, fmt.Errorf("genleader: raft took up a snapshot at %d that nobody has read", index)
	}
	return r.finish(Install{ID: r.installing.image}), nil
}

// Overtaken drops a complete snapshot that Raft has not taken up, since the log has got the member there meanwhile.
func (r *Receiver) Overtaken() []room.Effect {
	if r.installing == nil {
		return nil
	}
	return r.finish(Drop{ID: r.installing.image})
}

func (r *Receiver) finish(last room.Effect) []room.Effect {
	r.installed, r.installing = r.installing.Name, nil
	return []room.Effect{last, r.installed.tell(wire.Progress_DONE)}
}

// Tend gives up on a sender that has been silent for long.
func (r *Receiver) Tend(m room.Moment) []room.Effect {
	if !room.Passed(&r.tendAt, m.Now) || r.incoming == nil {
		return nil
	}
	if until := r.incoming.heardAt.Add(patience * m.Election); m.Now.Before(until) {
		r.tendAt = until
		return nil
	}
	return r.drop()
}

// Abandon ends the incoming snapshot if it has become pointless.
func (r *Receiver) Abandon(isPointless func(Incoming) bool) []room.Effect {
	if r.incoming == nil || !isPointless(r.incoming.Incoming) {
		return nil
	}
	return r.drop()
}

func (r *Receiver) drop() []room.Effect {
	in := r.incoming
	if in == nil {
		return nil
	}
	r.incoming = nil
	return []room.Effect{Drop{ID: in.image}, in.tell(wire.Progress_UNKNOWN)}
}

func (in *incoming) answer(lost bool) []room.Effect {
	return []room.Effect{in.progress(&wire.Progress{Received: in.Received, Used: in.Used, Lost: lost})}
}

func (n Name) tell(state wire.Progress_State) room.Effect {
	return n.progress(&wire.Progress{State: state})
}

func (n Name) progress(p *wire.Progress) room.Effect {
	return post(n.From, n.ID, &wire.Stream{What: &wire.Stream_Progress{Progress: p}})
}
