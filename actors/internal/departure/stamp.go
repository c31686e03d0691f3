package departure

import (
	"maps"
	"strconv"
	"strings"

	"github.com/asynkron/protoactor-go/actor"
)

// A router stamps each message, so that an instance which leaves its role can send it back. The stamp is taken off before user code sees
// the message. So a message that comes back was never handled, and comes back once. Members of release 0.7 ignore stamps.
const (
	stampHeader  = "gendac-router"   // the number of the message, and the address of the router's member
	returnHeader = "gendac-returned" // the number of the message, and the epoch that has refused it
)

// RouterID returns the actor id of each member's router to an instance.
func RouterID(instance string) string { return "to-active/" + instance }

// Stamped returns a copy of a message or envelope with the stamp of the router at an address.
func Stamped(envelope any, number uint64, address string) *actor.MessageEnvelope {
	return withHeader(envelope, stampHeader, strconv.FormatUint(number, 10)+" "+address)
}

func withHeader(envelope any, key, value string) *actor.MessageEnvelope {
	sent := actor.WrapEnvelope(envelope)
	header := make(map[string]string, len(sent.Header)+1)
	maps.Copy(header, sent.Header)
	header[key] = value
	return &actor.MessageEnvelope{Header: header, Message: sent.Message, Sender: sent.Sender}
}

func takeHeader(envelope any, key string) string {
	sent, is := envelope.(*actor.MessageEnvelope)
	if !is {
		return ""
	}
	value, has := sent.Header[key]
	if has {
		delete(sent.Header, key)
	}
	return value
}

// A Stamp is the way back to a router. It is empty for a message that came by another way.
type Stamp string

// TakeStamp takes the stamp off a message or envelope, in place.
func TakeStamp(envelope any) Stamp { return Stamp(takeHeader(envelope, stampHeader)) }

// Return sends a message back to its router, and reports whether it has one.
func (s Stamp) Return(system *actor.ActorSystem, instance string, epoch uint64, envelope any) bool {
	number, address, hasRouter := strings.Cut(string(s), " ")
	if !hasRouter {
		return false
	}
	router := actor.NewPID(address, RouterID(instance))
	proc, _ := system.ProcessRegistry.Get(router)
	proc.SendUserMessage(router, withHeader(envelope, returnHeader, number+" "+strconv.FormatUint(epoch, 10)))
	return true
}

// TakeReturn takes the mark of Return off an envelope, in place. The epoch is zero if there is no such mark.
func TakeReturn(envelope any) (number, epoch uint64) {
	if numberText, epochText, has := strings.Cut(takeHeader(envelope, returnHeader), " "); has {
		number, _ = strconv.ParseUint(numberText, 10, 64)
		epoch, _ = strconv.ParseUint(epochText, 10, 64)
	}
	return number, epoch
}
