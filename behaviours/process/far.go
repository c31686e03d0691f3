package process

import (
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"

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

// A Port takes the frames that a carrier has received. Its methods do not block. For one address they are called one at a time.
type Port struct {
	plane   *plane
	carrier Carrier
	lean    LeanCarrier   // the carrier, if it is one
	members sync.Map      // by address, the *farMember that has called last
	beside  *beside       // nil: the system's address is the one that other members know
	dropped atomic.Uint64 // how often Unreached was called

	mu       sync.Mutex
	calls    map[uint64]farCall    // ours, by the number of the slot's use
	watching map[Ref]*farWatch     // our monitors of theirs
	serving  map[farRef]*relay     // their calls of ours
	watched  map[farRef]*farTarget // their monitors of ours
	links    map[farRef]*farLink   // made by either side
	parted   map[string]time.Time  // by address, until when no call goes there: see Part
	resend   *time.Timer           // set while something is to be said again
}

// farRef is a reference that the member at an address made.
type farRef struct {
	address string
	ref     Ref
}

// Connect lets calls, monitors, links, inspections and messages reach other members from system, and system from them.
// A system has one connection at a time. Make it before you spawn an actor whose PID other members use: from then on, generated
// PIDs are numbered from the clock, so they differ from those of an earlier process at the same address.
func Connect(system *actor.ActorSystem, carrier Carrier) *Port { return connect(system, carrier, nil) }

func connect(system *actor.ActorSystem, carrier Carrier, beside *beside) *Port {
	p := planeOf(system)
	port := &Port{
		plane: p, carrier: carrier, beside: beside,
		calls: make(map[uint64]farCall), watching: make(map[Ref]*farWatch),
		serving: make(map[farRef]*relay), watched: make(map[farRef]*farTarget),
		links: make(map[farRef]*farLink), parted: make(map[string]time.Time),
	}
	port.lean, _ = carrier.(LeanCarrier)
	if !p.port.CompareAndSwap(nil, port) {
		panic("process: Connect twice for one actor system")
	}
	p.resolves.Do(func() { resolveFirst(system.ProcessRegistry, p.resolve) })
	skipUsedIDs(system.ProcessRegistry, time.Now())
	return port
}

// skipUsedIDs keeps new futures and unnamed actors from having the PIDs of an earlier process at the same address. Proto.Actor numbers
// them from 1, so a late reply to that process would answer another request of this one.
func skipUsedIDs(registry *actor.ProcessRegistryValue, now time.Time) {
	atomic.AddUint64(&registry.SequenceID, uint64(now.UnixNano()))
}

// Close takes the connection back. What is under way to other members ends with ErrNodeDown, and what is sent to them later becomes a
// dead letter. The carrier must take no frame any more. Nothing of the connection is left in the system's registry.
func (t *Port) Close() {
	if !t.plane.port.CompareAndSwap(t, nil) {
		return
	}
	for address := range t.addresses() {
		t.Down(address)
	}
	t.plane.slots.drop()
}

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

var errNoCarrier = errors.New("nothing carries messages to other members: see process.Connect")

func (t *Port) send(address string, frame *wire.Frame) error {
	data, err := proto.Marshal(frame)
	return t.carry(address, data, err)
}

// carry sends an encoded frame, unless its encoding has failed.
func (t *Port) carry(address string, data []byte, errEncoding error) error {
	if errEncoding != nil {
		return fmt.Errorf("%w: %w", ErrUnsupported, errEncoding) // a string that is not UTF-8
	}
	if err := t.carrier.Carry(address, data); err != nil {
		return carrierError(err)
	}
	return nil
}

// say sends a frame that may get lost.
func (t *Port) say(address string, frame *wire.Frame) {
	if err := t.send(address, frame); err != nil {
		t.plane.system.Logger().Debug("frame not sent", slog.String("addr", address), slog.Any("err", err))
	}
}

// Arrived takes a frame from the member whose actors have that address. It drops a frame that it cannot read. It does not keep data.
func (t *Port) Arrived(address string, data []byte) {
	read := t.readFrame
	if isLean(data) {
		read = t.readLean
	} else if note, is := noteIn(data); is {
		read, data = t.readNote, note
	}
	if err := read(address, data); err != nil {
		t.plane.system.Logger().Warn("dropped a frame that is not readable", slog.String("addr", address), slog.Any("err", err))
	}
}

func (t *Port) readLean(address string, data []byte) error {
	f, err := parseLean(data)
	switch {
	case err != nil:
		return err
	case f.kind == leanCall:
		t.memberAt(address, f.ref.Incarnation).asked(f.ref.Seq, f.to, f.payload, f.within)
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
	case *wire.Frame_Ask:
		ask, ref := what.Ask, refOf(what.Ask.GetRef())
		t.memberAt(address, ref.Incarnation).asked(ref.Seq, []byte(ask.GetTo()), payloadOf(ask.GetBody()), time.Duration(ask.GetWithin()))
	case *wire.Frame_Answer:
		t.answered(refOf(what.Answer.GetRef()), payloadOf(what.Answer.GetBody()), errorOf(what.Answer.GetFailure()))
	case *wire.Frame_Watch:
		t.watch(address, what.Watch)
	case *wire.Frame_Unwatch:
		t.unwatch(farRef{address, refOf(what.Unwatch.GetRef())})
	case *wire.Frame_Ended:
		t.ended(address, what.Ended)
	case *wire.Frame_Seen:
		t.seen(address, what.Seen)
	case *wire.Frame_Note:
		t.noted(address, what.Note)
	case *wire.Frame_Link:
		t.linked(address, what.Link)
	case *wire.Frame_Unlink:
		t.unlinked(address, what.Unlink)
	case *wire.Frame_Exited:
		t.exited(address, what.Exited)
	case *wire.Frame_Stop:
		t.plane.system.Root.Stop(actor.NewPID(t.plane.system.Address(), what.Stop))
	}
	return nil
}

// Down says that the member at address is known to be down, or that the connection to it was lost. The carrier must hand
// over no earlier frame of that member afterwards. Calls, monitors and links under way end with ErrNodeDown.
func (t *Port) Down(address string) {
	t.members.Delete(address)
	t.mu.Lock()
	delete(t.parted, address)
	var calls []func()
	for seq, c := range t.calls {
		if c.to.GetAddress() == address {
			delete(t.calls, seq)
			calls = append(calls, func() {
				c.caller.deliver(seq, outcome{err: fmt.Errorf("%w: call to %s", ErrNodeDown, c.to)})
			})
		}
	}
	lost, links := t.takeWatches(address), t.takeLinksTo(address)
	for key, relay := range t.serving {
		if key.address == address {
			delete(t.serving, key)
			calls = append(calls, func() { relay.close() })
		}
	}
	for key, target := range t.watched {
		if key.address == address {
			delete(t.watched, key)
			calls = append(calls, func() { t.plane.take(target.local) })
		}
	}
	t.mu.Unlock()
	for _, f := range calls {
		f()
	}
	for _, f := range links {
		t.plane.lose(f, ErrNodeDown)
	}
	for _, w := range lost {
		w.tell(w.target, 0, ErrNodeDown)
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
			t.say(w.target.GetAddress(), watchFrame(w.watcher, w.target))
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
