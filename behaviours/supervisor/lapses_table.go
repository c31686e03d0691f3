package supervisor

import (
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/extensions"

	"github.com/gendac/gendac/behaviours/internal/hostapi"
)

// A lapseTable has the lapses of one actor system.
type lapseTable struct {
	system *actor.ActorSystem
	isUsed atomic.Bool // a lapse has been opened; until then, the start of a child takes no lock

	mu   sync.Mutex
	rows []lapseRow // by key, so that the lapses of a tree are adjacent
}

type lapseRow struct {
	key string // the name, and a slash
	lapse
}

var lapseTableID = extensions.NextExtensionID()

// ExtensionID implements extensions.Extension.
func (*lapseTable) ExtensionID() extensions.ExtensionID { return lapseTableID }

func lapseTableOf(system *actor.ActorSystem) *lapseTable {
	return hostapi.ExtensionOf(system, lapseTableID, func(system *actor.ActorSystem) *lapseTable { return &lapseTable{system: system} })
}

// open records that the actor with this lineage is down because of holder.
func (t *lapseTable) open(waiter *actor.PID, line lineage, holder bearer) {
	if !t.isUsed.Swap(true) {
		t.system.EventStream.Subscribe(t.noteDeadLetter)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.rows) == cap(t.rows) { // nothing else does it without a member
		t.dropOver()
	}
	row := lapseRow{key: line.name() + "/", lapse: lapse{waiter: waiter, line: line, holder: holder, since: time.Now()}}
	i, exists := t.find(row.key)
	if !exists {
		t.rows = slices.Insert(t.rows, i, row)
		return
	}
	if former := t.rows[i]; former.startedAt.IsZero() && !former.isOver() {
		row.since = former.since
	}
	t.rows[i] = row
}

// noteStart takes the name of a child that has started.
func (t *lapseTable) noteStart(name string) {
	t.edit(name, lineage.has, func(l *lapse) {
		if l.line.name() == name && l.startedAt.IsZero() {
			l.startedAt, l.holder.process = time.Now(), nil
		}
	})
}

// noteParent takes a child that has ended or is abandoned, and the lineage of its supervisor. The child's descendants have not known that.
func (t *lapseTable) noteParent(child string, parent lineage) {
	t.edit(child, lineage.has, func(l *lapse) { l.line = l.line.below(parent, child) })
}

// reopen takes the name of a supervisor that ends. The children below it that have got their names since a time are down again.
func (t *lapseTable) reopen(name string, since time.Time) {
	t.edit(name, lineage.mayHave, func(l *lapse) {
		if !l.startedAt.Before(since) {
			l.startedAt = time.Time{}
		}
	})
}

// dismissRoot takes the name of a root that its owner has stopped.
func (t *lapseTable) dismissRoot(name string) { t.edit(name, lineage.hasRoot, (*lapse).dismiss) }

// dismissChild takes a name that a command has asked a supervisor to remove. It may never have been that of a child.
func (t *lapseTable) dismissChild(supervisor, name string) {
	t.edit(name, func(l lineage, child string) bool { return l.hasChild(supervisor, child) }, (*lapse).dismiss)
}

// noteDeadLetter finds the stop of a root that has already ended. A stop of any other actor may come from a parent that ends or restarts it.
func (t *lapseTable) noteDeadLetter(event any) {
	letter, is := event.(*actor.DeadLetterEvent)
	if !is || letter.PID.GetAddress() != t.system.Address() {
		return
	}
	switch letter.Message.(type) {
	case *actor.Stop, *actor.PoisonPill:
		t.dismissRoot(letter.PID.GetId())
	}
}

// edit calls change for each lapse at or below a name whose lineage matches that name.
func (t *lapseTable) edit(name string, matches func(lineage, string) bool, change func(*lapse)) {
	if !t.isUsed.Load() {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	key := name + "/"
	for i, _ := t.find(key); i < len(t.rows) && strings.HasPrefix(t.rows[i].key, key); i++ {
		if matches(t.rows[i].line, name) {
			change(&t.rows[i].lapse)
		}
	}
}

// all returns copies of the lapses that are not over.
func (t *lapseTable) all() (lapses []lapse) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.dropOver()
	for _, row := range t.rows {
		lapses = append(lapses, row.lapse)
	}
	return lapses
}

func (t *lapseTable) find(key string) (i int, exists bool) {
	return slices.BinarySearchFunc(t.rows, key, func(row lapseRow, key string) int { return strings.Compare(row.key, key) })
}

func (t *lapseTable) dropOver() {
	t.rows = slices.DeleteFunc(t.rows, func(row lapseRow) bool { return row.isOver() })
}
