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
	isUsed atomic.Bool // a supervisor has waited; until then, a spawn takes no lock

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

// noteWait records that a supervisor needs the name of holder.
func (t *lapseTable) noteWait(supervisor *actor.PID, root string, holder bearer) {
	if !t.isUsed.Swap(true) {
		t.system.EventStream.Subscribe(t.noteDeadLetter)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.rows) == cap(t.rows) { // nothing else does it without a member
		t.dropOver()
	}
	row := lapseRow{key: holder.name + "/", lapse: lapse{supervisor: supervisor, root: root, holder: holder, since: time.Now()}}
	i, exists := t.find(row.key)
	if !exists {
		t.rows = slices.Insert(t.rows, i, row)
		return
	}
	if former := t.rows[i]; former.spawnedAt.IsZero() {
		row.since = former.since
	}
	t.rows[i] = row
}

// noteSpawn takes the name of a child that a supervisor has spawned.
func (t *lapseTable) noteSpawn(name string) {
	t.editTree(name, func(l *lapse) {
		if l.holder.name == name && l.spawnedAt.IsZero() {
			l.spawnedAt = time.Now()
		}
	})
}

// noteGiveUp takes the name of a supervisor that gives up. The children below it that have only just got their names are down again.
func (t *lapseTable) noteGiveUp(name string) {
	t.editTree(name, func(l *lapse) {
		if l.state() != lapseOver {
			l.spawnedAt = time.Time{}
		}
	})
}

// noteDeadLetter finds the stop of a root that has already ended. A stop of any other actor may come from a parent that ends or restarts it.
func (t *lapseTable) noteDeadLetter(event any) {
	letter, is := event.(*actor.DeadLetterEvent)
	if !is || letter.PID.GetAddress() != t.system.Address() {
		return
	}
	switch name := letter.PID.GetId(); letter.Message.(type) {
	case *actor.Stop, *actor.PoisonPill:
		t.editTree(name, func(l *lapse) { l.isDismissed = l.isDismissed || l.root == name })
	}
}

func (t *lapseTable) dismiss(name string) {
	t.editTree(name, func(l *lapse) { l.isDismissed = true })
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
		edit(&t.rows[i].lapse)
	}
}

func (t *lapseTable) due() (all []Lapse) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.dropOver()
	for _, row := range t.rows {
		if row.state() == lapseDue {
			all = append(all, Lapse{Supervisor: row.supervisor, Name: row.holder.name, Since: row.since, IsHeld: row.holder.lives()})
		}
	}
	return all
}

// roots returns the names of the living roots that have a lapse below them.
func (t *lapseTable) roots() map[string]bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	roots := map[string]bool{}
	for _, row := range t.rows {
		if _, lives := t.system.ProcessRegistry.GetLocal(row.root); lives {
			roots[row.root] = true
		}
	}
	return roots
}

func (t *lapseTable) find(key string) (i int, exists bool) {
	return slices.BinarySearchFunc(t.rows, key, func(row lapseRow, key string) int { return strings.Compare(row.key, key) })
}

func (t *lapseTable) dropOver() {
	t.rows = slices.DeleteFunc(t.rows, func(row lapseRow) bool { return row.state() == lapseOver })
}
