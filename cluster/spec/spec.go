package spec

import "fmt"

// A Spec describes one cluster. Call Validate after making one in Go; Parse and Load have done so.
type Spec struct {
	Cluster      string                 `yaml:"cluster" json:"cluster"`                               // members of another cluster are refused
	Timing       Timing                 `yaml:"timing" json:"timing"`                                 // zero fields mean the defaults
	Electorate   Electorate             `yaml:"electorate,omitempty" json:"electorate"`               // zero fields mean the defaults
	Members      map[string]Member      `yaml:"members" json:"members"`                               // by name
	Applications map[string]Application `yaml:"applications,omitempty" json:"applications,omitempty"` // by name
	Roles        map[string][]string    `yaml:"roles,omitempty" json:"roles,omitempty"`               // a name for applications that move together
	Groups       []Group                `yaml:"groups,omitempty" json:"groups,omitempty"`             // planned in this order
	// MemberTypes are by name. An open one admits members that Members does not name.
	MemberTypes map[string]MemberType `yaml:"member_types,omitempty" json:"member_types,omitempty"`
	// MoveBudget limits how many units move voluntarily at once: a number, or a share of all units such as 10%. Empty: no limit.
	MoveBudget string `yaml:"move_budget,omitempty" json:"move_budget,omitempty"`
	// MaxLost pauses placement when more members than this are lost, until fewer than ResumeBelow are. 0: no limit.
	MaxLost int `yaml:"max_lost,omitempty" json:"max_lost,omitempty"`
	// ResumeBelow is the number of lost members below which that pause ends; default: MaxLost.
	ResumeBelow int                 `yaml:"resume_below,omitempty" json:"resume_below,omitempty"`
	Modes       map[string][]string `yaml:"modes,omitempty" json:"modes,omitempty"` // for each mode, the only groups or roles that run in it
	// TrustRefusals acknowledges what fast groups rely on: if the address of a lost member refuses a connection, its
	// process is gone. It silences a warning of Lint and changes nothing else.
	TrustRefusals bool `yaml:"trust_refusals,omitempty" json:"trust_refusals,omitempty"`
}

// Timing sets the times of failure detection and leases. A zero field means the default that its comment names.
type Timing struct {
	// Heartbeat is the time between two signs of life of the leader; the least of 100ms, Election/5 and Lease/10. At most a quarter of
	// Election and of Lease.
	Heartbeat Duration `yaml:"heartbeat,omitempty" json:"heartbeat,omitempty"`
	// Election is the silence after which a member stands for leader; 500ms.
	Election Duration `yaml:"election,omitempty" json:"election,omitempty"`
	// Lease is how long a member may act after it last heard from the leader; 1s.
	Lease Duration `yaml:"lease,omitempty" json:"lease,omitempty"`
	// StartAfter is how long after a lease was last extended the leader treats its holder as stopped; 1300ms.
	// At least Lease + ClockMargin.
	StartAfter Duration `yaml:"start_after,omitempty" json:"start_after,omitempty"`
	// ClockMargin is by how much two members' clocks may drift apart during one lease; a fifth of Lease, and not less.
	ClockMargin Duration `yaml:"clock_margin,omitempty" json:"clock_margin,omitempty"`
	// Settle is how long the first start of a group waits for a candidate that it prefers and that is not there yet; 2s.
	Settle Duration `yaml:"settle,omitempty" json:"settle,omitempty"`
}

// OfLeases are the durations that all members have to have in common, as text.
func (t Timing) OfLeases() string {
	return fmt.Sprintf("election %v, lease %v, start_after %v, clock_margin %v", t.Election, t.Lease, t.StartAfter, t.ClockMargin)
}

// Electorate is who votes for the leader, out of all members. A zero field means the default named beside it.
type Electorate struct {
	// Expect is how many members must be present for the first start; default all. With fewer, members that have lost their state can
	// bootstrap a second cluster while the first still exists.
	Expect int `yaml:"expect,omitempty" json:"expect,omitempty"`
	// MaxVoters is the most members that vote; default 5. Witnesses come first, then members are spread over the FailureDomains, then
	// taken by name. The others replace lost voters.
	MaxVoters int `yaml:"max_voters,omitempty" json:"max_voters,omitempty"`
	// ForgetAfter is how long a member may be away before its seat is given to another; 1h. At least four times Election.
	ForgetAfter Duration `yaml:"forget_after,omitempty" json:"forget_after,omitempty"`
}

// A Member is one process of the cluster.
type Member struct {
	Addr     string            `yaml:"addr,omitempty" json:"addr,omitempty"`              // host:port, needed with static discovery only
	Witness  bool              `yaml:"witness,omitempty" json:"witness,omitempty"`        // votes and runs nothing
	Type     string            `yaml:"type,omitempty" json:"type,omitempty"`              // a class of members that groups can name
	Labels   map[string]string `yaml:"labels,omitempty,flow" json:"labels,omitempty"`     // attributes such as its zone, for Group.Spread
	Capacity map[string]int    `yaml:"capacity,omitempty,flow" json:"capacity,omitempty"` // resources for Group.Uses; unlisted ones are zero
	// Admitted marks a member of an open type in an effective specification: see Spec.With. No text of a specification has such a member.
	Admitted bool `yaml:"-" json:"-"`
}

