package departure

import (
	"maps"
	"strconv"
	"strings"

	"github.com/asynkron/protoactor-go/actor"
)

// A Stamp is the way back of a message, for an instance that leaves its role. User code never sees a stamp. So a message that comes back was
// never handled, and comes back once. The zero value is for a message that has no way back.
type Stamp struct {
	Address string // the address of the router's member
	Number  uint64 // the router's number for the message, from 1 on; zero if it has come from no router
	Ticket  uint64 // the door's number for the message, from 1 on
}

const (
	stampHeader  = "gendac-router"   // the ticket, the number of the message, and the address of the router's member
	returnHeader = "gendac-returned" // the number of the message, and the epoch that has refused it
)

// RouterID returns the actor id of each member's router to an instance.
func RouterID(instance string) string { return "to-active/" + instance }

// PutOn returns a message or envelope with the stamp in its header, for a mailbox that may look at what it is sent.
func (s Stamp) PutOn(envelope any) any {
	if s.Ticket == 0 {
		return envelope
	}
	return withHeader(envelope, stampHeader, s.Ticket, strconv.FormatUint(s.Number, 10)+" "+s.Address)
}

// StampOf returns the stamp that PutOn has put on an envelope.
func StampOf(envelope *actor.MessageEnvelope) Stamp {
	ticket, text := cutNumber(envelope.Header[stampHeader])
	number, address := cutNumber(text)
	return Stamp{Address: address, Number: number, Ticket: ticket}
}

// TakeStamp undoes PutOn, in place.
func TakeStamp(envelope *actor.MessageEnvelope) Stamp {
	stamp := StampOf(envelope)
	if stamp.Ticket != 0 {
		delete(envelope.Header, stampHeader)
	}
	return stamp
}

// Return sends a message back to its router, and reports whether it has one.
func (s Stamp) Return(system *actor.ActorSystem, instance string, epoch uint64, envelope any) bool {
	if s.Number == 0 {
		return false
	}
	router := actor.NewPID(s.Address, RouterID(instance))
	proc, _ := system.ProcessRegistry.Get(router)
	back := withHeader(envelope, returnHeader, s.Number, strconv.FormatUint(epoch, 10))
	if far, is := proc.(interface{ SendBack(*actor.PID, any) }); is {
		far.SendBack(router, back)
	} else {
		proc.SendUserMessage(router, back)
	}
	return true
}

// TakeReturn takes the mark of Return off an envelope, in place. The epoch is zero if there is no such mark.
func TakeReturn(envelope any) (number, epoch uint64) {
	sent, is := envelope.(*actor.MessageEnvelope)
	if !is || sent.Header[returnHeader] == "" {
		return 0, 0
	}
	number, text := cutNumber(sent.Header[returnHeader])
	delete(sent.Header, returnHeader)
	if number != 0 {
		epoch, _ = strconv.ParseUint(text, 10, 64)
	}
	return number, epoch
}

// IsFutureRequest reports whether a message is a RequestFuture, by the name that Proto.Actor gives to futures. PubSub's deliveries are left
// out, since it takes a dead letter for the end of a subscription.
func IsFutureRequest(envelope any) bool {
	_, isBatch := actor.UnwrapEnvelopeMessage(envelope).(actor.MessageBatch)
	return !isBatch && strings.HasPrefix(actor.UnwrapEnvelopeSender(envelope).GetId(), "future$")
}

func withHeader(envelope any, key string, number uint64, text string) *actor.MessageEnvelope {
	sent := actor.WrapEnvelope(envelope)
	header := make(map[string]string, len(sent.Header)+1)
	maps.Copy(header, sent.Header)
	header[key] = strconv.FormatUint(number, 10) + " " + text
	return &actor.MessageEnvelope{Header: header, Message: sent.Message, Sender: sent.Sender}
}

func cutNumber(text string) (number uint64, rest string) {
	if digits, rest, found := strings.Cut(text, " "); found {
		number, _ = strconv.ParseUint(digits, 10, 64)
		return number, rest
	}
	return 0, ""
}
