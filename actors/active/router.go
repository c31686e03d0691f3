package active

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"sync"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/internal/departure"
	"github.com/gendac/gendac/actors/plumbing/doors"
	"github.com/gendac/gendac/behaviours/plumbing/outcome"
	"github.com/gendac/gendac/behaviours/plumbing/quota"
	"github.com/gendac/gendac/behaviours/plumbing/waits"
	"github.com/gendac/gendac/behaviours/process"
)

// maxWaiting is how many messages a router keeps while no member is chosen. Otherwise only the member's quota.Budget limits them.
const maxWaiting = 1024

// Routers are those of one member. The zero value has none yet.
type Routers struct {
	mu   sync.Mutex
	all  map[string]*router // by instance
	over bool
}

// Close ends all routers. What they keep, and what they are sent later, becomes a dead letter.
func (all *Routers) Close() {
	all.mu.Lock()
	ending := all.all
	all.all, all.over = nil, true
	all.mu.Unlock()
	for _, r := range ending {
		r.end()
	}
}

// Router returns the PID of a process on this member that passes on what it is sent to the active instance. It is for code that knows nothing
// of this package: any Proto.Actor code can send to it, and process.Call calls through it. All calls of Router for one instance return the
// same PID. It ends with the member: Stop and Poison do nothing to it or to the instance, and their futures time out.
//
// However a role ends, the messages that no user code has seen reach the next instance, each sender's in their order. Only those that were
// on a member, or on the link to it, when it died or went silent are lost. During a move, a restart or a failover, and while the link is full,
// messages wait for up to 100 s. While no member is chosen, as after a halt, 1,024 wait for process.DefaultTimeout. What does not arrive becomes a dead
// letter. A call that gets process.ErrNoProc was not handled, and may be repeated.
//
// What waits in a router, or for the instance, also has a limit in bytes, which follows from the member's memory. Beyond it a call gets
// process.ErrOverload, and any other message becomes a dead letter.
//
// The router may be subscribed to a topic of Proto.Actor's PubSub. It acknowledges each delivery, and passes its events on one by one.
func (t *Target) Router() *actor.PID {
	all := t.routers
	all.mu.Lock()
	defer all.mu.Unlock()
	if r, has := all.all[t.instance]; has {
		return r.me
	}
	patient := *t
	patient.atOnce = false // the router is for everybody
	r := &router{target: &patient, me: t.system.NewLocalPID(departure.RouterID(t.instance))}
	r.account.Budget, r.account.Instance = process.QuotaOf(t.system), t.instance
	r.life, r.stop = context.WithCancel(context.Background())
	if all.over {
		r.stop()
		return r.me
	}
	t.system.ProcessRegistry.Add(r, r.me.GetId())
	if all.all == nil {
		all.all = map[string]*router{}
	}
	all.all[t.instance] = r
	return r.me
}

type router struct {
	target  *Target
	me      *actor.PID
	life    context.Context
	stop    func()
	work    sync.WaitGroup // what goes on beside its senders
	box     returnBox
	account quota.Account // has the bytes of waiting

	mu       routerLock
	over     bool
	at       location       // where the latest message went
	door     *actor.PID     // the PID of that location, kept to save allocations
	isFar    bool           // the latest location is on another member
	near     *doors.Door    // the open door of that location, if it is on this member; it saves a lookup
	far      actor.Process  // the farDoor of that location, kept to save a lookup
	futures  *futureCounter // counts the futures that went to that location; nil before the first
	open     location       // the latest remote door that counts as open
	absent   location       // the latest remote door that a knock has not found
	waiting  []waiting      // the messages that wait, the oldest first
	draining bool           // a goroutine runs drain
	placedAt time.Time      // when a message last had to wait although the cluster had chosen a member

	numbered    uint64 // the number of the latest message
	vacant      uint64 // the number of a future that has come back and expired; zero if there is none
	mayReturn   bool   // messages that went to the latest location may still be on their way back over a link
	move        move
	unconfirmed location // where messages have gone over a link that no confirm has asked about yet
	doubted     location // the latest location of which confirm has warned
	hasWarned   bool     // a drop has been logged since the router last passed a message on
}

