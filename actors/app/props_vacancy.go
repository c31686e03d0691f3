package app

import (
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process"
)

// A vacancy has the name of a PubSub subscriber between a failed tree and the next. A topic of another process looks that name up for each
// event, and answers the news of a dead letter by ending the name's subscription, which may be the successor's by then.
type vacancy struct{ system *actor.ActorSystem }

// leaveVacancy is called at the end of a subscriber.
func (a *treeActor) leaveVacancy() {
	t := a.guard.tree
	if endsWithTree := a.guard.failure() != nil || t.stopping.Load(); !endsWithTree || t.abandoned.Load() || !a.isRestarting() {
		return
	}
	v, id := &vacancy{t.system}, a.pid.GetId()
	t.system.ProcessRegistry.Add(v, id)
	time.AfterFunc(process.DefaultTimeout, func() { v.remove(id) })
}

// endVacancy frees a name for a spawn.
func endVacancy(system *actor.ActorSystem, id string) {
	holder, _ := system.ProcessRegistry.GetLocal(id)
	if v, is := holder.(*vacancy); is {
		v.remove(id)
	}
}

func (v *vacancy) remove(id string) {
	v.system.ProcessRegistry.LocalPIDs.GetBucket(id).RemoveCb(id, func(_ string, holder any, _ bool) bool { return holder == v })
}

// recipient looks the name up again, because a PID keeps the process that it has once found.
func (v *vacancy) recipient(pid *actor.PID) (_ actor.Process, isVacant bool) {
	if holder, _ := v.system.ProcessRegistry.GetLocal(pid.GetId()); holder != actor.Process(v) {
		return holder, false
	}
	return v.system.DeadLetter, true
}

// SendUserMessage implements actor.Process.
func (v *vacancy) SendUserMessage(pid *actor.PID, msg any) {
	to, isVacant := v.recipient(pid)
	if batch, is := actor.UnwrapEnvelopeMessage(msg).(actor.MessageBatch); is && isVacant {
		msg = batch // without its sender
	}
	to.SendUserMessage(pid, msg)
}

// SendSystemMessage implements actor.Process.
func (v *vacancy) SendSystemMessage(pid *actor.PID, msg any) {
	to, _ := v.recipient(pid)
	to.SendSystemMessage(pid, msg)
}

// Stop implements actor.Process.
func (v *vacancy) Stop(pid *actor.PID) {
	to, _ := v.recipient(pid)
	to.Stop(pid)
}
