package lease_test

import (
	"fmt"
	"time"

	"github.com/gendac/gendac/behaviours/lease"
)

// Work that began under one term may never act under the next.
func Example() {
	var l lease.Lease // a program takes its member's lease from Node.Lease, and only reads it
	now := time.Now()
	term := l.Extend(now, now.Add(time.Hour))
	fmt.Println("granted:", l.Holds(term))
	l.Lapse()
	fmt.Println("lapsed:", l.Holds(term))
	next := l.Extend(now, now.Add(time.Hour))
	fmt.Println("granted again:", l.Holds(term), l.Holds(next))
	// Output:
	// granted: true
	// lapsed: false
	// granted again: false true
}
