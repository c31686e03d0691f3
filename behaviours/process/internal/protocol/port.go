// Package protocol is what the process layers of two members say to each other: calls, messages, monitors and links. It encodes the frames,
// keeps what is under way, repeats what must not be lost, and ends all that when a member is down. It knows actors only through Local.
package protocol

import (
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/plumbing/quota"
	"github.com/gendac/gendac/behaviours/plumbing/reasons"
	"github.com/gendac/gendac/behaviours/process/internal/wire"
)

// resendAfter is how often a frame that must not be lost is repeated, until it is confirmed or the member is down.
const resendAfter = 500 * time.Millisecond

// A Carrier takes frames to other members. Addresses are those of PIDs.
type Carrier interface {
	// Carry takes frame to the member at address. It never blocks; nil means accepted, not delivered. Frames that one
	// goroutine gives for one address arrive in order or not at all. Any error means that the member cannot be reached
	// now.
	Carry(address string, frame []byte) error
}

// A Ref is a process.Ref.
type Ref struct{ Incarnation, Seq uint64 }

// Local is the actors of this member. A Port calls it without its lock, and no method may block.
type Local interface {
	NewRef() Ref
	// FailureOf and ErrorOf encode and decode an error.
	FailureOf(err error) *wire.Failure
	ErrorOf(failure *wire.Failure) error

	// Asked takes a call, which it answers through the Peer. It keeps neither target nor req.
	Asked(from *Peer, seq uint64, target []byte, req Payload, within time.Duration)
	// Noted takes a message that nobody waits for. It does not keep the bytes of the body.
	Noted(address string, note Note)
	// Monitor begins a monitor of target for another member, under the reference ref. It ends with Watch.Report, or by Demonitor.
	Monitor(w *Watch, ref Ref, target string, outlastsRestart bool)
	Demonitor(ref Ref)
	// Link enters a link that an actor of another member has made. It returns false if there is no target, and has then called Link.Leave.
	Link(l *Link, from *actor.PID, target string) bool
	// Unlink removes a link that the other end has taken back.
	Unlink(l *Link)
	// Exit tells the actor here that the other end of a link has ended.
	Exit(l *Link, reason error)
	// Disconnect calls down, unless it was called before.
	Disconnect(down func())
}

// A Port takes the frames that a carrier has received. Its methods do not block. For one address they are called one at a time.
type Port struct {
	system      *actor.ActorSystem
	incarnation uint64
	local       Local
	carrier     Carrier
	lean        LeanCarrier   // the carrier, if it is one
	peers       sync.Map      // by address, the *Peer that has called last
	dropped     atomic.Uint64 // how often Unreached was called

	mu       sync.Mutex
	calls    map[uint64]outgoingCall // by their numbers
	watching map[Ref]*outgoingWatch
	serving  map[remoteRef]Served
	watched  map[remoteRef]*Watch
	links    map[remoteRef]*Link  // made by either side
	parted   map[string]time.Time // by address, until when no call goes there: see Part
	resend   *time.Timer          // set while something is to be said again
}

// A remoteRef is a reference that the member at an address has made.
type remoteRef struct {
	address string
	ref     Ref
}

// NewPort returns the Port of an actor system with that incarnation.
func NewPort(system *actor.ActorSystem, incarnation uint64, local Local, carrier Carrier) *Port {
	t := &Port{
		system: system, incarnation: incarnation, local: local, carrier: carrier,
		calls: map[uint64]outgoingCall{}, watching: map[Ref]*outgoingWatch{}, serving: map[remoteRef]Served{}, watched: map[remoteRef]*Watch{},
		links: map[remoteRef]*Link{}, parted: map[string]time.Time{},
	}
	t.lean, _ = carrier.(LeanCarrier)
	return t
}

// Close takes the connection back. What is under way to other members ends with ErrNodeDown, and what is sent to them later becomes a
// dead letter. The carrier must take no frame any more. Nothing of the connection is left in the system's registry.
func (t *Port) Close() {
	t.local.Disconnect(func() {
		for address := range t.addresses() {
			t.Down(address)
		}
	})
}

// Busy reports whether a call, a monitor or a link is under way between this member and the one at address, in either direction.
func (t *Port) Busy(address string) bool { return t.addresses()[address] }

// addresses are those of the members to which something is under way.
func (t *Port) addresses() map[string]bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	all := map[string]bool{}
	for _, c := range t.calls {
		all[c.to.GetAddress()] = true
	}
	for _, w := range t.watching {
		all[w.target.GetAddress()] = true
	}
	for key := range t.serving {
		all[key.address] = true
	}
	for key := range t.watched {
		all[key.address] = true
	}
	for key := range t.links {
		all[key.address] = true
	}
	return all
}

func (t *Port) send(address string, frame *wire.Frame) error {
	data, err := proto.Marshal(frame)
	if err != nil {
		return fmt.Errorf("%w: %w", reasons.ErrUnsupported, err) // a string that is not UTF-8
	}
	return t.carry(address, quota.Flow{}, data, nil)
}

