package genleader

import (
	"cmp"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/lease"
)

const (
	defaultMaxVoters = 5
	preferElections  = 20 // default of PreferAfter in election times
)

// electorateDefaults fills in what Config says of the electorate, and checks it.
func (cfg *Config) electorateDefaults() error {
	if len(cfg.Candidates) > 0 || !cfg.Open {
		if err := checkCandidates(cfg.Candidates); err != nil {
			return err
		}
	}
	cfg.Expect = cmp.Or(cfg.Expect, len(cfg.Candidates))
	cfg.MaxVoters = cmp.Or(cfg.MaxVoters, defaultMaxVoters)
	cfg.PreferAfter = cmp.Or(cfg.PreferAfter, preferElections*cfg.Timing.Election)
	switch {
	case !cfg.Open && (cfg.Expect < 1 || cfg.Expect > len(cfg.Candidates)):
		return fmt.Errorf("genleader: Expect: %d: must be from 1 to the number of Candidates (%d)", cfg.Expect, len(cfg.Candidates))
	case !cfg.Open && 2*cfg.Expect <= len(cfg.Candidates):
		return fmt.Errorf("genleader: Expect: %d: must be more than half of the %d Candidates, or two parts of them could begin two groups",
			cfg.Expect, len(cfg.Candidates))
	case cfg.BootstrapAfter < 0:
		return fmt.Errorf("genleader: BootstrapAfter: %v: must not be negative", cfg.BootstrapAfter)
	case cfg.MaxVoters < 1:
		return fmt.Errorf("genleader: MaxVoters: %d: must be at least 1", cfg.MaxVoters)
	case cfg.ForgetAfter < 0 || (cfg.ForgetAfter > 0 && cfg.ForgetAfter < forgetLeast*cfg.Timing.Election):
		return fmt.Errorf("genleader: ForgetAfter: %v: must be zero, for never, or at least %d election times (%v)",
			cfg.ForgetAfter, forgetLeast, forgetLeast*cfg.Timing.Election)
	case cfg.Witness && !slices.Contains(cfg.Candidates, cfg.Self.Name):
		return fmt.Errorf("genleader: Witness: %v: a witness votes, so %q must be one of Candidates %q", cfg.Witness, cfg.Self.Name, cfg.Candidates)
	}
	return nil
}

func checkCandidates(names []string) error {
	if len(names) == 0 {
		return fmt.Errorf("genleader: Candidates: %q: name at least one member that may vote", names)
	}
	if distinct := slices.Compact(slices.Sorted(slices.Values(names))); len(distinct) < len(names) || distinct[0] == "" {
		return fmt.Errorf("genleader: Candidates: %q: must be names, each of them once", names)
	}
	return nil
}

// forgetLeast is how many election times a member must be away at the least before it is removed.
const forgetLeast = 4

