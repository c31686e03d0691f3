package genleader

import (
	"bytes"
	"fmt"
	"maps"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/genleader/internal/ledger"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// A Versioned behaviour can change what a broadcast does from one release to the next. A group begins at version one. Once every replica
// has a higher version, the leader writes that into the log, and Election.Version returns it from that entry on. A replica that lacks the
// version in effect ends. The command "gendac group version" returns to a former version.
type Versioned interface {
	Behaviour
	// LatestVersion is the highest version that this program has. It must keep all lower ones, since a log may be replayed.
	LatestVersion() int
}

// Version is that of a [Versioned] behaviour at this point of the log.
func (e *Election) Version() int { return e.shell.group.Version() }

// Version is that of a [Versioned] behaviour, as far as this member has applied the log.
func (g *Group) Version() int { return g.appliedLedger().Version() }

func (g *Group) appliedLedger() ledger.Ledger {
	if l := g.ledger.Load(); l != nil {
		return *l
	}
	return ledger.Ledger{}
}

// A steward acts on the ledger entries of the log, and writes them while its member leads: see package ledger. It runs in the group's actor.
type steward struct {
	shell    *shell
	latest   int                   // the behaviour's LatestVersion; zero if it has no versions
	replicas map[string]replicaTag // by name, of linked members

	term     uint64 // in which this member was elected last
	proposed int    // the highest version in the log of that term

	processes processBook
	digests   digests

	typed     ledger.Typed // nil for a behaviour with callbacks
	types     ownTypes
	keepsTime bool // see package grouptime
	barrier   barrier
	schedule  schedule
}

// A stewardTask runs between the steps of the core.
type stewardTask func(*steward)

// IgnoreDeadLetterLogging keeps protoactor quiet if the group has ended first.
func (stewardTask) IgnoreDeadLetterLogging() {}

// A replicaTag is what each frame says of its sender.
type replicaTag struct {
	incarnation uint64
	process     uint64 // the incarnation of its process, in a declared group
	version     int
	takesOrders bool
	typesHash   uint64
	types       string // empty if they are this replica's
}

func newSteward(s *shell) steward {
	cfg := &s.group.cfg
	w := steward{shell: s, replicas: map[string]replicaTag{}}
	if versioned, is := cfg.Behaviour.(Versioned); is {
		w.latest = versioned.LatestVersion()
	}
	if typed, is := cfg.Behaviour.(ledger.Typed); is {
		w.typed, w.types = typed, ownTypesOf(typed)
		w.keepsTime = typed.TakesEntries()
	}
	w.processes.enabled = cfg.Host != nil && (w.typed == nil || !w.typed.IgnoresEndsOfProcesses())
	w.processes.relayed = map[uint64]Member{}
	w.digests.source, _ = cfg.Behaviour.(Digester)
	return w
}

// enabled is false for a group that needs no ledger, such as a dictionary.
func (w *steward) enabled() bool {
	return w.latest > 0 || w.processes.enabled || w.digests.source != nil
}

func (w *steward) leads() bool {
	return w.term != 0 && w.term == w.shell.core.leadingTerm() && w.shell.core.phase != Departed
}

// frame returns packets with this replica's tag.
func (w *steward) frame(to string, packets []*wire.Packet) *wire.Frame {
	frame := &wire.Frame{Packets: packets, Version: uint32(w.latest), TakesOrders: w.enabled(), TypesHash: w.types.hash}
	if theirs := w.replicas[to].typesHash; theirs != 0 && theirs != w.types.hash {
		frame.Types = w.types.described
	}
	if cfg := &w.shell.group.cfg; cfg.declared {
		frame.Process = cfg.Host.cfg.Self().Incarnation
	}
	if w.keepsTime {
		w.tellTime(frame)
	}
	return frame
}

// heard takes the tag of a frame.
func (w *steward) heard(from Member, frame *wire.Frame) {
	if w.keepsTime {
		w.hearTime(from, frame)
	}
	tag := replicaTag{incarnation: from.Incarnation, process: frame.GetProcess(), version: int(frame.GetVersion())}
	tag.takesOrders, tag.typesHash, tag.types = frame.GetTakesOrders(), frame.GetTypesHash(), string(frame.GetTypes())
	if w.enabled() && w.replicas[from.Name] != tag {
		w.replicas[from.Name] = tag
		if who := w.processOf(from); w.processes.fates[who] == judgedGone { // the process was only silent, and may end again
			w.meet(who)
		}
		w.review()
	}
}

// elected begins a term. All ledger entries of earlier terms are applied.
func (w *steward) elected(term uint64) {
	if !w.enabled() {
		return
	}
	applied := w.shell.group.appliedLedger()
	w.term, w.proposed, w.digests.changing = term, applied.Highest(), 0
	w.expectVersion(applied.Version())
	w.processes.begin(applied)
	for _, p := range applied.Ending {
		w.shell.group.tell(processGone{Member(p), ErrGone})
	}
	if w.keepsTime {
		w.shell.group.clock.Lead(time.Now(), w.pollOfClocks(), w.typed.Pending().LatestStamp)
	}
	w.shell.showProblem(&w.processes.putOff, "")
	w.review()
	w.stateChanged()
}

// stateChanged plans what a leader owes to a new state.
func (w *steward) stateChanged() {
	w.planDigest()
	w.planDue()
}

// viewChanged forgets the tags of members without a link, which may return with another release.
func (w *steward) viewChanged() {
	maps.DeleteFunc(w.replicas, func(name string, _ replicaTag) bool { return w.shell.core.peers.links[name] == 0 })
	w.review()
}

// review has a leader record new replicas, and the version and the types that all replicas have.
func (w *steward) review() {
	if !w.leads() {
		return
	}
	for replica, tag := range w.tags {
		if tag != (replicaTag{}) {
			w.meetReplica(replica)
		}
	}
	common := w.latest
	for _, tag := range w.tags {
		common = min(common, tag.version)
	}
	w.reviewTypes()
	if common > w.proposed && !w.barrier.isUp() {
		w.proposed = common
		w.expectVersion(common)
		w.write(&wire.Note{Version: uint32(common)})
	}
}

// tags yields each replica with its tag, which is zero if the replica has no link.
func (w *steward) tags(yield func(Member, replicaTag) bool) {
	c := w.shell.core
	for _, id := range c.members.memberIDs() {
		replica := c.members.memberOf(id)
		tag := w.replicas[replica.Name]
		if replica == c.self {
			tag = replicaTag{incarnation: replica.Incarnation, version: w.latest, takesOrders: true, typesHash: w.types.hash}
		} else if tag.incarnation != replica.Incarnation {
			tag = replicaTag{}
		}
		if !yield(replica, tag) {
			return
		}
	}
}

func (w *steward) expectVersion(version int) {
	if w.typed != nil {
		w.typed.Proposed(version)
	}
}

// write adds a ledger entry to the log, behind what the behaviour has said so far.
func (w *steward) write(note *wire.Note) {
	if record, err := proto.Marshal(&wire.Record{What: &wire.Record_Note{Note: note}}); err == nil { // names of members are UTF-8
		w.shell.said(noteWritten{term: w.term, record: record})
		w.shell.callbacks.unheard = true
		if ledger.ChangesDigests(note) {
			w.digests.changing++
		}
	}
}

// apply takes a ledger entry of the log, or the ledger of a snapshot. An error ends the replica.
func (w *steward) apply(e noted) error {
	if err := checkVersion(w.shell.group.cfg.Behaviour, e.ledger); err != nil {
		return err
	}
	if err := w.enter(e.note, e.ledger); err != nil {
		return err
	}
	if g := w.shell.group; e.note.GetOrder() != 0 {
		g.lastOrder.Store(e.note.GetOrder())
		w.shell.unfolded = true
		g.tell(foldLog{}) // so that no start replays what the order has undone
	}
	if ledger.ChangesDigests(e.note) {
		w.digests.changing = max(0, w.digests.changing-1)
		w.review()
		w.stateChanged()
	}
	w.compareDigest(e)
	return nil
}

// enter makes the behaviour agree with a ledger entry, and with the ledger after it.
func (w *steward) enter(note *wire.Note, after ledger.Ledger) error {
	g := w.shell.group
	if w.typed != nil && !bytes.Equal(after.Types, g.appliedLedger().Types) {
		w.typed.TakeTypes(after.Types)
		w.digests.audit = ledger.Audit{}
		w.shell.showProblem(&w.processes.putOff, "")
	}
	g.ledger.Store(&after)
	if note.GetState() == nil {
		return nil
	}
	state, err := restoreAll(bytes.NewReader(note.GetState()), g.cfg.Behaviour, 0)
	if err == nil {
		w.shell.install(state)
		w.shell.unfolded = true
	}
	return err
}

func checkVersion(b Behaviour, l ledger.Ledger) error {
	has := 1
	if versioned, is := b.(Versioned); is {
		has = max(has, versioned.LatestVersion())
	}
	if l.Version() > has {
		return fmt.Errorf("genleader: the group runs version %d of its behaviour, and this program has only version %d: start a release that has it", l.Version(), has)
	}
	return nil
}
