package delivery

import (
	"runtime"
	"sync"
)

// idDigits is the length of the random part with which a delivery id begins.
const idDigits = 2 * idBytes

// issued has a *Tag for the random part of each delivery id that a handler in this process holds.
var issued sync.Map

// IssueID returns the delivery id, and lets TagInID recognise it for as long as the attempt exists.
func (a *Attempt) IssueID() string {
	id := a.DeliveryID()
	if len(id) >= idDigits {
		random, tag := id[:idDigits], new(TagOfMessage(a.Message))
		issued.Store(random, tag)
		runtime.AddCleanup(a, func(tag *Tag) { issued.CompareAndDelete(random, tag) }, tag)
	}
	return id
}

// TagInID returns the tag of the message whose delivery id is part of a request id, or "". It ties a call to its message when neither
// the context nor the group of the call comes from the handler's entity.
func TagInID(requestID string) Tag {
	digits := 0
	for i := range len(requestID) {
		digits++
		if !isHexDigit(requestID[i]) {
			digits = 0
		}
		if digits < idDigits {
			continue
		}
		if tag, isIssued := issued.Load(requestID[i+1-idDigits : i+1]); isIssued {
			return *tag.(*Tag)
		}
	}
	return ""
}

func isHexDigit(c byte) bool { return ('0' <= c && c <= '9') || ('a' <= c && c <= 'f') }
