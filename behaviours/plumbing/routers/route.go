package routers

import (
	"reflect"

	"github.com/asynkron/protoactor-go/actor"
)

// Send gives a message to a process that was found by its name. That may be a router that the user has spawned, which has no pool.
func Send(system *actor.ActorSystem, proc actor.Process, pid *actor.PID, envelope any) {
	if isRouter(proc) {
		route(system, proc, pid, envelope)
		return
	}
	proc.SendUserMessage(pid, envelope)
}

// isRouter reports whether a process is a router with no pool in front of it.
func isRouter(proc actor.Process) bool {
	switch proc.(type) {
	case *actor.ActorProcess: // the usual case needs no reflection
		return false
	case *tiedRouter:
		return true
	}
	return reflect.TypeOf(proc).String() == "*router.process"
}

// route gives a message to a router of protoactor. A router without routees panics in the sender, so the message is then refused.
func route(system *actor.ActorSystem, router actor.Process, pid *actor.PID, envelope any) {
	defer func() {
		if recover() != nil {
			refuseUnrouted(system, pid, envelope)
		}
	}()
	router.SendUserMessage(pid, envelope)
}

// A request is a *process.Request.
type request interface {
	Refuse(who *actor.PID)
	WasTaken() bool
}

func refuseUnrouted(system *actor.ActorSystem, pid *actor.PID, envelope any) {
	if call, isCall := actor.UnwrapEnvelopeMessage(envelope).(request); isCall {
		call.Refuse(pid)
		return
	}
	system.DeadLetter.SendUserMessage(pid, envelope)
}