type waiting struct {
	envelope any
	number   uint64
	size     int64 // set while the message is among router.waiting
	since    time.Time
	isBack   bool // the message has come back, so its future is followed already
}

var (
	_ actor.Process   = (*router)(nil)
	_ process.Counted = (*router)(nil)
)

// SendUserMessage implements actor.Process.
func (r *router) SendUserMessage(me *actor.PID, envelope any) {
	if doors.IsPoison(actor.UnwrapEnvelopeMessage(envelope)) { // the door would drop it without a dead letter
		r.drop(envelope)
		return
	}
	if r.takeFarewell(envelope) {
		return
	}
	if r.unpackDelivery(envelope) {
		return
	}
	if number, epoch := departure.TakeReturn(envelope); epoch != 0 {
		r.takeBack(returned{waiting{envelope: envelope, number: number, since: time.Now(), isBack: true}, epoch})
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.requeue()
	r.numbered++
	next := waiting{envelope: envelope, number: r.numbered}
	if !r.over && len(r.waiting) == 0 && r.pass(next) {
		return
	}
	at, _ := r.target.locate()
	isAtLimit := func() bool { return len(r.waiting) >= maxWaiting && !r.target.isPlaced() && !r.move.isUnderWay() }
	if isFull := isAtLimit() || !r.account.HasRoom(); isFull && at != r.absent { // no room to wait for the knocks, so assume that the door is open
		r.open, r.mayReturn = at, r.mayReturn && at == r.at
		if r.flush() && r.pass(next) {
			return
		}
	}
	switch {
	case r.over, isAtLimit():
		r.giveUp(envelope)
	case !r.account.HasRoom():
		r.overflow(envelope)
	default:
		next.since = time.Now()
		r.keep(next)
	}
}

// keep puts a message behind those that wait. It is called with mu held.
func (r *router) keep(w waiting) {
	w.size = doors.SizeOf(w.envelope)
	r.account.Charge(w.size)
	r.waiting = append(r.waiting, w)
	r.beginDrain()
}

// overflow refuses a message for want of memory. It is called with mu held.
func (r *router) overflow(envelope any) {
	r.mu.afterUnlock(func() { doors.Overflow(r.target.system, &r.account, r.me, envelope) })
}

// unpackDelivery routes the events of a delivery of PubSub, and reports whether a message is one. A delivery cannot cross members, and
// a dead letter of it ends the subscription.
func (r *router) unpackDelivery(envelope any) bool {
	_, msg, sender := actor.UnwrapEnvelope(envelope)
	delivery, isDelivery := msg.(process.TopicDelivery)
	if !isDelivery || !process.HasPubSub(r.target.system) {
		return false
	}
	for _, event := range delivery.GetMessages() {
		r.SendUserMessage(r.me, event)
	}
	if sender != nil {
		r.target.system.Root.Send(sender, delivery.GetAutoResponse(nil))
	}
	return true
}

// beginDrain is called with mu held.
func (r *router) beginDrain() {
	if !r.draining {
		r.draining = true
		r.work.Go(r.drain)
	}
}

// drop makes a dead letter of a message that has reached nobody. A caller is told so first, since a dead letter is no proof of it.
// It is called without mu.
func (r *router) drop(envelope any) {
	doors.Refuse(r.me, actor.UnwrapEnvelopeMessage(envelope))
	r.target.system.DeadLetter.SendUserMessage(r.me, envelope)
}

// giveUp drops a message that can wait no longer, and logs the first of an outage. It is called with mu held.
func (r *router) giveUp(envelope any) {
	if !r.hasWarned {
		r.hasWarned = true
		r.mu.afterUnlock(func() {
			r.target.system.Logger().Warn("a router drops messages that have reached nobody", slog.String("instance", r.target.instance))
		})
	}
	r.mu.afterUnlock(func() { r.drop(envelope) })
}

// drain passes on what waits, until nothing does.
func (r *router) drain() {
	for again := r.target.retries(); again.wait(r.life); {
		r.collect()
		r.lookForRestart()
		r.knock(again.changed)
		if r.drained() {
			return
		}
	}
}

// knock finds out whether the door of an activation on another member is open. That member may learn of its activation later than this one,
// and a plain message, unlike a call, cannot be sent again. It gives up when changed is closed, or when the oldest message expires. Under
// steady traffic some message is always about to expire, so a knock gets at least collectWithin.
func (r *router) knock(changed <-chan struct{}) {
	at, ok := r.target.locate()
	door := r.target.doorAt(at)
	r.mu.Lock()
	isUnknown := ok && at != r.open && !r.move.holds(at)
	if !isUnknown || len(r.waiting) == 0 || process.IsLocal(r.target.system, door) {
		r.mu.Unlock()
		return
	}
	ctx, cancel := context.WithTimeout(r.life, max(time.Until(r.expiry(r.waiting[0])), collectWithin))
	r.mu.Unlock()
	defer cancel()
	r.work.Go(func() {
		select {
		case <-changed:
			cancel()
		case <-ctx.Done():
		}
	})
	state := doors.Knock(ctx, r.target.system, door)
	r.mu.Lock()
	defer r.mu.Unlock()
	switch state {
	case doors.Opened:
		r.open = at
	case doors.Closed:
		r.hold(at)
	case doors.Gone:
		r.absent = at
	case doors.Silent:
	}
}

func (r *router) drained() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.draining = !r.flush()
	return !r.draining
}

