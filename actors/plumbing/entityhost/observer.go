package entityhost

import (
	"time"

	"go.opentelemetry.io/otel/trace"
)

// A Stage is a part of the time that a message takes.
type Stage string

// The stages, in their order.
const (
	StageRouting Stage = "routing" // to the unit and back, with the wait for a unit that moves; measured on the sender's member
	StageQueue   Stage = "queue"   // behind earlier messages to the key
	StageStart   Stage = "start"   // loading the state and running Init, if the message has started its actor
	StageHandler Stage = "handler" // in the actor, until its answer
	StageStore   Stage = "store"   // looking for a remembered reply, and writing the turn
)

// An Observer is told what the entities of a member do. Its functions may be nil. They are called concurrently, and must not block.
type Observer struct {
	Activated func(group string)                     // an actor was started
	Answered  func(group string, took time.Duration) // a call was answered or refused, so long after its unit had queued it
	// Staged gets each stage that a call, a cast or an attempt at a durable message has gone through.
	Staged func(group string, stage Stage, took time.Duration)
	// Tracer makes spans of the messages whose sender has a sampled span, and of their stages. It may be nil.
	Tracer trace.Tracer
	// Ended gets the outcome of each call, cast and attempt at a durable message.
	Ended func(group string, how Outcome)
}

// An Outcome is how a call, a cast or an attempt at a durable message has ended. One that goes on to another unit has none yet.
type Outcome string

// The outcomes. The last two are failures.
const (
	Answered  Outcome = "answered"
	Rejected  Outcome = "rejected"  // its handler has returned an error, or the request was malformed
	Retryable Outcome = "retryable" // entity.ErrTryAgain, overload, or a nested call without an answer
	Broken    Outcome = "broken"    // a panic, a timeout, a missing handler, or a state that was not loaded or stored
)
