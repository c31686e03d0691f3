package assembly

import (
	"context"
	"log/slog"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/agent"
	"github.com/gendac/gendac/cluster/internal/control/leader"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/internal/storage/disk"
	"github.com/gendac/gendac/cluster/placement"
	"github.com/gendac/gendac/cluster/spec"
)

// A Config describes a member. The host has validated it and filled in the defaults.
type Config struct {
	Name            string
	Own             *store.Specification   // that the member is started with
	Lenient         []*store.Specification // Own with each lenient timing; a new one gets the first, or else Own
	KeepsTiming     bool                   // Own has chosen no timing, so ApplyFile leaves that of the cluster
	Open            *Applicant             // nil for a named member
	Joined          bool                   // Own came from the cluster, not from the user
	ApplyFile       bool                   // see node.Config.ApplyFile
	MayReplace      func(*spec.Spec) error // see node.Config.MayReplace
	Addressed       bool                   // the specification says where the members are
	Discovery       string                 // its kind, for the status
	System          *actor.ActorSystem
	IsSystemShared  bool // System is the program's, and may have Proto.Actor's remote
	Apps            app.Registry
	Unwrapped       app.Registry // Apps as the program has made them, if the host has wrapped them; else nil
	Leaders         []genleader.Declaration
	Process         func(spec.Application) func() app.App // may be nil: see agent.Config
	Placement       map[string]placement.Func
	Fence           func(ctx context.Context, f planner.Fence, command []string) error // see leader.Config
	FenceReadsGroup func(command []string) bool                                        // likewise
	Preflight       agent.Preflight                                                    // see agent.Config
	MaxDictionary   int                                                                // in bytes
	Now             func() time.Time                                                   // the wall clock
	WallError       func() time.Duration                                               // nil outside a simulation: see clustertime.New
	NewIncarnation  func(time.Time) uint64                                             // see genleader.NewIncarnation
	Formers         func() (hasEnded map[uint64]bool)                                  // see memberguard.Note.Formers; may be nil
	Logger          *slog.Logger
	Hooks           Hooks

	keepsReplica bool // the type is thin, and Load has found a vote in the directory
}

// Hooks let the host take part in the life of a member. All must be set.
type Hooks struct {
	// Group, Agent and Leader may add observers to the configuration of a part before it is built.
	Group  func(*genleader.Config)
	Agent  func(*agent.Config)
	Leader func(*leader.Config)
	// Alarms returns the host's own alarms, for the status.
	Alarms func() []admin.Alarm
	// Leaving is the last chance to write to the dictionary in a graceful stop.
	Leaving func(context.Context)
	// Closing is called before the actors are stopped, and its result afterwards.
	Closing func(context.Context) (finish func())
	// Closed is called last. Stopped reports whether it is certain that no instance runs any more.
	Closed func(ctx context.Context, stopped bool)
}

// A Transport links a member with its peers. It admits only those that are Known, and reports frames and links to the Hub.
type Transport interface {
	// Send is genleader.HubConfig.Send.
	Send(to string, frame []byte) error
	// SendControl is genleader.HubConfig.SendControl.
	SendControl(to string, frame []byte) error
	// SetPeers says whom to dial: addresses by name.
	SetPeers(addrs map[string]string)
	// Review drops the links of peers that are no longer Known.
	Review()
	// AddressOf returns the address of the actor system of a linked member.
	AddressOf(name string) (string, bool)
	// AddressOfProcess is AddressOf for one incarnation.
	AddressOfProcess(name string, incarnation uint64) (string, bool)
	// Part is process.Port.Part for all linked members.
	Part(ctx context.Context)
}

// A Storage keeps a member's state across restarts. After Log is closed, writes fail with os.ErrClosed.
type Storage interface {
	// Log returns the open storage of the cluster's own group.
	Log() genleader.Storage
	// Open opens the storage of a user's group.
	Open(group string) (genleader.Storage, error)
	// Number returns what KeepNumber stored last.
	Number() (disk.Number, error)
	KeepNumber(disk.Number) error
	// KeepSpecification stores a version for a start without a file.
	KeepSpecification(*store.Specification) error
}
