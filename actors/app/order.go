package app

import (
	"errors"
	"time"
)

// ErrCannotStart is wrapped by an error of App.Start that another attempt on this member would repeat, such as a missing program.
// The instance fails at once, whatever its restarts allow.
var ErrCannotStart = errors.New("another attempt would fail too")

// An Order is the place of an application in a unit whose applications start one after the other, and stop in reverse.
// The controllers keep that order. An application needs to know it only if it also stops without its member, as an OS process does.
type Order struct {
	Rank  int           // 1 for the first application; 0 if the unit is not ordered
	Later time.Duration // how long all later applications may take to stop once the lease has ended
	Code  bool          // one of the later applications is Go code, of which only the member knows whether it has stopped
}

// Order returns the application's place in its unit.
func (c *Context) Order() Order {
	if c.entry.Order == nil {
		return Order{}
	}
	return *c.entry.Order
}