// carry sends the frame that consists of head and body, and keeps neither. Its error is ErrNodeDown, unless the carrier has refused the
// frame itself.
func (t *Port) carry(address string, flow quota.Flow, head, body []byte) error {
	err := errors.ErrUnsupported
	if t.lean != nil {
		err = t.lean.CarryLean(address, flow, head, body)
	}
	if errors.Is(err, errors.ErrUnsupported) {
		err = t.carrier.Carry(address, slices.Concat(head, body))
	}
	if err == nil || errors.Is(err, reasons.ErrUnsupported) {
		return err
	}
	return fmt.Errorf("%w: %w", reasons.ErrNodeDown, err)
}

// say sends a frame that may get lost.
func (t *Port) say(address string, frame *wire.Frame) {
	if err := t.send(address, frame); err != nil {
		t.system.Logger().Debug("frame not sent", slog.String("addr", address), slog.Any("err", err))
	}
}

// Arrived takes a frame from the member whose actors have that address. It drops a frame that it cannot read. It does not keep data.
func (t *Port) Arrived(address string, data []byte) {
	read := t.readFrame
	if isLean(data) {
		read = t.readLean
	} else if len(data) > 0 && data[0] == noteTag {
		read = t.readNote
	}
	if err := read(address, data); err != nil {
		t.system.Logger().Warn("dropped a frame that is not readable", slog.String("addr", address), slog.Any("err", err))
	}
}

func (t *Port) readLean(address string, data []byte) error {
	f, err := parseLean(data)
	switch {
	case err != nil:
		return err
	case f.kind == leanCall:
		t.asked(t.peerAt(address, f.ref.Incarnation), f.ref.Seq, f.to, f.payload, f.within)
	default:
		t.answered(f.ref, f.payload, nil)
	}
	return nil
}

func (t *Port) readFrame(address string, data []byte) error {
	var frame wire.Frame
	if err := proto.Unmarshal(data, &frame); err != nil {
		return err
	}
	switch what := frame.GetWhat().(type) {
	case *wire.Frame_Ask: // a member of 0.8 sends one while its link is being made
		ask, ref := what.Ask, refOf(what.Ask.GetRef())
		t.asked(t.peerAt(address, ref.Incarnation), ref.Seq, []byte(ask.GetTo()), PayloadOf(ask.GetBody()), time.Duration(ask.GetWithin()))
	case *wire.Frame_Answer:
		t.answered(refOf(what.Answer.GetRef()), PayloadOf(what.Answer.GetBody()), t.local.ErrorOf(what.Answer.GetFailure()))
	case *wire.Frame_Watch:
		t.watch(address, what.Watch)
	case *wire.Frame_Unwatch:
		t.unwatch(remoteRef{address, refOf(what.Unwatch.GetRef())})
	case *wire.Frame_Ended:
		t.ended(address, what.Ended)
	case *wire.Frame_Seen:
		t.seen(address, what.Seen)
	case *wire.Frame_Link:
		t.linked(address, what.Link)
	case *wire.Frame_Unlink:
		t.unlinked(address, what.Unlink)
	case *wire.Frame_Exited:
		t.exited(address, what.Exited)
	case *wire.Frame_Stop:
		t.system.Root.Stop(actor.NewPID(t.system.Address(), what.Stop))
	}
	return nil
}

// Down says that the member at address is known to be down, or that the connection to it was lost. The carrier must hand
// over no earlier frame of that member afterwards. Calls, monitors and links under way end with ErrNodeDown.
func (t *Port) Down(address string) {
	t.peers.Delete(address)
	t.mu.Lock()
	delete(t.parted, address)
	var calls []func()
	for seq, c := range t.calls {
		if c.to.GetAddress() == address {
			delete(t.calls, seq)
			calls = append(calls, func() {
				c.caller.Failed(seq, fmt.Errorf("%w: call to %s", reasons.ErrNodeDown, c.to))
			})
		}
	}
	lost, links := t.takeWatches(address), t.takeLinksTo(address)
	for key, call := range t.serving {
		if key.address == address {
			delete(t.serving, key)
			calls = append(calls, call.Cancel)
		}
	}
	for key, target := range t.watched {
		if key.address == address {
			delete(t.watched, key)
			calls = append(calls, func() { t.local.Demonitor(target.local) })
		}
	}
	t.mu.Unlock()
	for _, f := range calls {
		f()
	}
	for _, f := range links {
		t.local.Exit(f, reasons.ErrNodeDown)
	}
	for _, w := range lost {
		w.Ended(w.target, 0, reasons.ErrNodeDown)
	}
}

// again plans the repetition of frames that are not confirmed. The port is locked.
func (t *Port) again() {
	if t.resend == nil {
		t.resend = time.AfterFunc(resendAfter, t.sayAgain)
	}
}

func (t *Port) sayAgain() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.resend = nil
	t.sayLinks() // exits come before Downs
	for _, w := range t.watching {
		if !w.seen {
			t.again()
			t.say(w.target.GetAddress(), w.frame())
		}
	}
	for key, target := range t.watched {
		if target.end != nil {
			t.again()
			t.say(key.address, target.end)
		}
	}
}

func wireRef(r Ref) *wire.Ref { return &wire.Ref{Incarnation: r.Incarnation, Seq: r.Seq} }

func refOf(r *wire.Ref) Ref { return Ref{Incarnation: r.GetIncarnation(), Seq: r.GetSeq()} }
