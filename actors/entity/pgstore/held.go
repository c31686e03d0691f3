package pgstore

import (
	"database/sql"
	"slices"
	"sync"
	"time"
)

const (
	heldIdle = 500 * time.Millisecond // an unused connection goes back to the pool after one or two of these
	heldMost = 30 * time.Second       // so does a busy one after this time, for the pool's limit of its lifetime
)

// A heldConn is a connection that a store has taken from its pool.
type heldConn struct {
	*sql.Conn
	since, used time.Time
}

// heldConns are the connections of a store between two statements. A pool keeps only two of those by default, and closes the others.
type heldConns struct {
	mu        sync.Mutex
	idle      []heldConn // the most recently used last
	isWatched bool       // a timer runs
}

func (h *heldConns) take() (conn heldConn, has bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if len(h.idle) == 0 {
		return heldConn{}, false
	}
	last := len(h.idle) - 1
	conn, h.idle = h.idle[last], h.idle[:last]
	return conn, true
}

func (h *heldConns) put(conn heldConn) {
	if time.Since(conn.since) >= heldMost {
		_ = conn.Close() // back into the pool
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	conn.used = time.Now()
	h.idle = append(h.idle, conn)
	if !h.isWatched {
		h.isWatched = true
		time.AfterFunc(heldIdle, h.watch)
	}
}

func (h *heldConns) watch() {
	h.release(heldIdle)
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.isWatched = len(h.idle) > 0; h.isWatched {
		time.AfterFunc(heldIdle, h.watch)
	}
}

// release gives the pool the connections that have been unused for so long.
func (h *heldConns) release(unusedFor time.Duration) {
	h.mu.Lock()
	n := 0
	for n < len(h.idle) && time.Since(h.idle[n].used) >= unusedFor {
		n++
	}
	unused := slices.Clone(h.idle[:n])
	h.idle = slices.Delete(h.idle, 0, n)
	h.mu.Unlock()
	for _, conn := range unused {
		_ = conn.Close() // back into the pool
	}
}
