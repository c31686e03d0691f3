package genleader

import "time"

// A barrier lets a leader decide on a state that has every broadcast in its log, although its behaviour is Pipelined. Calls and casts are
// held until the broadcasts under way are applied. Then one task runs, and they go on.
type barrier struct {
	tasks []barrierTask
	held  []*ask
}

type barrierTask struct {
	term uint64
	run  func(stillLeads bool)
}

func (b *barrier) isUp() bool { return len(b.tasks) > 0 }

// isCurrent reports whether the behaviour has applied all that it has said. It must run between the steps of the core.
func (w *steward) isCurrent() bool { return w.shell.core.stateIsCurrent() && len(w.shell.sayings) == 0 }

// whenCurrent runs a task once the state is current, or this member's term has ended.
func (w *steward) whenCurrent(run func(stillLeads bool)) {
	w.raiseBarrier(barrierTask{w.term, run})
}

func (w *steward) raiseBarrier(tasks ...barrierTask) {
	if !w.barrier.isUp() && len(tasks) > 0 {
		w.shell.group.tell(stewardTask((*steward).passBarrier))
	}
	w.barrier.tasks = append(w.barrier.tasks, tasks...)
}

// holds reports whether a call or cast is put aside for the barrier.
func (w *steward) holds(a *ask) bool {
	switch {
	case w.typed != nil && w.typed.NeedsCurrentState(a.request):
		w.whenCurrent(func(stillLeads bool) {
			if stillLeads {
				w.shell.ask(a)
			}
		})
	case w.barrier.isUp():
		w.barrier.held = append(w.barrier.held, a)
	default:
		return false
	}
	return true
}

func (w *steward) passBarrier() {
	s, b := w.shell, w.barrier
	stillLeads := w.leads() && w.term == b.tasks[0].term
	if stillLeads && !w.isCurrent() {
		time.AfterFunc(pollPause, func() { s.group.tell(stewardTask((*steward).passBarrier)) })
		return
	}
	w.barrier = barrier{}
	b.tasks[0].run(stillLeads)
	if len(b.tasks) == 1 {
		w.review()
	}
	for _, a := range b.held {
		s.queueAsk(a)
	}
	s.runCallbacks()
	w.raiseBarrier(b.tasks[1:]...)
}
