package process

import (
	"log/slog"
	"sync"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/hostapi"
)

const (
	// vacancyHolds is how long a delivery waits for the successor. PubSub delivers nothing else on the member meanwhile.
	vacancyHolds = time.Second
	// vacancyLasts outlasts a slow stop, a back-off and a slow start.
	vacancyLasts = 5 * time.Minute
)

// A vacancy bridges the gap between an actor's end and its successor's spawn. Proto.Actor's own restart has no such gap. A topic of PubSub
// answers the news of a dead letter by ending the name's subscription, which may be the successor's by then. So a vacancy answers the
// deliveries that become dead letters.
//
//  1. A vacancy does not occupy the name, so any spawn can take it.
//  2. A vacancy begins before the actor loses its name, and outlasts the successor's spawn.
//  3. A delivery that a mailbox may have unpacked is never sent again.
type vacancy struct {
	since  time.Time
	expiry *time.Timer
	warned sync.Once
	ended  chan struct{}
}

// vacancies are those of one actor system.
type vacancies struct {
	mu   sync.Mutex
	byID map[string]*vacancy // nil until dead letters are intercepted
}

// A TopicDelivery is a batch of events from PubSub. Programs have no use for it.
type TopicDelivery interface {
	actor.MessageBatch
	actor.AutoRespond
}

// A heldDelivery replaces a delivery in its dead letter, so that no reader of dead letters takes the events for lost.
type heldDelivery struct{}

// IgnoreDeadLetterLogging implements actor.IgnoreDeadLetterLogging.
func (heldDelivery) IgnoreDeadLetterLogging() {}

// HasPubSub reports whether Proto.Actor's PubSub runs in a system. Programs have no use for it.
func HasPubSub(system *actor.ActorSystem) bool { return hostapi.HasPubSub(system) }

// LeaveVacancy keeps the subscriptions of an actor for a successor. It is called at *actor.Stopping, and again at *actor.Stopped, from which
// the times count. It does nothing in a system without PubSub. Programs have no use for it.
func LeaveVacancy(system *actor.ActorSystem, id string) {
	if !hostapi.HasPubSub(system) {
		return
	}
	all := &planeOf(system).vacancies
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.byID == nil {
		all.byID = map[string]*vacancy{}
		hostapi.BeforeDeadLetter(system, func(letter *actor.DeadLetterEvent) { all.intercept(system, letter) })
	}
	all.end(id)
	all.byID[id] = &vacancy{since: time.Now(), ended: make(chan struct{}), expiry: time.AfterFunc(vacancyLasts, func() { all.expire(id) })}
}

// EndVacancy undoes LeaveVacancy for an actor that gets no successor. Programs have no use for it.
func EndVacancy(system *actor.ActorSystem, id string) {
	all := &planeOf(system).vacancies
	all.mu.Lock()
	defer all.mu.Unlock()
	all.end(id)
}

func (all *vacancies) expire(id string) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if v := all.byID[id]; v != nil && time.Since(v.since) >= vacancyLasts { // the timer may be that of an earlier vacancy
		all.end(id)
	}
}

// end needs the lock.
func (all *vacancies) end(id string) {
	if v := all.byID[id]; v != nil {
		v.expiry.Stop()
		close(v.ended)
		delete(all.byID, id)
	}
}

func (all *vacancies) find(id string) *vacancy {
	all.mu.Lock()
	defer all.mu.Unlock()
	return all.byID[id]
}

// intercept holds or acknowledges a delivery to a vacancy. It takes the sender off the letter, so that Proto.Actor does not answer.
func (all *vacancies) intercept(system *actor.ActorSystem, letter *actor.DeadLetterEvent) {
	pid, sender := letter.PID, letter.Sender
	delivery, isDelivery := letter.Message.(TopicDelivery)
	if !isDelivery || sender == nil || pid.GetAddress() != system.Address() {
		return
	}
	v := all.find(pid.GetId())
	if v == nil {
		return
	}
	letter.Sender = nil
	_, isTaken := system.ProcessRegistry.GetLocal(pid.GetId()) // then the holder itself may have refused the delivery
	if !isTaken && time.Since(v.since) < vacancyHolds {
		letter.Message = heldDelivery{}
		go v.deliverLater(system, pid, &actor.MessageEnvelope{Message: delivery, Sender: sender})
		return
	}
	v.warned.Do(func() {
		system.Logger().Warn("events are dropped for a subscriber that has ended here", slog.String("actor", pid.GetId()))
	})
	system.Root.Send(sender, delivery.GetAutoResponse(nil))
}

// deliverLater sends a delivery to the successor. Without one, the delivery is a dead letter again.
func (v *vacancy) deliverLater(system *actor.ActorSystem, pid *actor.PID, envelope *actor.MessageEnvelope) {
	select {
	case <-time.After(vacancyHolds - time.Since(v.since)):
	case <-v.ended:
	}
	holder, _ := system.ProcessRegistry.GetLocal(pid.GetId())
	holder.SendUserMessage(pid, envelope)
}

// refuseDelivery takes a delivery from the mailbox of an actor that has ended. The actor may have handled some of its events, so it is
// acknowledged and not held. If the actor gets no successor, the topic learns that from the next delivery.
func refuseDelivery(system *actor.ActorSystem, pid *actor.PID, delivery TopicDelivery, envelope any) {
	if sender := actor.UnwrapEnvelopeSender(envelope); sender != nil && hostapi.HasPubSub(system) {
		system.Root.Send(sender, delivery.GetAutoResponse(nil))
		envelope = delivery
	}
	system.DeadLetter.SendUserMessage(pid, envelope)
}
