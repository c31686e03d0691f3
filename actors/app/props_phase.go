package app

// A treePhase says how far the stop of a tree has come. It begins when the role has ended: see package departure for what comes before.
//
//	running --end--> stopping --halt--> halted --abandon--> abandoned
type treePhase uint32

const (
	running   treePhase = iota
	stopping            // the functions of Go are waited for, and then the top actor stops the tree in its own order
	halted              // every actor has been told to stop
	abandoned           // nobody waits for the actors any more
)

// has reports whether the tree has reached a phase, or a later one.
func (t *tree) has(p treePhase) bool { return treePhase(t.phase.Load()) >= p }

// reach moves the tree on to a phase. It returns false if the tree has reached that already.
func (t *tree) reach(p treePhase) bool {
	for was := t.phase.Load(); treePhase(was) < p; was = t.phase.Load() {
		if t.phase.CompareAndSwap(was, uint32(p)) {
			return true
		}
	}
	return false
}
