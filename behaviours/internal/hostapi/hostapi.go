// Package hostapi hides the differences between the supported versions of Proto.Actor.
package hostapi

import "github.com/asynkron/protoactor-go/actor"

// NextID returns an unused actor name. Newer versions of Proto.Actor have renamed the method.
func NextID(system *actor.ActorSystem) string {
	var registry any = system.ProcessRegistry
	if older, is := registry.(interface{ NextId() string }); is {
		return older.NextId()
	}
	return registry.(interface{ NextID() string }).NextID()
}

// HasPubSub reports whether Proto.Actor's cluster delivers events in a system. The name is its PubSubDeliveryName.
func HasPubSub(system *actor.ActorSystem) bool {
	_, has := system.ProcessRegistry.GetLocal("$pubsub-delivery")
	return has
}