// An Application is what is started and stopped. With a Command it is an OS process, else code registered under its name.
type Application struct {
	Failover     Failover          `yaml:"failover,omitempty" json:"failover,omitempty"`           // Safe by default
	Restarts     *int              `yaml:"restarts,omitempty" json:"restarts,omitempty"`           // starts in place after failed ones in a row, and after crashes per Within; 3
	Within       Duration          `yaml:"within,omitempty" json:"within,omitempty"`               // of running; 10s
	StartTimeout Duration          `yaml:"start_timeout,omitempty" json:"start_timeout,omitempty"` // 10s
	StopTimeout  Duration          `yaml:"stop_timeout,omitempty" json:"stop_timeout,omitempty"`   // 5s
	DrainTimeout Duration          `yaml:"drain_timeout,omitempty" json:"drain_timeout,omitempty"` // for the work that Go code has accepted, before a planned stop; zero: 30s
	CallGrace    Duration          `yaml:"call_grace,omitempty" json:"call_grace,omitempty"`       // the part of that time for open calls; zero: 6s
	Check        *Check            `yaml:"check,omitempty" json:"check,omitempty"`                 // nil: a process is not checked, Go code by the defaults if it has a method Health
	Restart      Restart           `yaml:"restart,omitempty" json:"restart,omitempty"`             // Permanent by default
	OnFailure    OnFailure         `yaml:"on_failure,omitempty" json:"on_failure,omitempty"`       // MoveUnit by default
	Config       Config            `yaml:"config,omitempty" json:"config,omitempty"`               // what it is told, see Context.Config of package app
	Command      []string          `yaml:"command,omitempty,flow" json:"command,omitempty"`        // path and arguments
	Dir          string            `yaml:"dir,omitempty" json:"dir,omitempty"`                     // of the process; empty: the member's own
	Env          map[string]string `yaml:"env,omitempty" json:"env,omitempty"`                     // of the process, besides what it inherits
	EnvFrom      []string          `yaml:"env_from,omitempty,flow" json:"env_from,omitempty"`      // inherited besides PATH, HOME, TZ and LANG
	User         string            `yaml:"user,omitempty" json:"user,omitempty"`                   // whom the process runs as; empty: as the member
	Umask        Umask             `yaml:"umask,omitempty" json:"umask,omitempty"`                 // empty: the member's
	Limits       *Limits           `yaml:"limits,omitempty" json:"limits,omitempty"`               // nil: the member's
	ReloadSignal string            `yaml:"reload_signal,omitempty" json:"reload_signal,omitempty"` // has the process read its changed Config; empty: it starts anew
	VIP          *VIP              `yaml:"vip,omitempty" json:"vip,omitempty"`                     // an address that the active has, with or without a Command; nil: none
	Ready        *Ready            `yaml:"ready,omitempty" json:"ready,omitempty"`                 // when the process has started; nil: when it exists
	Stop         *Stop             `yaml:"stop,omitempty" json:"stop,omitempty"`                   // how the process is asked to end; nil: by SIGTERM
	OnStart      []string          `yaml:"on_start,omitempty,flow" json:"on_start,omitempty"`      // path and arguments of what runs before the process
	OnStop       []string          `yaml:"on_stop,omitempty,flow" json:"on_stop,omitempty"`        // of what runs after it, in place of an OnLost that is not given too
	OnLost       []string          `yaml:"on_lost,omitempty,flow" json:"on_lost,omitempty"`        // path and arguments of what runs when the process has ended unasked, or has lost its member

	// EnvFiles are variables of the process whose values its member reads from these files at each start.
	EnvFiles map[string]string `yaml:"env_files,omitempty" json:"env_files,omitempty"`
	// OnStopFailure has no filled default: see HoldsFailedStop.
	OnStopFailure OnStopFailure `yaml:"on_stop_failure,omitempty" json:"on_stop_failure,omitempty"`

	// OCF is a resource agent, as provider:agent, in place of Command. Config has its parameters. Promotable uses its promote and demote.
	OCF        string `yaml:"ocf,omitempty" json:"ocf,omitempty"`
	Promotable bool   `yaml:"promotable,omitempty" json:"promotable,omitempty"`
	// Systemd is a unit of systemd, in place of Command.
	Systemd string `yaml:"systemd,omitempty" json:"systemd,omitempty"`

	// Promote and Demote change the role of the process, which then runs on standbys too. Follow tells a standby which member is active.
	Promote []string `yaml:"promote,omitempty,flow" json:"promote,omitempty"`
	Demote  []string `yaml:"demote,omitempty,flow" json:"demote,omitempty"`
	Follow  []string `yaml:"follow,omitempty,flow" json:"follow,omitempty"`
	// Probe asks each candidate for the role and position of its service.
	Probe *Probe `yaml:"probe,omitempty" json:"probe,omitempty"`

	// Postgres and Redis stand for a command with roles and a probe.
	Postgres *Postgres `yaml:"postgres,omitempty" json:"postgres,omitempty"`
	Redis    *Redis    `yaml:"redis,omitempty" json:"redis,omitempty"`
}

// Failover is what counts as the end of an instance whose member is gone.
type Failover string

const (
	// Safe waits until the lost member's lease has run out for certain.
	Safe Failover = "safe"
	// Fast takes a process that is known to be gone as proof enough.
	Fast Failover = "fast"
	// Manual is for a group: its units go to another member when somebody says so, and not by themselves.
	Manual Failover = "manual"
)

// MaxRestarts returns how often the application is started again in place, after starts that failed in a row and after
// crashes within Within, before it counts as failed.
func (a Application) MaxRestarts() int {
	if a.Restarts == nil {
		return defaultRestarts
	}
	return *a.Restarts
}
