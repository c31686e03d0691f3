// Package hostapi is not for users. It is the only package that touches the private state of Proto.Actor, and it hides the differences
// between the supported versions. Check tells whether a version has that state.
//
// A Cell wraps each actor that gendac runs.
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