// Config describes this member's instance of a group.
type Config struct {
	Self   Member // this process
	Timing Timing // zero fields take their defaults
	// AwaitTiming makes Timing provisional, for a program that keeps the timing in the group's own state. This member then
	// bases no lease on Timing and does not propose it: it uses what the log has, or waits for Group.SetTiming.
	AwaitTiming bool

	// Candidates are the names of those that may vote and lead, in the order of their rank. Any other member is a worker:
	// it has the log, leases, reads and calls, and never votes. The lists need not be equal everywhere. Only the first
	// candidate bootstraps the group; until it has, every list must name the same first candidate. After that the
	// leader's list says who may be promoted. If two members each list the other first, leadership moves once to each
	// of them, and then stays until the next election. Group.SetCandidates changes the list while the group runs.
	Candidates []string
	// Open allows members to join and leave permanently. Candidates may be empty, and Expect is ignored: the group is bootstrapped only
	// through Nomination.Bootstrap. The number of voters is kept odd, and a newcomer votes only after Timing.Probation. A voter that is
	// away for four election timeouts loses its vote to a learner, or to nobody if three voters remain. A member with a Storage gives up its
	// vote like one in memory, unless all members stop together.
	Open bool
	// Expect is how many candidates must be present, and without state, before the first of them bootstraps the group; default all. With
	// fewer, members that have lost their state can bootstrap a second group while the first still exists.
	Expect int
	// BootstrapAfter is how long after its start the first candidate waits before it bootstraps, so that members of an existing
	// group that Candidates does not name can reach it first. It joins their group then. Zero: it does not wait.
	BootstrapAfter time.Duration
	// MaxVoters is the most members that vote; default 5. The other candidates are learners, and replace lost voters.
	MaxVoters int
	// ForgetAfter is how long a member may be away before it loses its vote; zero: for ever. The package comment has the conditions.
	ForgetAfter time.Duration
	// PreferAfter is how long a candidate that outranks the leader must be continuously healthy before it is given leadership; default
	// 20 election timeouts (10 s). If it is negative, leadership does not move by rank.
	PreferAfter time.Duration
	// Witness makes this member a voter that leads only while no other member can.
	Witness bool
	// Thin keeps this member outside Raft. It has no log, and only that part of the state which its Behaviour wants: see Divisible. It holds
	// leases, reads and calls, once the leader has its process in Nomination.Thin. A call that loses its leader fails with ErrUncertain.
	Thin bool
	// Cluster keeps groups apart: only members that give the same name here speak with each other.
	Cluster string

	// Leases makes the leader grant a lease to every member that it is in contact with: see Group.Lease. Without leases, an idle group
	// of a Hub hibernates: its members send nothing and keep no timers.
	Leases bool

	// Suspended tells for how long this machine has been suspended in all; default lease.Suspended. A lease ends when it was
	// suspended for more than a fifth of the lease.
	Suspended func() time.Duration

	Behaviour Behaviour
	// Send hands a frame to the transport. It must not block and may lose frames, but must keep their order per peer. An
	// error says that this one is lost for certain: there is no link, or the peer takes its frames too slowly. With Leases, it may
	// be called while a callback of the Behaviour runs.
	Send func(to string, frame []byte) error
	// Event is called for each event of the group, in the group's actor. It must not block, and may be nil.
	Event func(Event)
	// Called is told how long each leader call of this member took, whatever its result, in the caller's goroutine. Renewed is told how much
	// was left of the lease at each renewal, in the group's turn; negative if it had ended. Both must not block, and may be nil.
	Called, Renewed func(time.Duration)

	// LogBytes and LogEntries bound what is kept of the log for members that are a little behind; defaults 32 MiB, counting
	// 128 bytes for each entry beside its own, and 100,000. For members that are catching up it may grow to four times that.
	// One that is further behind gets a snapshot. Entries that every member has are dropped sooner.
	LogBytes, LogEntries int

	Seed uint64 // of the election timers; default: the incarnation
	// Repeatable draws each election timer from Seed and the moment, not from a sequence. A simulation in virtual time then goes the same way
	// again, although the Go scheduler orders what happens at one instant otherwise.
	Repeatable bool
	// ClockSkew is for simulations: it shortens all durations of the timing on this member by this fraction, as a fast clock would.
	ClockSkew float64
	Logger    *slog.Logger

	// Storage persists votes, log and snapshots, and is closed by the group. With nil all state is in memory, and a restarted process
	// joins as a new voter.
	Storage Storage
	// SnapshotBytes is how much log the storage keeps behind a snapshot before another one is stored there; default 64 MiB.
	// It is no less than the size of a snapshot.
	SnapshotBytes int

	// Optional are candidates that may never open the group, such as a witness with another program. After two election times the group
	// begins without them, if all other candidates are present and are a majority.
	Optional []string
	// Host is set by package node. A group with one serves thin members, and reports every process that the cluster knows to be gone.
	Host *Host

	declared bool // a Kind has opened the group
}

// complete refuses what cannot be, and fills in what was left out.
func (cfg *Config) complete() error {
	cfg.Timing.setDefaults()
	if err := cfg.Timing.validate(); err != nil {
		return err
	}
	if !(cfg.ClockSkew < 1) { // also NaN
		return fmt.Errorf("genleader: ClockSkew: %v: must be less than 1", cfg.ClockSkew)
	}
	if err := cfg.electorateDefaults(); err != nil {
		return err
	}
	for _, field := range []struct {
		name  string
		given bool
	}{{"Self.Incarnation", cfg.Self.Incarnation != 0}, {"Behaviour", cfg.Behaviour != nil}, {"Send", cfg.Send != nil}} {
		if !field.given {
			return fmt.Errorf("genleader: %s must be given", field.name)
		}
	}
	if err := cfg.checkThin(); err != nil {
		return err
	}
	if cfg.Suspended == nil {
		cfg.Suspended = lease.Suspended
	}
	if cfg.LogBytes <= 0 {
		cfg.LogBytes = 32 << 20
	}
	if cfg.LogEntries <= 0 {
		cfg.LogEntries = 100_000
	}
	cfg.Seed = cmp.Or(cfg.Seed, cfg.Self.Incarnation)
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	return nil
}
