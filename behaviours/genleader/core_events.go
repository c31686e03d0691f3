package genleader

import (
	"fmt"
	"time"

	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// input is one event and the instant at which the shell saw it.
type input struct {
	at    time.Time
	slept time.Duration // for how long the machine has been suspended in all
	event event
}

type event interface {
	event()
	String() string
}

type (
	// started is the first event of an incarnation.
	started struct{}
	// linkUp and linkDown are the transport's word on one peer; refused means that its process is known to be gone.
	linkUp   struct{ member Member }
	linkDown struct {
		member  Member
		refused bool
	}
	// provenEnd says that nothing of a process runs any more.
	provenEnd struct{ member Member }
	// linkSilent says that nothing was heard of a linked peer since then. It is told only to groups that may hibernate.
	linkSilent struct {
		member Member
		since  time.Time
	}
	// received is one frame of a linked peer.
	received struct {
		from    Member
		packets []*wire.Packet
	}
	// called is a local caller's leader call; seq is this member's own. With only, it is for that term of this member. A cast is
	// a call for which nobody waits.
	called struct {
		seq      uint64
		only     uint64
		request  []byte
		deadline time.Time
		cast     bool
		session  uint64 // see Kind.Session; zero: none
	}
	// arrived is what callers have said since the last time, in their order.
	arrived struct{ calls []called }
	// abandoned says that the caller of seq waits no longer.
	abandoned struct{ seq uint64 }
	// transferAsked is a local caller's command to make a member of that name lead.
	transferAsked struct {
		seq  uint64
		name string
	}
	// withheld says who is to get no leases in that term, instead of who was to get none before.
	withheld struct {
		term    uint64
		members []Member
	}
	// readAsked is a local caller's question for an index to read from.
	readAsked struct{ seq uint64 }
	// handled is what the behaviour answered to an ask of that term.
	handled struct {
		term   uint64
		from   From
		answer Answer
	}
	// synced is what the behaviour's Elected returned, for all or for one joiner.
	synced struct {
		term uint64
		to   *Member
		sync []byte
	}
	// nominated says who may vote from now on, and how many.
	nominated struct {
		candidates []string
		maxVoters  int
		belong     []string // sorted; nil: anybody
		domains    domains
		founds     bool
		lasting    bool
		thin       []Member // by name
	}
	// inspecting asks for an inspection under that number.
	inspecting struct{ ask uint64 }
	// unsent says that the transport has refused these packets.
	unsent struct {
		to      string
		packets []*wire.Packet
	}
	// behaved is what the behaviour said in one turn: handled and synced, in its order.
	behaved struct{ events []event }
	// releaseAsked is a local caller's wish that this member give up its vote; releaseWithdrawn is that it keep it after all.
	releaseAsked     struct{ seq uint64 }
	releaseWithdrawn struct{}
	// leaving asks for an orderly departure.
	leaving struct{}
	// flushed says that everything which was in the mailbox at the time of a flush has been stepped, but for what the
	// behaviour said meanwhile.
	flushed struct{ said []event }
	// woke says that the timer rang.
	woke struct{}
)

func (started) event()              {}
func (linkUp) event()               {}
func (provenEnd) event()            {}
func (linkDown) event()             {}
func (linkSilent) event()           {}
func (received) event()             {}
func (called) event()               {}
func (abandoned) event()            {}
func (arrived) event()              {}
func (readAsked) event()            {}
func (handled) event()              {}
func (synced) event()               {}
func (behaved) event()              {}
func (inspecting) event()           {}
func (unsent) event()               {}
func (leaving) event()              {}
func (flushed) event()              {}
func (woke) event()                 {}
func (transferAsked) event()        {}
func (withheld) event()             {}
func (nominated) event()            {}
func (releaseAsked) event()         {}
func (releaseWithdrawn) event()     {}
func (started) String() string      { return "started" }
func (e linkUp) String() string     { return "link up " + e.member.String() }
func (e provenEnd) String() string  { return fmt.Sprintf("proven end of %v", e.member) }
func (e linkDown) String() string   { return fmt.Sprintf("link down %v refused=%v", e.member, e.refused) }
func (e linkSilent) String() string { return "link silent " + e.member.String() }
func (e received) String() string   { return fmt.Sprintf("from %v:%s", e.from, describeAll(e.packets)) }
func (e abandoned) String() string  { return fmt.Sprintf("abandon %d", e.seq) }
func (e readAsked) String() string  { return fmt.Sprintf("read %d", e.seq) }
func (e handled) String() string    { return fmt.Sprintf("handled %v in term %d", e.from, e.term) }

func (e called) String() string {
	if e.cast {
		return fmt.Sprintf("cast %q", e.request)
	}
	return fmt.Sprintf("call %d %q", e.seq, e.request)
}

func (e arrived) String() string { return "arrived:" + listed(e.calls) }
func (e behaved) String() string { return "behaved:" + listed(e.events) }
func (e flushed) String() string { return "flushed" + listed(e.said) }

func listed[E event](events []E) string {
	text := ""
	for _, each := range events {
		text += " " + each.String()
	}
	return text
}

func (e synced) String() string   { return fmt.Sprintf("sync %q of term %d", e.sync, e.term) }
func (inspecting) String() string { return "inspect" }
func (e unsent) String() string   { return "unsent to " + e.to + ":" + describeAll(e.packets) }
func (leaving) String() string    { return "leave" }
func (woke) String() string       { return "woke" }

func (e withheld) String() string {
	return fmt.Sprintf("withheld in term %d from %v", e.term, e.members)
}

func (e nominated) String() string {
	return fmt.Sprintf("candidates %q, %d vote", e.candidates, e.maxVoters)
}

func (e transferAsked) String() string  { return fmt.Sprintf("transfer %d to %s", e.seq, e.name) }
func (e releaseAsked) String() string   { return fmt.Sprintf("release %d", e.seq) }
func (releaseWithdrawn) String() string { return "keep the vote" }

// Events of snapshots; see package snapshots.
type (
	// chunkRead is the next piece of a stream's image; imageFailed says that there will be none. With fatal, the behaviour
	// panicked.
	chunkRead struct {
		stream uint64
		data   []byte
		last   bool
	}
	imageFailed struct {
		stream uint64
		err    error
		fatal  bool
	}
	// chunkUsed says that Restore has taken up one more chunk; imageRead that it has read everything, or with an error that
	// it has refused what it read.
	chunkUsed struct{ id uint64 }
	imageRead struct {
		id  uint64
		err error
	}
)

func (chunkRead) event()   {}
func (imageFailed) event() {}
func (chunkUsed) event()   {}
func (imageRead) event()   {}

func (e chunkRead) String() string {
	return fmt.Sprintf("chunk of stream %d read, last=%v", e.stream, e.last)
}

func (e imageFailed) String() string { return fmt.Sprintf("stream %d: %v", e.stream, e.err) }
func (e chunkUsed) String() string   { return fmt.Sprintf("chunk of image %d used", e.id) }
func (e imageRead) String() string   { return fmt.Sprintf("image %d read: %v", e.id, e.err) }

type (
	// saved says that every write up to seq is on disk, or that one of them is not and never will be.
	saved struct {
		seq uint64
		err error
	}
	// imageKept says what became of a keepImage.
	imageKept struct {
		index uint64
		size  uint64
		err   error
	}
)

func (saved) event()               {}
func (imageKept) event()           {}
func (e saved) String() string     { return fmt.Sprintf("saved %d %v", e.seq, e.err) }
func (e imageKept) String() string { return fmt.Sprintf("image at %d kept %v", e.index, e.err) }

type (
	// askedAll is a local caller's question to the instances of all candidates.
	askedAll struct {
		seq     uint64
		request []byte
	}
	// localAnswered is what the behaviour's HandleCall returned to a question of some member's.
	localAnswered struct {
		from  Member
		seq   uint64
		reply []byte
		err   error
	}
)

func (askedAll) event()           {}
func (localAnswered) event()      {}
func (e askedAll) String() string { return fmt.Sprintf("ask all %d %q", e.seq, e.request) }

func (e localAnswered) String() string {
	return fmt.Sprintf("answer of %d for %v: %q %v", e.seq, e.from, e.reply, e.err)
}

// timingWanted says which timing this member proposes from now on.
type timingWanted struct{ timing Timing }

func (timingWanted) event()           {}
func (e timingWanted) String() string { return fmt.Sprintf("wants timing %v", e.timing) }

// noteWritten is an encoded ledger entry that the leader of that term adds to the log. Until it is applied, it counts as a broadcast under way.
type noteWritten struct {
	term   uint64
	record []byte
}

func (noteWritten) event()           {}
func (e noteWritten) String() string { return fmt.Sprintf("note in term %d", e.term) }
