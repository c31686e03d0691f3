package hostapi

import (
	"reflect"
	"slices"
	"strings"

	"github.com/asynkron/protoactor-go/actor"
)

// This file lets a new actor follow one that has ended, as an incarnation follows another in Proto.Actor's own restart.

// SetSelf replaces the PID of an actor's context, whose name Proto.Actor takes out of the registry at the actor's end. Only the actor's own
// turn may call it. The user's goroutines may read the field meanwhile, so both PIDs must lead to the actor.
//
//go:norace
func SetSelf(c actor.Context, pid *actor.PID) {
	*pointerTo[*actor.PID](reflect.ValueOf(c).Elem().FieldByName("self")) = pid
}

// standInSuffix ends the name under which an actor of InPlaceOf is registered, until it takes the former one's.
const standInSuffix = "~next"

// InPlaceOf is an option for one spawn under the name that an ended actor still has. The name passes from one process to the other in one
// step, so that no message to it becomes a dead letter. Only a spawn function of the user's finds the name free instead.
func InPlaceOf(former *actor.PID, proc actor.Process) actor.PropsOption {
	return func(props *actor.Props) {
		spawn := *spawnerOf(props)
		*spawnerOf(props) = func(system *actor.ActorSystem, id string, props *actor.Props, parent actor.SpawnerContext) (*actor.PID, error) {
			*spawnerOf(props) = spawn // the new actor keeps its Props, which must not keep the former one
			holder, _ := system.ProcessRegistry.GetLocal(former.GetId())
			switch {
			case spawn != nil:
				FreeName(system, former, proc)
				return spawn(system, id, props, parent)
			case holder == proc && id == former.GetId():
				id += standInSuffix
				*onInitOf(props) = slices.Concat([]func(actor.Context){dropStandIn}, *onInitOf(props))
			}
			return actor.DefaultSpawner(system, id, props, parent)
		}
	}
}

// dropStandIn runs before anybody else has the actor's PID.
func dropStandIn(c actor.Context) {
	registry, self := c.ActorSystem().ProcessRegistry, c.Self()
	standIn := actor.NewPID(self.GetAddress(), self.GetId())
	self.Id = strings.TrimSuffix(self.GetId(), standInSuffix)
	proc, _ := registry.GetLocal(standIn.GetId())
	former, _ := registry.GetLocal(self.GetId())
	registry.LocalPIDs.GetBucket(self.GetId()).Set(self.GetId(), proc)
	registry.LocalPIDs.GetBucket(standIn.GetId()).Set(standIn.GetId(), former)
	registry.Remove(standIn) // so the PIDs that have found the former process look their name up again
}

// FreeName takes an actor's name out of the registry, and reports whether the actor still had it.
func FreeName(system *actor.ActorSystem, pid *actor.PID, proc actor.Process) bool {
	holder, _ := system.ProcessRegistry.GetLocal(pid.GetId())
	if holder == proc {
		system.ProcessRegistry.Remove(pid)
	}
	return holder == proc
}

// A stash is where Proto.Actor keeps the messages of Context.Stash.
type stash interface{ Pop() (msg any, has bool) }

// TakeStash empties an actor's stash, in the order in which a restart would. Only the actor's own turn may call it.
func TakeStash(c actor.Context) (messages []any) {
	extras := reflect.ValueOf(c).Elem().FieldByName("extras")
	if extras.IsNil() {
		return nil
	}
	field := extras.Elem().FieldByName("stash")
	if field.IsNil() {
		return nil
	}
	stashed := reflect.NewAt(field.Type().Elem(), field.UnsafePointer()).Interface().(stash)
	for msg, has := stashed.Pop(); has; msg, has = stashed.Pop() {
		messages = append(messages, msg)
	}
	return messages
}
