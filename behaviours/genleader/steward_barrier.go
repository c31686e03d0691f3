package genleader

import "time"

// A barrier lets a leader decide on a state that has every broadcast in its log, although its behaviour is Pipelined. Calls and casts are
// held until the broadcasts under way are applied. Then the tasks of one pass run, and they go on.
type barrier struct {
	tasks []barrierTask
	held  []*ask
}

type barrierTask struct {
	term    uint64
	run     func(stillLeads bool)
	request string // the call that the task handles; empty for an operator's order
}

// nextPass splits off the tasks that can decide on the same state: one order, or calls of one term that differ.
func nextPass(tasks []barrierTask) (pass, rest []barrierTask) {
	if tasks[0].request == "" {
		return tasks[:1], tasks[1:]
	}
	inPass := map[string]bool{}
	for _, task := range tasks {
		if task.request == "" || task.term != tasks[0].term || inPass[task.request] {
			rest = append(rest, task)
			continue
		}
		inPass[task.request] = true
		pass = append(pass, task)
	}
	return pass, rest
}

func (b *barrier) isUp() bool { return len(b.tasks) > 0 }

// isCurrent reports whether the behaviour has applied all that it has said. It must run between the steps of the core.
func (w *steward) isCurrent() bool { return w.shell.core.stateIsCurrent() && len(w.shell.sayings) == 0 }

// whenCurrent runs a task once the state is current, or this member's term has ended.
func (w *steward) whenCurrent(run func(stillLeads bool)) {
	w.raiseBarrier(barrierTask{term: w.term, run: run})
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
		w.raiseBarrier(barrierTask{term: w.term, request: string(a.request), run: func(stillLeads bool) {
			if stillLeads {
				w.shell.ask(a)
			}
		}})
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
	pass, rest := nextPass(b.tasks)
	for _, task := range pass {
		task.run(stillLeads)
	}
	if len(rest) == 0 {
		w.review()
	}
	for _, a := range b.held {
		s.queueAsk(a)
	}
	s.runCallbacks()
	w.raiseBarrier(rest...)
}
