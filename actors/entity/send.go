package entity

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/internal/metadata"
	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/behaviours/plumbing/clustertime"
	"github.com/gendac/gendac/behaviours/process"
)

const (
	maxName    = 128
	maxMessage = 512 << 10
)

// A SendOption says when a durable message is due, or names it.
type SendOption func(*sendOptions)

type sendOptions struct {
	clock    *clustertime.Clock
	name     string
	due      time.Time // zero: without a delay
	anchor   time.Time // the time of At, from which Every counts
	hasDue   bool      // After or At was given
	every    time.Duration
	isRepeat bool
}

// After makes a message due after d. If d is not positive, the message has no delay.
func After(d time.Duration) SendOption {
	return func(o *sendOptions) {
		At(o.clock.Now().Add(d))(o)
		o.anchor = time.Time{}
	}
}

// At makes a message due at a time, by the cluster's clock. A time that has passed is After(0), but Every counts its
// periods from that time.
func At(t time.Time) SendOption {
	return func(o *sendOptions) {
		o.due, o.hasDue = time.Time{}, true
		o.anchor = o.clock.FromCaller(t)
		if o.anchor.After(o.clock.Now()) {
			o.due = o.anchor
		}
	}
}

// Named gives a message a name of up to 128 bytes. It replaces the pending message of that name from the same sender to the same
// receiver, and Cancel takes it back. If the receiver is handling that message, and the new one is due, both take effect. A named message is not ordered with others, also without a delay.
func Named(name string) SendOption { return func(o *sendOptions) { o.name = name } }

// Every repeats a named message until it is cancelled or replaced. It is first due after d, unless After or At say otherwise. Repetitions
// that were missed are delivered as one. If its failures have parked the message, it is still tried once in each period.
func Every(d time.Duration) SendOption { return func(o *sendOptions) { o.every, o.isRepeat = d, true } }

// Send sends a durable message to an entity, which may be this one. The message is stored in the same write as the state, so either both
// count or neither does. When it is due it starts its receiver, which gets it as a cast, and it takes effect exactly once. Messages from
// one sender to one receiver that have neither delay nor name arrive in order.
//
//	w.balance -= 50
//	self.Send(entity.Address{Group: "wallets", Key: "bob"}, &Credit{Amount: 50})
//
// The message is done when the receiver's callback, and every continuation of ReenterAfter that it has begun, has succeeded. If the
// receiver answers with an error, panics, ends with an error, times out or cannot store its state, its changes are undone, and it gets the
// message again after a pause. So make outside effects idempotent, with Delivery.ID. After Config.Attempts failures the message is parked.
// Both groups must use the same Store.
//
// A message that cannot be sent fails the whole turn: nothing of it is stored, and the caller gets the error.
func (e *Entity) Send(to Address, msg any, options ...SendOption) {
	o := sendOptions{clock: e.slot.unit.uptime.Cluster}
	for _, option := range options {
		option(&o)
	}
	m, err := e.compose(to, msg, o)
	if err != nil {
		e.outbox.Fail(fmt.Errorf("entity: Send of %T to %.40q of %s: %w", msg, to.Key, to.Group, err))
		return
	}
	e.outbox.Add(m)
}

// Cancel takes back the pending message of a name that this entity has sent to a receiver, if there is one. Like Send, it counts when
// the turn is stored. From then on that message takes no effect. A receiver that is already handling it loses that turn, and starts anew.
func (e *Entity) Cancel(to Address, name string) {
	err := errors.Join(e.slot.unit.checkReceiver(to), checkName(name))
	if err == nil && name == "" {
		err = errors.New("the name is empty")
	}
	if err != nil {
		e.outbox.Fail(fmt.Errorf("entity: Cancel of %.40q to %.40q of %s: %w", name, to.Key, to.Group, err))
		return
	}
	e.outbox.Remove(storage.Message{From: e.Address(), To: to, Name: name})
}

func checkName(name string) error {
	switch {
	case len(name) > maxName:
		return fmt.Errorf("%w: the name has %d bytes, and may have %d", ErrTooLarge, len(name), maxName)
	case strings.HasPrefix(name, delivery.OwnNames):
		return errors.New("the name must not begin with a zero byte")
	}
	return nil
}

