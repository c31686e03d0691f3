package hostapi

import (
	"reflect"
	"sync/atomic"
	"unsafe"

	"github.com/asynkron/protoactor-go/actor"
)

var cacheField, _ = reflect.TypeFor[actor.PID]().FieldByName("p")

// cacheOf returns where a PID keeps its process.
func cacheOf(pid *actor.PID) *atomic.Pointer[actor.Process] {
	return (*atomic.Pointer[actor.Process])(unsafe.Add(unsafe.Pointer(pid), cacheField.Offset))
}

// Pin makes this very PID value lead to a process for ever. Other PIDs of that name still go through the registry.
func Pin(pid *actor.PID, to actor.Process) { cacheOf(pid).Store(&to) }

// Pinned returns the process that a PID value leads to, or nil if that has not been looked up.
func Pinned(pid *actor.PID) actor.Process {
	if to := cacheOf(pid).Load(); to != nil {
		return *to
	}
	return nil
}

// forgetProcess makes a PID look up its name again.
func forgetProcess(pid *actor.PID) { cacheOf(pid).Store(nil) }
