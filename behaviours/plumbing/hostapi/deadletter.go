package hostapi

import (
	"reflect"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/eventstream"
)

// BeforeDeadLetter lets edit change each dead letter before Proto.Actor answers its sender, and before any other subscriber sees it.
// Proto.Actor answers in the first subscription of the event stream, which is never cancelled. That subscription is wrapped.
func BeforeDeadLetter(system *actor.ActorSystem, edit func(*actor.DeadLetterEvent)) {
	wrapped := eventstream.NewEventStream()
	wrapper := eventstream.NewEventStream().Subscribe(func(event any) {
		if letter, is := event.(*actor.DeadLetterEvent); is {
			edit(letter)
		}
		wrapped.Publish(event)
	})
	system.EventStream.Lock()
	defer system.EventStream.Unlock()
	all := *subscriptionsOf(system.EventStream)
	*subscriptionsOf(wrapped) = []*eventstream.Subscription{all[0]}
	all[0] = wrapper
}

// subscriptionsOf returns a private field.
func subscriptionsOf(events *eventstream.EventStream) *[]*eventstream.Subscription {
	stream := reflect.ValueOf(events).Elem()
	f := stream.FieldByName("subscriptions")
	return reflect.NewAt(f.Type(), f.Addr().UnsafePointer()).Interface().(*[]*eventstream.Subscription)
}
