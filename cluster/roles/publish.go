package roles

import (
	"context"
	"time"

	"github.com/gendac/gendac/cluster/model"
)

// A Publisher shows the roles of a member in a service catalogue, such as Consul's. The cluster never reads them back.
type Publisher interface {
	// Publish follows w until the Publication is closed. It does not wait for the catalogue, so an error is one of configuration.
	Publish(self Self, w *Watch) (Publication, error)
}

// Self describes the member whose roles are published.
type Self struct {
	Cluster string
	Member  model.Member
	Addr    string        // host:port at which the other members reach it
	Lease   time.Duration // the roles of a silent member must leave the catalogue within this time
}

// A Publication is the work of a Publisher for one member. Its methods are for any goroutine.
type Publication interface {
	// AwaitWithdrawn returns when the catalogue shows no active role that the member had left before the call. It also returns when ctx
	// ends, or when the catalogue cannot be reached.
	AwaitWithdrawn(ctx context.Context)
	// Err says why the catalogue is out of date; nil if no request has failed. A *StaleError also says since when.
	Err() error
	// Close closes the watch, takes all roles out of the catalogue, and ends the work. When ctx ends, it leaves the rest to expire.
	Close(ctx context.Context)
}

// A StaleError says why a catalogue is out of date, and since when.
type StaleError struct {
	Since time.Time
	Err   error
}

func (e *StaleError) Error() string { return e.Err.Error() }
func (e *StaleError) Unwrap() error { return e.Err }
