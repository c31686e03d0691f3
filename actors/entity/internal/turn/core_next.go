package turn

// A Key is what the shell knows of a key when it looks for work.
type Key struct {
	Live      bool // it has an actor
	Busy      bool // a job is in the actor's mailbox, or the actor is ending
	Abandoned bool // its actor has overrun a limit, and another has the key
	Leaving   bool // its unit gives it up
	Evicted   bool // its actor is to end, and another may follow
	Unsettled bool // something was answered from outside of a turn, or is overdue
	HasMail   bool // a durable message may be due, and none is queued or open
	HasBatch  bool // finished turns wait for their write
}

// A Task is what to do next for a key.
type Task uint8

// The tasks.
const (
	Rest Task = iota
	Resettle
	Fetch // the next durable message
	Serve // a queued job
	StopActor
	StoreBatch
)

// Next returns the next task, and for Serve the index of the job in the queue. No job of open is closed.
func Next[J Open](k Key, open, queue []J) (task Task, index int) {
	task, index = nextWork(k, open, queue)
	if k.HasBatch && !k.Busy && !k.Abandoned && (task == Rest || task == StopActor) {
		return StoreBatch, 0
	}
	return task, index
}

func nextWork[J Open](k Key, open, queue []J) (task Task, index int) {
	switch {
	case k.Busy:
		return Rest, 0
	case k.Abandoned && k.Live:
		return StopActor, 0
	case k.Abandoned:
		return Rest, 0
	case k.Unsettled:
		return Resettle, 0
	case k.Evicted && k.Live && len(open) == 0:
		return StopActor, 0
	case k.HasMail && !k.Leaving:
		return Fetch, 0
	}
	var holdsAll, holdsCalls, isAwaited bool
	for _, o := range open {
		j := o.Core()
		holdsAll = holdsAll || j.holdsAll()
		holdsCalls = holdsCalls || j.holdsCalls()
		isAwaited = isAwaited || !j.Postponed
	}
	for i := 0; i < len(queue) && !holdsAll; i++ {
		if !holdsCalls || queue[i].Core().Way != Call {
			return Serve, i
		}
	}
	if k.Leaving && k.Live && !isAwaited {
		return StopActor, 0
	}
	return Rest, 0
}
