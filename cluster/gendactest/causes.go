package gendactest

import (
	"bytes"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// A causeKind is a set of reasons for which a unit may stop, move or stay down.
type causeKind uint32

const (
	impaired   causeKind = 1 << iota // a fault of a member, its disk or its links
	down                             // the member's process does not run
	stateless                        // the member has lost its state, and does not vote yet
	zoned                            // with down or stateless: the member is lost with its zone, which the cluster has to bear
	unfenced                         // a fence of the member has failed
	failed                           // an application of the unit has failed or ended
	givenUp                          // with failed: the application is not restarted in place
	completed                        // with failed: the application has done its work
	unstopped                        // a stop has failed on the member
	vouched                          // the operator has cleaned up after a failed stop
	sentAway                         // the operator wants the unit, or all, away from the member
	moved                            // the operator has ordered a move or a restart
	forced                           // the operator has ordered a move to the member, whatever data it lacks
	evened                           // the operator has ordered a rebalance
	halted                           // the operator has ordered a stop, or a mode without the group
	locked                           // the operator wants the unit to stay where it runs
	paused                           // the operator wants the unit placed nowhere new
	maintained                       // the unit is in maintenance
	withheld                         // a test knows that the unit must not start, for example because no copy has its data
	redefined                        // a version has changed what the unit runs
	replaced                         // a version has removed the unit, or the member from its candidates
	resized                          // a process of an open type has been started
	shunned                          // the thin members have no links to the member; by itself that excuses nothing

	troubled = impaired | down | stateless
	anyCause = ^causeKind(0)
)

const forever = time.Duration(math.MaxInt64)

// A cause is what a script has done, and for how long.
type cause struct {
	kind     causeKind
	member   string // empty: any
	group    string // GROUP, or GROUP/COPY for one of its units, under either of its names; empty: any
	from, to time.Duration
}

func (c cause) concerns(member string) bool { return matches(c.member, member) }

// covers says whether a cause concerns a unit, or any unit of a group.
func (c cause) covers(units string) bool {
	ownGroup, ownCopy, _ := strings.Cut(c.group, "/")
	group, number, _ := strings.Cut(units, "/")
	return matches(original(ownGroup), original(group)) && matches(ownCopy, number)
}

func matches(a, b string) bool { return a == "" || b == "" || a == b }

// causes is the record that the judge of liveness reads instead of the leader's reasons. It is for any goroutine.
type causes struct {
	now func() time.Duration
	mu  sync.Mutex
	all []*cause

	doubtful []*cause
	standing map[string][]*cause // the causes of stored standing wishes, by subjectOf
}

func (h *causes) add(c cause, last time.Duration) *cause {
	h.mu.Lock()
	defer h.mu.Unlock()
	c.from = h.now()
	c.to = c.from + min(last, forever-c.from)
	h.all = append(h.all, &c)
	return &c
}

// open records a cause that lasts until the returned function is called.
func (h *causes) open(c cause) (over func()) {
	added := h.begin(c)
	return func() { h.end(added) }
}

// begin records causes that last until they are ended or revoked.
func (h *causes) begin(some ...cause) (added []*cause) {
	for _, c := range some {
		added = append(added, h.add(c, forever))
	}
	return added
}

func (h *causes) end(some []*cause) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, c := range some {
		c.to = min(c.to, h.now())
	}
}

// subjectOf is the same for all wishes that one withdrawal ends. Leaving a mode ends every mode.
func subjectOf(w model.Wish) string {
	w.Mode = ""
	return w.Subject()
}

// stand records that the cluster has stored a standing wish with these causes.
func (h *causes) stand(w model.Wish, some []*cause) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.standing == nil {
		h.standing = map[string][]*cause{}
	}
	h.standing[subjectOf(w)] = append(h.standing[subjectOf(w)], some...)
}

// ofEqualWishes returns the causes of all stored wishes that ask for the same as w.
func (h *causes) ofEqualWishes(w model.Wish) []*cause {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Clone(h.standing[subjectOf(w)])
}

// doubt keeps the causes of a request that has had no answer until endDoubts, because the request may yet arrive.
func (h *causes) doubt(some []*cause) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.doubtful = append(h.doubtful, some...)
}

// endDoubts is called when no request can be on its way.
func (h *causes) endDoubts() {
	h.mu.Lock()
	doubtful := h.doubtful
	h.doubtful = nil
	h.mu.Unlock()
	h.end(doubtful)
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
	for _, c := range h.all {
		if c.kind&q.kind != 0 && c.concerns(q.member) && c.covers(q.group) && c.from <= q.to && c.to >= q.from {
			found = append(found, *c)
		}
	}
	return found
}

func (h *causes) has(q cause) bool { return len(h.like(q)) > 0 }

// causesOf returns what a wish may cause.
func causesOf(w model.Wish, what *spec.Spec) (all []cause) {
	c := cause{group: w.Unit.String()}
	switch w.What {
	case model.Block, model.Drain, model.Bar:
		c.kind, c.member = sentAway, w.Member
	case model.Move, model.Restart:
		c.kind = moved
	case model.Rebalance:
		c.kind = evened
	case model.Halt:
		c.kind = halted
	case model.Mode:
		for _, g := range what.Units().Groups() {
			if !slices.Contains(g.Modes, w.Mode) {
				all = append(all, cause{kind: halted, group: g.Group})
			}
		}
		return all
	case model.Lock:
		c.kind = locked
	case model.Pause:
		c.kind = paused
	case model.Maintain:
		c.kind = maintained
	case model.ConfirmStopped:
		c.kind, c.member = vouched, w.Member
	default: // the others stop nothing
		return nil
	}
	if w.Force {
		all = append(all, cause{kind: forced, member: w.Member, group: c.group})
	}
	return append(all, c)
}

// causesOfVersion returns what an apply may cause.
func causesOfVersion(was, next *spec.Spec) (all []cause) {
	next = next.With(fleetOf(was))
	units := next.Units()
	for _, g := range was.Units().Groups() { // by group, because members that come later get units of each_member too
		i := slices.IndexFunc(units.Groups(), func(is *spec.Rules) bool { return is.Group == g.Group })
		if i < 0 {
			all = append(all, cause{kind: replaced, group: g.Group})
		} else if !bytes.Equal(applications(was, g), applications(next, units.Groups()[i])) {
			all = append(all, cause{kind: redefined, group: g.Group})
		}
	}
	for _, u := range was.Units().All {
		is, stays := units.Find(u.Name)
		for _, name := range slices.Concat(u.Tiers...) {
			if !stays || tierOf(is, name) < 0 {
				all = append(all, cause{kind: replaced, member: name, group: u.Name.String()})
			}
		}
	}
	return all
}

// applications returns the definitions of what a group runs, and their order.
func applications(s *spec.Spec, g *spec.Rules) []byte {
	part := spec.Spec{Applications: map[string]spec.Application{}}
	for _, name := range g.Run {
		part.Applications[name] = s.Applications[name]
	}
	return append(part.JSON(), strings.Join(g.Run, " ")...)
}
