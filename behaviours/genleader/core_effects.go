package genleader

import (
	"fmt"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/gendac/gendac/behaviours/genleader/internal/ledger"
	"github.com/gendac/gendac/behaviours/genleader/internal/room"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

type effect = room.Effect

type (
	// send hands packets to the transport, which may lose them.
	send struct {
		to      string
		packets []*wire.Packet
	}
	// flush asks for a flushed event behind everything that is in the mailbox now. With gather, callers who can run come
	// first.
	flush struct{ gather bool }
	// setTimer replaces the one timer; a zero time stops it.
	setTimer struct{ at time.Time }
	// ask calls HandleLeaderCall or HandleLeaderCast and answers with handled.
	ask struct {
		term    uint64
		from    From
		request []byte
		cast    bool
		caller  Member // the sender as the behaviour knows it, set by the shell
		session uint64 // see Kind.Session; zero: none
	}
	// apply is one broadcast of an applyMany: it calls FromLeader, and with a seq also answers that local caller.
	apply struct {
		index    uint64
		message  []byte
		seq      uint64
		reply    []byte
		hasReply bool

		thinCaller string // the name of the thin member whose call seq is; empty: a local caller's
	}
	// applyMany applies broadcasts that follow each other.
	applyMany struct{ broadcasts []apply }
	// elected calls Elected and answers with synced.
	elected struct {
		term   uint64
		joiner *Member
	}
	// surrender calls Surrendered.
	surrender struct {
		leader Member
		sync   []byte
	}
	// memberDown calls HandleDown and answers with handled.
	memberDown struct {
		term   uint64
		who    Member
		reason error
		judged bool // who is one of the ledger's processes, and not a replica that the group has seen end
	}
	// resolve answers a local caller.
	resolve struct {
		seq   uint64
		reply []byte
		err   error
	}
	// readable answers a local reader with the index to read from.
	readable struct {
		seq   uint64
		index uint64
		err   error
	}
	// transferred answers a local caller of transferAsked.
	transferred struct {
		seq uint64
		err error
	}
	// released answers a local caller of releaseAsked.
	released struct {
		seq uint64
		err error
	}
	// advanced says that the log is applied here up to index.
	advanced struct{ index uint64 }
	// renumbered gives this member's links another incarnation.
	renumbered struct{ self Member }
	// happened tells of something, inspected answers an inspecting.
	happened  struct{ what Event }
	inspected struct {
		ask uint64
		is  Inspection
	}
	// announce publishes a changed view.
	announce struct{ view View }
	// departed ends an orderly departure; fail ends the instance.
	departed struct{}
	fail     struct{ reason error }
)

type (
	// askLocal calls HandleCall and answers with localAnswered.
	askLocal struct {
		from    Member
		seq     uint64
		request []byte
	}
	// gathered answers a local caller of askedAll.
	gathered struct {
		seq     uint64
		answers Answers
		err     error
	}
)

type (
	// save has a write stored and answers with saved; many may be answered with one.
	save struct {
		seq   uint64
		write Write
	}
	// restoreKept installs the state of the snapshot that was kept.
	restoreKept struct{}
	// keepImage has a snapshot of this member's stored, with the behaviour's state as of now, and answers with imageKept.
	keepImage struct{ snapshot *raftpb.Snapshot }
)

func (send) Effect()              {}
func (flush) Effect()             {}
func (setTimer) Effect()          {}
func (*ask) Effect()              {}
func (*applyMany) Effect()        {}
func (elected) Effect()           {}
func (surrender) Effect()         {}
func (memberDown) Effect()        {}
func (resolve) Effect()           {}
func (readable) Effect()          {}
func (transferred) Effect()       {}
func (released) Effect()          {}
func (advanced) Effect()          {}
func (renumbered) Effect()        {}
func (happened) Effect()          {}
func (inspected) Effect()         {}
func (announce) Effect()          {}
func (departed) Effect()          {}
func (fail) Effect()              {}
func (askLocal) Effect()          {}
func (gathered) Effect()          {}
func (save) Effect()              {}
func (restoreKept) Effect()       {}
func (keepImage) Effect()         {}
func (e send) String() string     { return "send " + e.to + ":" + describeAll(e.packets) }
func (flush) String() string      { return "flush" }
func (e setTimer) String() string { return "timer" }
func (e *ask) String() string     { return fmt.Sprintf("ask %v %q", e.from, e.request) }

func (e *applyMany) String() string {
	text := "apply"
	for _, b := range e.broadcasts {
		text += fmt.Sprintf(" %d %q", b.index, b.message)
	}
	return text
}

func (e elected) String() string {
	return fmt.Sprintf("elected in term %d joiner=%v", e.term, e.joiner)
}

func (e surrender) String() string { return fmt.Sprintf("surrender to %v %q", e.leader, e.sync) }

func (e memberDown) String() string {
	return fmt.Sprintf("member down %v: %v", e.who, e.reason)
}

func (e resolve) String() string { return fmt.Sprintf("resolve %d %q %v", e.seq, e.reply, e.err) }

func (e readable) String() string    { return fmt.Sprintf("read %d from %d %v", e.seq, e.index, e.err) }
func (e transferred) String() string { return fmt.Sprintf("transferred %d %v", e.seq, e.err) }
func (e released) String() string    { return fmt.Sprintf("released %d %v", e.seq, e.err) }
func (e advanced) String() string    { return fmt.Sprintf("applied up to %d", e.index) }
func (e renumbered) String() string  { return "renumbered " + e.self.String() }
func (e happened) String() string    { return "happened: " + e.what.String() }
func (e inspected) String() string   { return "inspected" }
func (e announce) String() string    { return "announce " + e.view.String() }
func (departed) String() string      { return "departed" }
func (e fail) String() string        { return fmt.Sprintf("fail: %v", e.reason) }
func (e askLocal) String() string    { return fmt.Sprintf("ask %d of %v %q", e.seq, e.from, e.request) }

func (e gathered) String() string {
	return fmt.Sprintf("gathered %d: %d good, %d failed %v", e.seq, len(e.answers.Good), len(e.answers.Failed), e.err)
}

func (e save) String() string {
	return fmt.Sprintf("save %d: %d entries, term %d", e.seq, len(e.write.Entries), e.write.State.GetTerm())
}

func (restoreKept) String() string { return "restore what was kept" }

func (e keepImage) String() string {
	return fmt.Sprintf("keep image at %d", e.snapshot.GetMetadata().GetIndex())
}

// retimed says which timing is in effect from now on.
type retimed struct{ timing Timing }

func (retimed) Effect()          {}
func (e retimed) String() string { return fmt.Sprintf("timing %v", e.timing) }

// noted carries the current ledger, and the ledger entry that has changed it. After a snapshot, that entry is nil.
type noted struct {
	note   *wire.Note
	ledger ledger.Ledger
}

func (noted) Effect()          {}
func (e noted) String() string { return fmt.Sprintf("ledger %v", e.ledger) }
