package genleader

import (
	"fmt"
	"maps"

	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/genleader/internal/ledger"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// A Versioned behaviour can change what a broadcast does from one release to the next. A group begins at version one. Once every replica
// has a higher version, the leader writes that into the log, and Election.Version returns it from that entry on. A replica that lacks the
// version in effect ends.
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

// A steward acts on the notes of the log, and writes them while its member leads: see package ledger. It runs in the group's actor.
type steward struct {
	shell    *shell
	latest   int                   // the behaviour's LatestVersion; zero if it has no versions
	replicas map[string]replicaTag // by name, of linked members

	term     uint64 // in which this member was elected last
	proposed int    // the highest version in the log of that term

	processes processBook
	digests   digests
}

// A replicaTag is what each frame says of its sender.
type replicaTag struct {
	incarnation uint64
	process     uint64 // the incarnation of its process, in a declared group
	version     int
}

func newSteward(s *shell) steward {
	cfg := &s.group.cfg
	w := steward{shell: s, replicas: map[string]replicaTag{}}
	if versioned, is := cfg.Behaviour.(Versioned); is {
		w.latest = versioned.LatestVersion()
	}
	indifferent, may := cfg.Behaviour.(ledger.Indifferent)
	w.processes.enabled = cfg.Host != nil && (!may || !indifferent.IgnoresEndsOfProcesses())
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
func (w *steward) frame(packets []*wire.Packet) *wire.Frame {
	frame := &wire.Frame{Packets: packets, Version: uint32(w.latest)}
	if cfg := &w.shell.group.cfg; cfg.declared {
		frame.Process = cfg.Host.cfg.Self().Incarnation
	}
	return frame
}

// heard takes the tag of a frame.
func (w *steward) heard(from Member, frame *wire.Frame) {
	tag := replicaTag{incarnation: from.Incarnation, process: frame.GetProcess(), version: int(frame.GetVersion())}
	if w.enabled() && w.replicas[from.Name] != tag {
		w.replicas[from.Name] = tag
		w.review()
	}
}

// elected begins a term. All notes of earlier terms are applied.
func (w *steward) elected(term uint64) {
	if !w.enabled() {
		return
	}
	applied := w.shell.group.appliedLedger()
	w.term, w.proposed = term, applied.Version()
	w.processes.begin(applied)
	w.review()
	w.planDigest()
}

// viewChanged forgets the tags of members without a link, which may return with another release.
func (w *steward) viewChanged() {
	maps.DeleteFunc(w.replicas, func(name string, _ replicaTag) bool { return w.shell.core.peers.links[name] == 0 })
	w.review()
}

// review has a leader note new replicas, and a version that all replicas have.
func (w *steward) review() {
	if !w.leads() {
		return
	}
	c, common := w.shell.core, w.latest
	for _, id := range c.members.memberIDs() {
		replica := c.members.memberOf(id)
		switch tag := w.replicas[replica.Name]; {
		case replica == c.self:
			w.meetReplica(replica)
		case tag.incarnation == replica.Incarnation:
			w.meetReplica(replica)
			common = min(common, tag.version)
		default:
			common = 0
		}
	}
	if common > w.proposed {
		w.proposed = common
		w.write(&wire.Note{Version: uint32(common)})
	}
}

// write adds a note to the log, behind what the behaviour has said so far.
func (w *steward) write(note *wire.Note) {
	if record, err := proto.Marshal(&wire.Record{What: &wire.Record_Note{Note: note}}); err == nil { // names of members are UTF-8
		w.shell.said(noteWritten{term: w.term, record: record})
		w.shell.callbacks.unheard = true
	}
}

// apply takes a note of the log, or the ledger of a snapshot. An error ends the replica.
func (w *steward) apply(e noted) error {
	if err := checkVersion(w.shell.group.cfg.Behaviour, e.ledger); err != nil {
		return err
	}
	w.shell.group.ledger.Store(&e.ledger)
	w.compareDigest(e)
	return nil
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
