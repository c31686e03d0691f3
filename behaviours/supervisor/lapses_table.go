package supervisor

import (
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/extensions"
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

var (
	lapseTableID = extensions.NextExtensionID()
	// lapseTables guards the extension slot: Proto.Actor's table of extensions is not synchronised.
	lapseTables sync.RWMutex
)

// ExtensionID implements extensions.Extension.
func (*lapseTable) ExtensionID() extensions.ExtensionID { return lapseTableID }

func lapseTableOf(system *actor.ActorSystem) *lapseTable {
	lapseTables.RLock()
	table, exists := system.Extensions.Get(lapseTableID).(*lapseTable)
	lapseTables.RUnlock()
	if exists {
		return table
	}
	lapseTables.Lock()
	defer lapseTables.Unlock()
	if table, exists = system.Extensions.Get(lapseTableID).(*lapseTable); !exists {
		table = &lapseTable{system: system}
		system.Extensions.Register(table)
	}
	return table
}

// open records that the last actor of a lineage is down because of holder.
func (t *lapseTable) open(supervisor *actor.PID, lineage []string, holder bearer) {
	if !t.isUsed.Swap(true) {
		t.system.EventStream.Subscribe(t.noteDeadLetter)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.rows) == cap(t.rows) { // nothing else does it without a member
		t.dropOver()
	}
	l := lapse{supervisor: supervisor, lineage: lineage, holder: holder, since: time.Now()}
	row := lapseRow{key: l.name() + "/", lapse: l}
	i, exists := t.find(row.key)
	if !exists {
		t.rows = slices.Insert(t.rows, i, row)
		return
	}
	if former := t.rows[i]; former.startedAt.IsZero() {
		row.since = former.since
	}
	t.rows[i] = row
}

// noteStart takes the name of a child that has started.
func (t *lapseTable) noteStart(name string) {
	t.editTree(name, func(l *lapse) {
		if l.name() == name && l.startedAt.IsZero() {
			l.startedAt, l.holder.process = time.Now(), nil
		}
	})
}

// reopen takes the name of a supervisor that ends. The children below it that have got their names within this time are down again.
func (t *lapseTable) reopen(name string, within time.Duration) {
	t.editTree(name, func(l *lapse) {
		if time.Since(l.startedAt) <= min(within, lapseProbation) {
			l.startedAt = time.Time{}
		}
	})
}

// noteFailure takes the name of a supervisor that ends by itself.
func (t *lapseTable) noteFailure(name string) {
	t.editTree(name, func(l *lapse) { l.failures++ })
}

// noteDeadLetter finds the stop of a root that has already ended. A stop of any other actor may come from a parent that ends or restarts it.
func (t *lapseTable) noteDeadLetter(event any) {
	letter, is := event.(*actor.DeadLetterEvent)
	if !is || letter.PID.GetAddress() != t.system.Address() {
		return
	}
	switch name := letter.PID.GetId(); letter.Message.(type) {
	case *actor.Stop, *actor.PoisonPill:
		t.editTree(name, func(l *lapse) { l.isDismissed = l.isDismissed || l.lineage[0] == name })
	}
}

func (t *lapseTable) dismiss(name string) {
	t.editTree(name, func(l *lapse) { l.isDismissed = true })
}

// dismissUnchanged takes earlier copies of lapses. It dismisses those that have had no failure and no other supervisor since.
func (t *lapseTable) dismissUnchanged(earlier []lapse) {
	for _, was := range earlier {
		t.editTree(was.name(), func(l *lapse) {
			l.isDismissed = l.isDismissed || (l.supervisor == was.supervisor && l.failures == was.failures)
		})
	}
}

// editTree calls edit for the lapses of a name and of those below it.
func (t *lapseTable) editTree(name string, edit func(*lapse)) {
	if !t.isUsed.Load() {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	key := name + "/"
	for i, _ := t.find(key); i < len(t.rows) && strings.HasPrefix(t.rows[i].key, key); i++ {
		if slices.Contains(t.rows[i].lineage, name) { // "a/b" may be a sibling of "a"
			edit(&t.rows[i].lapse)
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
	t.rows = slices.DeleteFunc(t.rows, func(row lapseRow) bool { return row.state() == lapseOver })
}
