package process

import (
	"log/slog"
	"sync"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/internal/hostapi"
)

const (
	// vacancyHolds is how long a delivery waits for the successor. PubSub delivers nothing else on the member meanwhile.
	vacancyHolds = time.Second
	// vacancyLasts outlasts a slow stop, a back-off and a slow start.
	vacancyLasts = 5 * time.Minute
)

// A vacancy has an actor's name until its successor is spawned. Proto.Actor's own restart has no such gap. A topic of PubSub answers the
// news of a dead letter by ending the name's subscription, which may be the successor's by then. So a vacancy acknowledges deliveries.
// To everybody else it is no actor.
type vacancy struct {
	system *actor.ActorSystem
	since  time.Time
	warned sync.Once
	ended  chan struct{} // closed by EndVacancy
}

// A topicDelivery is a batch of events from PubSub.
type topicDelivery interface {
	actor.MessageBatch
	actor.AutoRespond
}

// LeaveVacancy keeps the subscriptions of an actor that has got *actor.Stopped for a successor, whose spawn needs FillingVacancy. It does
// nothing in a system without PubSub. Programs have no use for it.
func LeaveVacancy(system *actor.ActorSystem, id string) {
	if !hostapi.HasPubSub(system) {
		return
	}
	v := &vacancy{system: system, since: time.Now(), ended: make(chan struct{})}
	if _, isAdded := system.ProcessRegistry.Add(v, id); isAdded {
		time.AfterFunc(vacancyLasts, func() { v.remove(id) })
	}
}

// FillingVacancy returns the Props for one spawn under an id that LeaveVacancy may have been given. Programs have no use for it.
func FillingVacancy(system *actor.ActorSystem, id string, props *actor.Props) *actor.Props {
	holder, _ := system.ProcessRegistry.GetLocal(id)
	if v, is := holder.(*vacancy); is {
		return props.Clone(hostapi.BeforeNaming(func() { v.remove(id) }))
	}
	return props
}

// EndVacancy undoes LeaveVacancy for an actor that gets no successor. Programs have no use for it.
func EndVacancy(system *actor.ActorSystem, id string) {
	holder, _ := system.ProcessRegistry.GetLocal(id)
	if v, is := holder.(*vacancy); is && v.remove(id) {
		close(v.ended)
	}
}

// Lookup is the registry's GetLocal, except that it finds nothing that LeaveVacancy has left. Programs have no use for it.
func Lookup(system *actor.ActorSystem, id string) (_ actor.Process, exists bool) {
	holder, exists := system.ProcessRegistry.GetLocal(id)
	if _, isVacant := holder.(*vacancy); isVacant {
		return system.DeadLetter, false
	}
	return holder, exists
}

func (v *vacancy) remove(id string) (isRemoved bool) {
	return v.system.ProcessRegistry.LocalPIDs.GetBucket(id).RemoveCb(id, func(_ string, holder any, _ bool) bool { return holder == v })
}

// SendUserMessage implements actor.Process. It looks the name up again, because a PID keeps the process that it has once found.
func (v *vacancy) SendUserMessage(pid *actor.PID, envelope any) {
	holder, _ := v.system.ProcessRegistry.GetLocal(pid.GetId())
	_, msg, sender := actor.UnwrapEnvelope(envelope)
	delivery, isDelivery := msg.(topicDelivery)
	switch wait := vacancyHolds - time.Since(v.since); {
	case holder != actor.Process(v):
		holder.SendUserMessage(pid, envelope)
	case !isDelivery || sender == nil:
		v.system.DeadLetter.SendUserMessage(pid, envelope)
	case wait > 0:
		go func() {
			select {
			case <-time.After(wait):
			case <-v.ended:
			}
			v.SendUserMessage(pid, envelope)
		}()
	default:
		v.warned.Do(func() {
			v.system.Logger().Warn("events are dropped for a subscriber that has ended here", slog.String("actor", pid.GetId()))
		})
		v.system.DeadLetter.SendUserMessage(pid, delivery)
		v.system.Root.Send(sender, delivery.GetAutoResponse(nil))
	}
}

// SendSystemMessage implements actor.Process.
func (v *vacancy) SendSystemMessage(pid *actor.PID, msg any) {
	to, _ := Lookup(v.system, pid.GetId())
	to.SendSystemMessage(pid, msg)
}

// Stop implements actor.Process.
func (v *vacancy) Stop(pid *actor.PID) {
	to, _ := Lookup(v.system, pid.GetId())
	to.Stop(pid)
}
