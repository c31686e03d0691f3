package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/gendac/gendac/actors/app"
)

const (
	entrySize = 17                     // a line of a log: the name of the history in which the entry was written
	inStepFor = 500 * time.Millisecond // after its latest fetch, a standby may still be named as synchronous
)

// A replica is one member's copy of a database, and the state of the server on it. It protects nothing by itself: when told to follow, it
// gives up whatever the active lacks. Only the cluster keeps it from losing writes.
type replica struct {
	database, member string
	tell             func(event)

	mu     sync.Mutex
	file   *os.File
	log    []string // the history of each entry; the first one names the database
	role   app.Found
	server *server    // nil while it is stopped
	term   activation // the latest, until the replica follows another

	caughtUp *server // the latest that has fetched all of an upstream
}

// An activation is what an active knows of its standbys.
type activation struct {
	epoch        uint64
	acknowledged int
	standbys     map[string]progress
	waitsFor     []string
	informed     bool // the cluster has said whom it counts on
}

type progress struct {
	position int
	at       time.Time
}

func logOf(dir, database, member string) string { return filepath.Join(dir, database+"."+member) }

func openReplica(dir, database, member string, tell func(event)) (*replica, error) {
	file, err := os.OpenFile(logOf(dir, database, member), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}
	text, err := os.ReadFile(file.Name())
	log := strings.Fields(string(text[:len(text)-len(text)%entrySize]))
	return &replica{database: database, member: member, tell: tell, file: file, log: log, role: app.FoundStopped}, err
}

// append does not sync the file, because only processes die here.
func (r *replica) append(entries ...string) error {
	if len(entries) == 0 {
		return nil
	}
	if _, err := r.file.WriteAt([]byte(strings.Join(entries, "\n")+"\n"), int64(len(r.log)*entrySize)); err != nil {
		return err
	}
	r.log = append(r.log, entries...)
	return nil
}

func (r *replica) truncate(length int) error {
	r.log = r.log[:length]
	return r.file.Truncate(int64(length * entrySize))
}

// ends returns the last position of each history in the log.
func (r *replica) ends() map[string]int {
	ends := map[string]int{}
	for i, history := range r.log {
		if i+1 == len(r.log) || r.log[i+1] != history {
			ends[history] = i + 1
		}
	}
	return ends
}

// promote begins a new history.
func (r *replica) promote(epoch uint64) error {
	r.term = activation{epoch: epoch, acknowledged: len(r.log), standbys: map[string]progress{}}
	return r.append(fmt.Sprintf("%016x", int64(clock())))
}

// confirmed is the position that this copy and all these standbys have.
func (r *replica) confirmed(standbys []string) int {
	position := len(r.log)
	for _, member := range standbys {
		position = min(position, r.term.standbys[member].position)
	}
	return position
}

// crash ends the server, and takes so many entries off the end of the log.
func (r *replica) crash(entries int) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.server != nil {
		r.server.crashed = true
		r.server.ctx.Fail(errCrashed)
	}
	r.role, r.server = app.FoundStopped, nil
	return r.truncate(max(len(r.log)-entries, 0))
}

func (r *replica) probe(at app.Site) app.Probe {
	r.mu.Lock()
	defer r.mu.Unlock()
	p := app.Probe{Role: r.role, Empty: len(r.log) == 0}
	if p.Empty {
		return p
	}
	p.Database, p.History = r.log[0], r.log[len(r.log)-1]
	p.Position, p.HasPosition = uint64(len(r.log)), true
	p.Restarted = r.server == nil || r.server != r.caughtUp
	for i := len(r.log) - 1; i > 0; i-- {
		if r.log[i-1] != r.log[i] {
			p.Forks = append(p.Forks, app.Point{History: r.log[i-1], Position: uint64(i)})
		}
	}
	if r.role == app.FoundActive && r.database == synchronous {
		p.Sync, p.HasSync = r.claim(at), true
		p.Synced = uint64(r.confirmed(p.Sync))
	}
	return p
}

// claim names one standby that has all acknowledged writes, if there is one. From now on the active waits for it, and for those that the
// cluster may still count on.
func (r *replica) claim(at app.Site) (named []string) {
	t := &r.term
	for member, has := range t.standbys {
		inStep := has.position >= t.acknowledged && time.Since(has.at) < inStepFor
		if inStep && (named == nil || slices.Contains(t.waitsFor, member)) {
			named = []string{member}
		}
	}
	if at.HasSync && at.Epoch == t.epoch {
		t.waitsFor, t.informed = at.Sync, true
	}
	t.waitsFor = slices.Compact(slices.Sorted(slices.Values(slices.Concat(t.waitsFor, named))))
	return named
}