// flush passes on what it can, and says whether nothing waits any more. It is called with mu held.
func (r *router) flush() bool {
	for r.requeue(); len(r.waiting) > 0; r.requeue() {
		next := r.waiting[0]
		r.account.Release(next.size) // first, so that a door of this member does not find the message counted twice
		if r.isForsaken(next) {      // a move must not carry on a backlog that nobody waits for
			r.mu.afterUnlock(func() { r.drop(next.envelope) })
			if next.isBack {
				r.vacant = cmp.Or(r.vacant, next.number)
			}
		} else if !r.pass(next) {
			if r.target.isPlaced() {
				r.placedAt = time.Now()
			}
			if time.Now().Before(r.expiry(next)) {
				r.account.Charge(next.size)
				return false
			}
			r.giveUp(next.envelope)
		}
		r.waiting[0] = waiting{}
		r.waiting = r.waiting[1:]
	}
	r.waiting = nil // lets go of the array
	return true
}

// expiry returns when a message that waits becomes a dead letter. Its time does not run while the cluster has chosen a member, which
// stops, starts or is about to be replaced.
func (r *router) expiry(w waiting) time.Time {
	idle := max(r.placedAt.Sub(w.since), r.move.seenAt.Sub(w.since), 0)
	return w.since.Add(min(idle, doors.LongestMove) + waits.Of(r.target.system).Call)
}

// isForsaken reports whether a request has come back or has waited for long, and its sender has given up.
func (r *router) isForsaken(w waiting) bool {
	if !w.isBack && time.Since(w.since) <= process.DefaultTimeout {
		return false
	}
	if call, is := actor.UnwrapEnvelopeMessage(w.envelope).(*process.Request); is {
		return !call.From.Waits()
	}
	return isExpiredFuture(r.target.system, w.envelope)
}

func (r *router) end() {
	r.target.system.ProcessRegistry.Remove(r.me)
	r.mu.Lock()
	left := r.waiting
	r.over, r.waiting = true, nil
	r.account.Close()
	r.releaseFutures()
	r.mu.Unlock()
	r.stop()
	r.work.Wait()
	if len(left) > 0 {
		r.target.system.Logger().Warn("a router ends with messages that have reached nobody", slog.String("instance", r.target.instance), slog.Int("items", len(left)))
	}
	for _, w := range left {
		r.drop(w.envelope)
	}
}

