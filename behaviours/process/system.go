package process

import (
	"crypto/rand"
	"encoding/binary"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/extensions"

	"github.com/gendac/gendac/behaviours/plumbing/hostapi"
	outcomes "github.com/gendac/gendac/behaviours/plumbing/outcome"
	"github.com/gendac/gendac/behaviours/plumbing/quota"
	"github.com/gendac/gendac/behaviours/plumbing/sched"
)

// A Ref names one call or one monitor. Incarnation is the one of the system that made it; Seq is unique within that.
type Ref struct{ Incarnation, Seq uint64 }

func (r Ref) String() string { return fmt.Sprintf("%x.%d", r.Incarnation, r.Seq) }

// Incarnation returns a number that is random for each actor system and never zero.
func Incarnation(system *actor.ActorSystem) uint64 { return planeOf(system).incarnation }

// A plane is this package's state for one actor system: its identity, monitors, links and names.
type plane struct {
	system      *actor.ActorSystem
	incarnation uint64
	seq         atomic.Uint64
	slots       slots
	connection  atomic.Pointer[connection] // the way to other members; nil without one
	resolves    sync.Once                  // that p.resolve is in the registry

	// The ids of our own processes: what for, the incarnation, and (to be appended) the sequence number.
	callPrefix, monitorPrefix string

	mu        sync.Mutex
	points    map[actor.Process]*point // monitored processes
	refs      map[Ref]*point           // where each live monitor is
	ending    map[actor.Process]error  // actors of ours that have terminated and wait for their children
	names     map[string]named
	elsewhere func(name string) (*actor.PID, bool) // see AlsoNamed
	links     map[actor.Process]map[*link]struct{}

	plain     plainWatches
	vacancies vacancies

	outcomes outcomes.Board
	gate     sched.Gate
	quota    quota.Budget
}

var planeID = extensions.NextExtensionID()

// ExtensionID places the plane among protoactor's extensions.
func (p *plane) ExtensionID() extensions.ExtensionID { return planeID }

func planeOf(system *actor.ActorSystem) *plane {
	return hostapi.ExtensionOf(system, planeID, func(system *actor.ActorSystem) *plane { return newPlane(system, randomNonZero()) })
}

func newPlane(system *actor.ActorSystem, incarnation uint64) *plane {
	id := strconv.FormatUint(incarnation, 36)
	p := &plane{
		system:        system,
		incarnation:   incarnation,
		callPrefix:    "gendac/call/" + id + "/",
		monitorPrefix: "gendac/monitor/" + id + "/",
		points:        make(map[actor.Process]*point),
		refs:          make(map[Ref]*point),
		ending:        make(map[actor.Process]error),
		names:         make(map[string]named),
		links:         make(map[actor.Process]map[*link]struct{}),
	}
	p.slots.plane = p
	return p
}

func randomNonZero() uint64 {
	var b [8]byte
	for {
		_, _ = rand.Read(b[:]) // never fails: crypto/rand aborts the program instead
		if n := binary.BigEndian.Uint64(b[:]); n != 0 {
			return n
		}
	}
}

func (p *plane) newRef() Ref { return Ref{Incarnation: p.incarnation, Seq: p.seq.Add(1)} }

// local says whether pid names a process of this system; protoactor resolves the address it has before it has one, too.
func (p *plane) local(pid *actor.PID) bool {
	at := pid.GetAddress()
	return at == "nonhost" || at == p.system.Address() || at != "" && at == p.besideAddress()
}

// NewSystem is actor.NewActorSystem with a smaller table of actors. Protoactor divides its own into 32,768 maps, which keep 12 MB
// once each has had an actor.
func NewSystem(options ...actor.ConfigOption) *actor.ActorSystem {
	system := actor.NewActorSystem(options...)
	table := system.ProcessRegistry.LocalPIDs
	all := table.LocalPIDs
	table.LocalPIDs = slices.Clone(all[:tables])
	for _, part := range all { // an actor's place depends on the number of parts
		if part.IsEmpty() { // Items starts 64 goroutines
			continue
		}
		for id, process := range part.Items() {
			part.Remove(id)
			table.GetBucket(id).Set(id, process)
		}
	}
	return system
}

// tables is how many tables of 32 maps each NewSystem keeps.
const tables = 16

// QuotaOf returns the budget of the messages that wait for the applications of a member; programs have no use for it.
func QuotaOf(system *actor.ActorSystem) *quota.Budget { return &planeOf(system).quota }

// GateOf returns the gate at which the handlers of a member give way to its heartbeats; programs have no use for it.
func GateOf(system *actor.ActorSystem) *sched.Gate { return &planeOf(system).gate }
