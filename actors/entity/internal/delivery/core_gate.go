package delivery

// maxBacklog bounds the keys that wait at a gate. The scanner finds the others again.
const maxBacklog = 256 << 10

// A Gate gives permits to so many keys at once, in the order in which they have asked.
type Gate[K comparable] struct {
	Limit int

	permits int
	backlog []K
	waiting map[K]bool // the keys of backlog
}

// Enter reports whether a key gets a permit now. Otherwise Leave returns the key later.
func (g *Gate[K]) Enter(key K) bool {
	if g.permits < g.Limit {
		g.permits++
		return true
	}
	if g.waiting[key] || len(g.backlog) >= maxBacklog {
		return false
	}
	if g.waiting == nil {
		g.waiting = map[K]bool{}
	}
	g.waiting[key] = true
	g.backlog = append(g.backlog, key)
	return false
}

// Leave takes a permit back, and returns the key that has it now, if one has waited.
func (g *Gate[K]) Leave() (next K, has bool) {
	if len(g.backlog) == 0 {
		g.permits--
		return next, false
	}
	next, g.backlog = g.backlog[0], g.backlog[1:]
	delete(g.waiting, next)
	if len(g.backlog) == 0 {
		g.backlog, g.waiting = nil, nil
	}
	return next, true
}

// IsAwaited reports whether a key waits.
func (g *Gate[K]) IsAwaited() bool { return len(g.backlog) > 0 }