// pass sends a message to the present activation, and says whether there is one with an open door. It is called with mu held.
func (r *router) pass(next waiting) bool {
	envelope := next.envelope
	at, ok := r.target.locate()
	if !ok {
		return false
	}
	switch {
	case r.move.holds(at):
		r.move.seenAt = time.Now()
		return false
	case at != r.at && (r.mayReturn || !r.box.isEmpty()):
		return false
	case at != r.at:
		r.at, r.door, r.near, r.far = at, r.target.doorAt(at), nil, nil
		r.isFar = !process.IsLocal(r.target.system, r.door)
		r.releaseFutures()
	}
	system, pid, isFar := r.target.system, r.door, r.isFar
	if isFar {
		if call, is := actor.UnwrapEnvelopeMessage(envelope).(*process.Request); is {
			r.work.Go(func() { // a request does not cross members by itself
				answer, err := Call[any](r.life, r.target, call.Body)
				if errors.Is(err, ErrNobody) && call.WasTaken() { // another application has forwarded it
					call.Refuse(r.me)
				}
				process.Respond(call.From, answer, err)
			})
			return true
		}
		if at != r.open {
			return false
		}
	}
	proc, lives := r.doorProcess()
	if !lives {
		return false
	}
	f, isFuture := futureOf(system, envelope) // before its answer can end it
	if r.vacant != 0 {                        // a door that has opened again sends all back until it sees a number for the second time
		next.number = min(next.number, r.vacant)
	}
	if !r.send(proc, next) {
		return false
	}
	if isFuture && !next.isBack {
		if r.futures == nil {
			r.futures = newFutureCounter(r.life, system, pid)
		}
		r.futures.follow(f)
	}
	if isFar && r.unconfirmed != at {
		r.confirmLater(at)
	}
	r.hasWarned, r.mayReturn, r.move, r.vacant = false, isFar, move{}, 0
	return true
}

// send gives a message to the process behind the latest location. It is false if the link has no room now. It is called with mu held.
func (r *router) send(proc actor.Process, next waiting) bool {
	pid, envelope := r.door, next.envelope
	switch proc := proc.(type) {
	case *doors.Door:
		if refuse := proc.Offer(pid, envelope, r.me.GetAddress(), next.number); refuse != nil {
			r.mu.afterUnlock(refuse)
		}
	case process.Routed:
		proc.SendRouted(pid, envelope, r.me.GetAddress(), next.number)
	case farDoor:
		err := proc.SendNumbered(pid, envelope, next.number)
		if errors.Is(err, quota.ErrLinkFull) {
			return false
		}
		if err != nil {
			r.mu.afterUnlock(func() { proc.ReportLoss(pid, envelope, err) })
		}
	default:
		proc.SendUserMessage(pid, envelope)
	}
	return true
}

// A farDoor is the process by which package process stands for an actor on another member.
type farDoor interface {
	SendNumbered(to *actor.PID, envelope any, number uint64) error
	ReportLoss(to *actor.PID, envelope any, why error)
}

// doorProcess returns the process behind the latest location. It is called with mu held.
func (r *router) doorProcess() (_ actor.Process, lives bool) {
	if r.near != nil && !r.near.IsShut() {
		return r.near, true
	}
	if r.far != nil {
		return r.far, true
	}
	r.near = nil
	proc, lives := r.target.system.ProcessRegistry.Get(r.door)
	if d, is := proc.(*doors.Door); is {
		if !d.WasOpened() { // the door is registered, but not open yet
			return nil, false
		}
		r.near = d
	}
	if _, isFar := proc.(farDoor); isFar {
		r.far = proc
	}
	return proc, lives
}

// releaseFutures lets the counter end with its last open future. It is called with mu held.
func (r *router) releaseFutures() {
	r.futures.release()
	r.futures = nil
}

// SendSystemMessage implements actor.Process. Nobody can watch a router: it does not end.
func (r *router) SendSystemMessage(*actor.PID, any) {}

// Stop implements actor.Process.
func (r *router) Stop(*actor.PID) {}

// TallyFor implements process.Counted. A call that goes on to another member is counted there.
func (r *router) TallyFor(req any) *outcome.Tally {
	present, isActive := r.target.present()
	if !isActive || !process.IsLocal(r.target.system, present.pid) {
		return nil
	}
	proc, _ := r.target.system.ProcessRegistry.GetLocal(present.pid.GetId())
	if d, isOpen := proc.(*doors.Door); isOpen {
		return d.TallyFor(req)
	}
	return nil
}
