package hostapi

import (
	"sync"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/extensions"
)

// extensionSlots guards the extensions of all actor systems. Proto.Actor's table of them is not synchronised.
var extensionSlots sync.RWMutex

// ExtensionOf returns the extension that an actor system has under id. The first call for that system makes it.
func ExtensionOf[T extensions.Extension](system *actor.ActorSystem, id extensions.ExtensionID, newFor func(*actor.ActorSystem) T) T {
	extensionSlots.RLock()
	extension, exists := system.Extensions.Get(id).(T)
	extensionSlots.RUnlock()
	if exists {
		return extension
	}
	extensionSlots.Lock()
	defer extensionSlots.Unlock()
	if extension, exists = system.Extensions.Get(id).(T); !exists {
		extension = newFor(system)
		system.Extensions.Register(extension)
	}
	return extension
}
