package genleader

import (
	"cmp"
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/genleader/internal/ledger"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// A processBook makes sure that HandleDown comes for every process that the behaviour of a hosted group may know.
//
//  1. The leader records a process before the behaviour sees its first call or cast, so that entry precedes any broadcast that names it.
//  2. The leader records its end behind the broadcast of HandleDown. If that is lost, the next leader still lists the process.
//  3. The Host judges the listed processes. The group itself reports the replicas that it sees end.
//  4. In a declared group a replica restarts within its process. There the behaviour is told of processes, and never of replicas.
//  5. Each listing of a process begins a session. The behaviour sees no call that is bound to an earlier one.
//  6. In a declared group, the leader announces an end before HandleDown. If the record of 2 is lost, the next leader reports the process
//     again even if it is back, so no session outlasts its HandleDown.
type processBook struct {
	enabled  bool
	fates    map[Member]fate   // as of the end of this leader's log
	sessions map[Member]uint64 // the sessions of the listed processes, as of the end of this leader's log
	ended    []Member          // the processes whose fate is an end, the oldest first
	relayed  map[uint64]Member // the thin callers of this member's pending calls, by sequence number
	putOff   string            // why a typed behaviour has refused an end, which the Host keeps reporting
}

type fate uint8

const (
	unmet fate = iota
	listedProcess
	seenToEnd // by the group
	judgedGone
)

// processGone is the message of Host.ReportGone.
type processGone struct {
	who    Member
	reason error
}

func (b *processBook) begin(applied ledger.Ledger) {
	b.fates, b.ended = map[Member]fate{}, nil
	b.sessions = map[Member]uint64{}
	for _, p := range applied.Processes {
		b.sessions[Member(p)] = applied.Session(p)
		b.fates[Member(p)] = listedProcess
	}
}

// hasEnded reports whether a call is bound to a session that its process no longer has.
func (b *processBook) hasEnded(who Member, session uint64) bool {
	return session != 0 && b.enabled && b.sessions[who] != session
}

// keptEnds is how many ends a leader remembers, so that a second report of one does not call HandleDown again.
const keptEnds = 1024

func (b *processBook) end(who Member, how fate) {
	b.fates[who], b.ended = how, append(b.ended, who)
	delete(b.sessions, who)
	if len(b.ended) <= keptEnds {
		return
	}
	if oldest := b.ended[0]; b.fates[oldest] != listedProcess {
		delete(b.fates, oldest)
	}
	b.ended = b.ended[1:]
}

// processOf returns what the behaviour knows a replica as.
func (w *steward) processOf(replica Member) Member {
	g := w.shell.group
	switch tag := w.replicas[replica.Name]; {
	case g.cfg.declared && replica == g.Member():
		return g.cfg.Host.cfg.Self()
	case tag.incarnation == replica.Incarnation && tag.process != 0:
		return Member{replica.Name, tag.process}
	default:
		return replica
	}
}

// caller returns what the behaviour knows the sender of a call as.
func (w *steward) caller(from From) Member {
	if !w.processes.enabled {
		return from.Member
	}
	if thin, is := w.processes.relayed[from.Seq]; is && from.Member == w.shell.group.Member() {
		return thin
	}
	return w.processOf(from.Member)
}

// sender is the inverse of caller.
func (w *steward) sender(to From) From {
	if !w.processes.enabled {
		return to
	}
	self, other := w.shell.group.Member(), Member{to.Member.Name, w.replicas[to.Member.Name].incarnation}
	switch to.Member {
	case Member{}:
	case w.processes.relayed[to.Seq], w.processOf(self):
		to.Member = self
	case w.processOf(other):
		to.Member = other
	}
	return to
}

func (w *steward) meet(who Member) {
	if w.processes.enabled && w.leads() && w.processes.fates[who] != listedProcess {
		w.processes.fates[who] = listedProcess
		w.processes.sessions[who] = uint64(time.Now().UnixNano()) // compared only for equality
		w.write(&wire.Note{Met: ledger.Identities(ledger.Process(who)), Sessions: []uint64{w.processes.sessions[who]}})
	}
}

// meetReplica records the process of a linked replica, and reports the listed ones that it has replaced.
func (w *steward) meetReplica(replica Member) {
	if !w.processes.enabled {
		return
	}
	who, g := w.processOf(replica), w.shell.group
	if w.processes.fates[who] == unmet {
		w.meet(who)
	}
	for _, p := range g.appliedLedger().Processes {
		if p.Name == who.Name && p.Incarnation < who.Incarnation {
			g.tell(processGone{Member(p), ErrGone})
		}
	}
}

// handleDown calls HandleDown, unless this leader has done so, or only a replica of a declared group has ended.
func (w *steward) handleDown(e memberDown) {
	s, was := w.shell, w.processes.fates[e.who]
	isNews, now := was != judgedGone && !s.group.cfg.declared, seenToEnd
	if e.judged {
		isNews, now = was == listedProcess, judgedGone
	}
	if !isNews {
		return
	}
	if who := ledger.Process(e.who); s.group.cfg.declared && !slices.Contains(s.group.appliedLedger().Ending, who) {
		w.write(&wire.Note{Ending: ledger.Identities(who)})
	}
	election := &Election{shell: s, term: e.term}
	answer := election.withoutGuess(s.group.cfg.Behaviour.HandleDown(election, e.who, e.reason))
	if w.typed != nil && answer.replies {
		s.showProblem(&w.processes.putOff, cmp.Or(w.processes.putOff, string(answer.reply)))
		return
	}
	if answer.refusal == nil {
		s.said(handled{term: e.term, answer: answer})
	}
	if !w.processes.enabled || !w.leads() {
		return
	}
	w.processes.end(e.who, now)
	if !election.hasGuessed { // otherwise the next leader reports the process again
		w.write(&wire.Note{Gone: ledger.Identities(ledger.Process(e.who))})
	}
}
