package app

import (
	"context"
	"log/slog"
	"time"
)

// Found is the role in which a probe has found a service.
type Found string

// What a probe can find. Anything else, such as the empty Found, means that it is not known.
const (
	FoundStopped Found = "stopped"
	FoundStandby Found = "standby"
	FoundActive  Found = "active"
)

// A Probe is the state of a service on one member.
type Probe struct {
	Role Found
	// Database names the data, and is the same in all its copies for ever. It is empty if the service has no such name.
	Database string
	// Empty says that the service has no copy of any database: its directory is new, or has been emptied.
	Empty bool
	// History names the line of writes on which Position lies. Two copies with the same History differ only in how far they have come.
	// Without it, all positions of the application compare as numbers.
	History string
	// Forks are the earlier histories of this copy, each with the position at which the copy's data has left it. The latest comes first.
	Forks []Point
	// Position is how far its data has come. A service that has left the active role reports its final one.
	Position    uint64
	HasPosition bool
	// Replayed is how much of Position a standby has applied. A switchover waits for that before it demotes the active.
	Replayed    uint64
	HasReplayed bool
	// Lag is how much of the active's latest work a standby lacks, as time.
	Lag    time.Duration
	HasLag bool
	// Unpromotable says that it must not become active, and Reason why.
	Unpromotable bool
	Reason       string
	// Sync, of an active that replicates synchronously, are the members that hold every write which it has acknowledged. Only they
	// can succeed it when it is lost. It has to keep waiting for a member until that is gone from Site.Sync, also after a start of kind Restart.
	Sync    []string
	HasSync bool
	// Synced, of such an active, is a position that its own disk and every member of Sync have confirmed. A successor with less has lost data.
	Synced uint64
	// Restarted says that a standby has not caught up with an active since it was started. Its disk may have been rolled back meanwhile, so it
	// succeeds a synchronous active only after that member's copy has been compared with it.
	Restarted bool
	// Unwritable says that an active cannot take writes, and Reason why. If that lasts, the unit moves to a standby that qualifies.
	Unwritable bool
	// Undemotable says that an active could not be demoted promptly now, and Reason why. A switchover is put off meanwhile.
	Undemotable bool
	// Unclean says that a stopped service may have left something behind, such as a mount, and Reason why. It raises an alarm, and holds
	// up no successor.
	Unclean bool
	// Diverged names a copy that the service has kept of writes which the active lacks, as after a failover. It raises an alarm, and holds up
	// nothing.
	Diverged string
	// Reload is what a built-in driver has made of the settings that its server takes over while it runs. Empty: they are in effect.
	Reload Reload
}

// A Reload says why a running server does not have the latest settings.
type Reload string

// The reasons. An apply waits for the first, and fails by the second.
const (
	ReloadPending Reload = "pending"
	ReloadRefused Reload = "refused" // Probe.Reason says why
)

// A Point is a position in one history.
type Point struct {
	History  string `json:"history"`
	Position uint64 `json:"position"`
}

// A Record is what the cluster has stored about the data of a service.
type Record struct {
	// HasData says that an active of the unit has had data. The service must not create a new database then, unless it is Forced.
	HasData bool
	// Database is the name of that data, if the probe has told one.
	Database string
	// Forced says that an operator has ordered this member's activation, whatever data it has.
	Forced bool
}

// A Peer is the member that is active for a unit. The zero Peer is nobody.
type Peer struct {
	Member string
	Host   string // of its address; empty if that is not known
	Epoch  uint64 // of its activation
}

// A Site identifies the service for calls that may come outside of any role, such as Probe.
type Site struct {
	Instance, Member string
	Host             string // of the address of this member
	Epoch            uint64 // the highest of the unit that this member knows
	Active           Peer
	Record           Record
	Config           Config
	Logger           *slog.Logger
	// Sync, for the active, are the members of its probes that the cluster may still count on: what it has stored, and what it may yet store.
	Sync    []string
	HasSync bool
}

// A Prober is an App that can tell the state of its service. It is asked if the specification gives it a probe: on every candidate of the
// unit, from the member's start on.
type Prober interface {
	App
	// Probe is called beside the other callbacks, and never twice at once. Where no instance runs, it is called on a value that was never
	// started. An error, a panic and the end of ctx mean that the state is not known.
	Probe(ctx context.Context, at Site) (Probe, error)
}

// A Deposer is a Prober that can demote a service which is active without the cluster's order.
type Deposer interface {
	Prober
	// Depose demotes or stops the service. It is called in place of a Probe, on the same value, and no role is entered meanwhile. The next
	// probe shows whether it has worked.
	Depose(ctx context.Context, at Site) error
}

// A Demoter is an App whose service goes on running when it leaves the active role.
type Demoter interface {
	App
	// Demote is called in place of Stop for a switchover and at the end of the lease, and has as much time. After it nothing of the active
	// role may act. Start follows, in either role, or else Stop. After an error Stop follows at once.
	Demote(ctx *Context) error
}

// A Follower is an App whose standby has to know the active. It is told if the specification gives it a probe or roles.
type Follower interface {
	App
	// Follow is called on a standby after Start, and again for each later activation, once that runs. When it has returned, the position
	// of the standby must be one of that active's history, or its Probe must say Unpromotable. It may take as long as Start, and has to
	// return when ctx is done: a promotion waits for it. An error is a crash.
	Follow(ctx *Context, active Peer) error
}

// A Detacher is an App whose service can outlive the process of its member. Go code needs a probe in the specification for that.
type Detacher interface {
	App
	// Detach is called in place of Stop when a member stops in maintenance. The service keeps its role, and no lease guards that any
	// more. The next process of the member calls Start on a new value, which has to adopt what it finds. After an error Stop follows.
	Detach(ctx *Context) error
}

// A Maintainer is a Detacher whose service also outlives a member that is killed in maintenance.
type Maintainer interface {
	Detacher
	// Maintain is called in either role when maintenance begins or ends, and again after each later Start; it may repeat itself. While it
	// is on, no other member becomes active. When it is off, the lease has to guard the role again. An error is a crash.
	Maintain(ctx *Context, on bool) error
}

// Host returns the host of this member's address; empty if that is not known.
func (c *Context) Host() string { return c.entry.Host }

// Peer returns who is active for the unit, as far as this member knows now. It is zero unless the specification gives an application of the
// unit a probe or roles.
func (c *Context) Peer() Peer {
	if c.entry.Peer == nil {
		return Peer{}
	}
	return c.entry.Peer()
}

// Record returns what the cluster has stored about the data of this service, as far as this member knows now.
func (c *Context) Record() Record {
	if c.entry.Record == nil {
		return Record{}
	}
	return c.entry.Record()
}
