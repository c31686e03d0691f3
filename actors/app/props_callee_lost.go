package app

import (
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/behaviours/process"
)

// A restarter is the process.Machine.Host of a supervisor.
type restarter interface {
	// WillStart reports whether the child whose actor had this name is about to be started, for example after a back-off.
	WillStart(name string) bool
}

// awaitCallee fails the instance unless a callee that has ended is replaced in time. The time does not run while a supervisor above the
// callee has yet to start it.
func (g *mailGuard) awaitCallee(lost *callee) {
	const step = time.Second
	var waited atomic.Int64
	var look func()
	look = func() {
		if g.route.present() != lost || g.tree.has(stopping) {
			return
		}
		id := lost.pid.GetId()
		if time.Duration(waited.Add(int64(step))) >= process.DefaultTimeout {
			g.fail(id, fmt.Errorf("app: actor %s, which takes the calls, has ended, and nobody has started another within %v", id, process.DefaultTimeout))
			return
		}
		g.tree.askSupervisors(id, func() { waited.Store(0) })
		time.AfterFunc(step, look)
	}
	time.AfterFunc(step, look)
}

// askSupervisors has each supervisor above an actor call willStart, in its turn, if it is about to start that branch.
func (t *tree) askSupervisors(id string, willStart func()) {
	for _, above := range t.living() {
		below, isAncestor := strings.CutPrefix(id, above.pid.GetId()+"/")
		if !isAncestor {
			continue
		}
		child, _, _ := strings.Cut(below, "/")
		above.proc.SendSystemMessage(above.pid, probe(func() {
			if supervisor, is := process.HostOf(above.ctx.Actor()).(restarter); is && supervisor.WillStart(child) {
				willStart()
			}
		}))
	}
}