func (o sendOptions) check() error {
	switch {
	case o.isRepeat && o.every < time.Millisecond:
		return fmt.Errorf("the period of Every is %v, and must be at least 1ms", o.every)
	case o.isRepeat && o.name == "":
		return fmt.Errorf("%w: a message with Every must be Named, or nothing could cancel it", process.ErrUnsupported)
	case o.due.Year() > timing.MaxYear:
		return fmt.Errorf("the time of At is in the year %d, and must be before %d", o.due.Year(), timing.MaxYear+1)
	}
	return checkName(o.name)
}

func (e *Entity) compose(to Address, msg any, o sendOptions) (storage.Message, error) {
	if err := errors.Join(e.slot.unit.checkReceiver(to), o.check()); err != nil {
		return storage.Message{}, err
	}
	name, body, err := packFor(to.Group, nil, msg)
	if err != nil {
		return storage.Message{}, fmt.Errorf("%w: %w", process.ErrUnsupported, err)
	}
	if len(body) > maxMessage {
		return storage.Message{}, fmt.Errorf("%w: the message has %d bytes, and may have %d", ErrTooLarge, len(body), maxMessage)
	}
	if err := e.slot.unit.local.types.checkSent(e.slot.unit, to.Group, msg); err != nil {
		return storage.Message{}, err
	}
	now := o.clock.Now()
	durable := &wire.Durable{Message: &wire.Value{Type: name, Body: body}, Every: int64(o.every), Id: delivery.NewSentID(), Sent: timing.Micros(now)}
	if e.current != nil && !o.isRepeat { // a trace has to end
		durable.Trace = metadata.WithoutHeader(e.current.cause())
	}
	m := storage.Message{From: e.Address(), To: to, Name: o.name}
	switch {
	case !o.due.IsZero():
		m.Due = timing.RoundUp(o.due)
	case o.isRepeat && !o.hasDue:
		m.Due = timing.RoundUp(now.Add(o.every))
	case o.isRepeat && !o.anchor.IsZero():
		m.Due = timing.RoundUp(now.Add(-(now.Sub(o.anchor) % o.every)))
	case o.name != "":
		m.Due = timing.FromMicros(durable.GetSent())
	}
	if o.isRepeat {
		durable.First = timing.Micros(m.Due)
	}
	m.Body, err = proto.Marshal(durable)
	return m, err
}

// checkReceiver refuses an address at which a message would never be read. The commit deals with a group whose store is not known yet.
func (u *unit) checkReceiver(to Address) error {
	if err := checkKey(to.Key, ""); err != nil || to.Group == u.group {
		return err
	}
	if _, err := u.local.groupOf(u, to.Group).route(dictstore.Hash(to.Key)); err != nil && !mayAwait(u, to.Group) {
		return err
	}
	_, err := u.conn.CompareStores(to.Group)
	return err
}

// mayAwait reports whether a message may wait for a group that this member's release adds. Outside the dictionary, only the running group
// can show that it has the same store.
func mayAwait(u *unit, group string) bool {
	copies, _ := copiesOf(u.role.Group, u.group)
	member, knows := copies.(interface{ ExpectsGroup(name string) bool })
	return knows && u.conn.UsesDictionary() && member.ExpectsGroup(group)
}

// announce tells the receivers of the messages that a change has stored, unless a scanner will find them in time.
func (s *slot) announce(c storage.Change) {
	u, self := s.unit, s.address()
	if u.app.rehearsal != nil {
		u.app.showSent(c.Put)
	}
	for _, done := range c.Done {
		if !done.Again.IsZero() && u.isNear(done.Again) {
			u.wakeWhenDue(s.key, done.Again, 0)
		}
	}
	for i, m := range c.Put {
		isTold := i > 0 && c.Put[i-1].To == m.To && c.Put[i-1].Due.Equal(m.Due)
		switch {
		case isTold || !u.isNear(m.Due):
		case m.To == self:
			u.wakeWhenDue(s.key, m.Due, 0)
		default:
			u.nudge(m)
		}
	}
}

// nudge tells another entity's unit of a message. If that is lost, the scanner of the unit's member finds the message.
func (u *unit) nudge(m storage.Message) {
	target, _ := u.local.groupOf(u, m.To.Group).route(dictstore.Hash(m.To.Key))
	if target == nil {
		return
	}
	nudge := &wire.Nudge{Key: []byte(m.To.Key)}
	if !m.Due.IsZero() {
		nudge.Due = m.Due.UnixMicro()
	}
	nudge.Rev = u.conn.Revision()
	_ = target.Send(nudge)
}
