package gendactest

import (
	"math"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// A causeKind is a set of reasons for which a unit may stop, move or stay down.
type causeKind uint16

const (
	impaired  causeKind = 1 << iota // a fault of a member, its disk or its links
	down                            // the member's process does not run
	fragile                         // the loss of any voter is the loss of the majority
	failed                          // an application of the group has failed or ended
	sentAway                        // the operator wants the group, or all, away from the member
	moved                           // the operator has ordered a move or a restart
	halted                          // or a stop
	held                            // or that nothing moves
	unstopped                       // a stop has failed on the member
	vouched                         // the operator has cleaned up after that
	redefined                       // a version has changed what the group runs
	replaced                        // a version has added, removed or reordered the group's units or candidates
	resized                         // a process of an open type has been started
	zoned                           // with down: the member is lost with its zone, which the cluster has to bear

	troubled = impaired | down
)

const forever = time.Duration(math.MaxInt64)

// A cause is what a script has done, and for how long.
type cause struct {
	kind          causeKind
	member, group string // empty: any. A group has its original name
	from, to      time.Duration
}

// causes is the record that the judge of liveness reads instead of the leader's reasons. It is for any goroutine.
type causes struct {
	now func() time.Duration
	mu  sync.Mutex
	all []*cause
}

func (h *causes) add(c cause, last time.Duration) *cause {
	h.mu.Lock()
	defer h.mu.Unlock()
	c.group, c.from = original(c.group), h.now()
	c.to = c.from + min(last, forever-c.from)
	h.all = append(h.all, &c)
	return &c
}

// open records a cause that lasts until the returned function is called.
func (h *causes) open(c cause) (over func()) {
	added := h.add(c, forever)
	return func() {
		h.mu.Lock()
		defer h.mu.Unlock()
		added.to = h.now()
	}
}

func (h *causes) revoke(some []*cause) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.all = slices.DeleteFunc(h.all, func(c *cause) bool { return slices.Contains(some, c) })
}

// like returns the causes that have one of the kinds of q, concern its member and group, and overlap its time.
func (h *causes) like(q cause) (found []cause) {
	h.mu.Lock()
	defer h.mu.Unlock()
	same := func(a, b string) bool { return a == "" || b == "" || a == b }
	for _, c := range h.all {
		if c.kind&q.kind != 0 && same(c.member, q.member) && same(c.group, original(q.group)) && c.from <= q.to && c.to >= q.from {
			found = append(found, *c)
		}
	}
	return found
}

func (h *causes) has(q cause) bool { return len(h.like(q)) > 0 }

func causeOf(w model.Wish) cause {
	c := cause{group: w.Unit.Group}
	switch w.What {
	case model.Block, model.Drain, model.Bar:
		c.kind, c.member = sentAway, w.Member
	case model.Move, model.Restart, model.Rebalance:
		c.kind = moved
	case model.Halt, model.Mode:
		c.kind = halted
	case model.Lock, model.Pause:
		c.kind = held
	case model.Maintain: // the unit waits for its member
		c.kind = held | halted
	case model.ConfirmStopped:
		c.kind, c.member = vouched, w.Member
	default: // the others stop nothing
	}
	return c
}

// ofVersion records what an apply may cause. That has no end: a lock or a rollout may delay it for any time.
func (h *causes) ofVersion(was, next *spec.Spec) (added []*cause) {
	note := func(c cause, is bool) {
		if is {
			added = append(added, h.add(c, forever))
		}
	}
	next = next.With(fleetOf(was))
	for name := range was.Members {
		_, stays := next.Members[name]
		note(cause{kind: sentAway, member: name}, !stays)
	}
	if next.Voters() < 3 {
		added = append(added, h.add(cause{kind: fragile}, callTime))
	}
	units := next.Units()
	for _, u := range was.Units().All {
		is, stays := units.Find(u.Name)
		note(cause{kind: replaced, group: u.Group}, !stays || is.Returns && !reflect.DeepEqual(u.Tiers, is.Tiers))
		note(cause{kind: redefined, group: u.Group}, stays && !reflect.DeepEqual(applications(was, u), applications(next, is)))
		for _, name := range slices.Concat(u.Tiers...) {
			note(cause{kind: sentAway, member: name, group: u.Group}, stays && !slices.Contains(slices.Concat(is.Tiers...), name))
		}
	}
	return added
}

// applications returns the definitions of what a unit runs, as JSON.
func applications(s *spec.Spec, u spec.Unit) []byte {
	part := spec.Spec{Applications: map[string]spec.Application{}}
	for _, name := range u.Run {
		part.Applications[name] = s.Applications[name]
	}
	return part.JSON()
}
