package spec

import (
	"slices"
	"time"
)

// A Group is a set of applications that run together on one member, and the members that may run them. Each copy of a group is a
// unit, which has one active and any number of standbys, and fails over as a whole.
//
// The short forms say the same in fewer words. Validate rewrites them into the fields above them and fills the defaults, so
// a validated group has no short form.
type Group struct {
	Name          string         `yaml:"name" json:"name"`
	Copies        int            `yaml:"copies,omitempty" json:"copies,omitempty"`                 // number of units, named name/1 to name/N; default 1, which has the group's name
	Pinned        bool           `yaml:"pinned,omitempty" json:"pinned,omitempty"`                 // one unit for each candidate instead, name/member, which stays there
	On            []Tier         `yaml:"on,omitempty,flow" json:"on,omitempty"`                    // candidates, best tier first; none: all members but witnesses, as equals
	Run           []string       `yaml:"run,omitempty,flow" json:"run,omitempty"`                  // applications or roles that the active runs
	Standby       int            `yaml:"standby,omitempty" json:"standby,omitempty"`               // number of standbys of each unit
	StandbyRun    []string       `yaml:"standby_run,omitempty,flow" json:"standby_run,omitempty"`  // the part of Run that a standby runs; default: all
	StandbyOn     []Tier         `yaml:"standby_on,omitempty,flow" json:"standby_on,omitempty"`    // candidates for standby places; none: as On
	Packed        *bool          `yaml:"packed,omitempty" json:"packed,omitempty"`                 // a healthy active does not fail back to a better tier; default: true with standbys
	Exclusive     bool           `yaml:"exclusive,omitempty" json:"exclusive,omitempty"`           // a member is active for one unit at most
	OneRole       bool           `yaml:"one_role,omitempty" json:"one_role,omitempty"`             // no member is active for one unit and stands by for another
	Spares        Spares         `yaml:"spares,omitempty" json:"spares,omitzero"`                  // how many candidates to keep free
	Priority      int            `yaml:"priority,omitempty" json:"priority,omitempty"`             // units of a higher priority are placed first
	Spread        string         `yaml:"spread,omitempty" json:"spread,omitempty"`                 // a label in which the members of one unit should differ
	Uses          map[string]int `yaml:"uses,omitempty,flow" json:"uses,omitempty"`                // capacity that each active takes on its member
	Failover      Failover       `yaml:"failover,omitempty" json:"failover,omitempty"`             // Manual waits for an operator; empty: automatic
	Fence         []string       `yaml:"fence,omitempty,flow" json:"fence,omitempty"`              // a command that keeps a lost member from acting: with it a failover need not wait for the lease
	FenceRequired bool           `yaml:"fence_required,omitempty" json:"fence_required,omitempty"` // the end of the lease is no substitute for the fence
	FenceTimeout  Duration       `yaml:"fence_timeout,omitempty" json:"fence_timeout,omitempty"`   // of a fence that is required or follows a failed stop; 1m
	FailoverDelay Duration       `yaml:"failover_delay,omitempty" json:"failover_delay,omitempty"` // how long to wait for a lost active to return, or Never; 0
	MaxLag        Duration       `yaml:"max_lag,omitempty" json:"max_lag,omitempty"`               // most standby lag for a switchover; 0: no limit, or 5s with a probe
	ReturnAfter   Duration       `yaml:"return_after,omitempty" json:"return_after,omitempty"`     // how long a better member must be healthy before a failback; 0
	Placement     string         `yaml:"placement,omitempty" json:"placement,omitempty"`           // name of a placement function in node.Config
	AtStandby     string         `yaml:"at_standby,omitempty" json:"at_standby,omitempty"`         // a group; each unit runs at the standby of that group's same copy
	AtSpares      string         `yaml:"at_spares,omitempty" json:"at_spares,omitempty"`           // a group; one unit runs on each of its free candidates
	// Phases are the start phases after App.Start. Each begins when all applications of the unit have finished the previous one.
	Phases []string `yaml:"phases,omitempty,flow" json:"phases,omitempty"`
	// Ordered starts each application of Run when the one before it is ready, and stops them in reverse. Nil is false, and Lint may warn.
	Ordered *bool `yaml:"ordered,omitempty" json:"ordered,omitempty"`
	// MinHealthy is how long a changed definition has to run without a crash before its rollout goes on; 5s by default.
	MinHealthy *Duration `yaml:"min_healthy,omitempty" json:"min_healthy,omitempty"`
	// RebalanceAfter makes the group rebalance by itself, onto members that have been healthy for so long. Never: only on request,
	// as with 0 unless the group is on an open type.
	RebalanceAfter Duration `yaml:"rebalance_after,omitempty" json:"rebalance_after,omitempty"`
	// Viewable lets viewers of the admin API see the state, replies and message bodies of the group's entities.
	Viewable bool `yaml:"viewable,omitempty" json:"viewable,omitempty"`
	// Config replaces top-level keys of an application's own configuration, by application name.
	Config map[string]Config `yaml:"config,omitempty" json:"config,omitempty"`

	ReplaceAfter Duration `yaml:"replace_after,omitempty" json:"replace_after,omitempty"`    // how long a lost member's standby place is reserved; 0
	Floor        int      `yaml:"floor,omitempty" json:"floor,omitempty"`                    // least filled places of a unit, for ok-to-stop and ReplaceAfter; 1
	Preempt      bool     `yaml:"preempt,omitempty" json:"preempt,omitempty"`                // stop units of a lower Priority if no member has room
	Needs        []string `yaml:"needs,omitempty,flow" json:"needs,omitempty"`               // groups that have to be active before a unit starts; group/same: the same copy
	StartBefore  []string `yaml:"start_before,omitempty,flow" json:"start_before,omitempty"` // groups whose first start waits for this one

	Types      []string `yaml:"types,omitempty,flow" json:"types,omitempty"`             // short for On with the members of these types as equals
	Members    []string `yaml:"members,omitempty,flow" json:"members,omitempty"`         // with Pair: its candidates, best first
	Pair       *Pair    `yaml:"pair,omitempty" json:"pair,omitempty"`                    // short for one standby
	Singleton  []string `yaml:"singleton,omitempty,flow" json:"singleton,omitempty"`     // short for Run without standbys
	Pool       *Pool    `yaml:"pool,omitempty" json:"pool,omitempty"`                    // short for exclusive copies with spares
	EachMember []string `yaml:"each_member,omitempty,flow" json:"each_member,omitempty"` // short for Run with Pinned
}

const defaultMinHealthy = Duration(5 * time.Second)

func (g *Group) minHealthy() Duration {
	if g.MinHealthy == nil {
		return defaultMinHealthy
	}
	return *g.MinHealthy
}

// A Pair lists what the active and the standby run, by application or role. Standby must be a subset of Active, and defaults to all
// of it.
type Pair struct {
	Active  []string `yaml:"active,flow" json:"active"`
	Standby []string `yaml:"standby,omitempty,flow" json:"standby,omitempty"`
}

// A Pool has a number of members that run one unit each, and a number of spares that replace them.
type Pool struct {
	Active int      `yaml:"active" json:"active"`
	Spare  Spares   `yaml:"spare,omitempty" json:"spare,omitzero"`
	Run    []string `yaml:"run,flow" json:"run"`
}

// Spares says how many candidates of a group to keep free. Placement keeps Max free while the others have room, and each loss uses
// one up. Fewer than Min raise an alarm. In YAML a single number sets both.
type Spares struct {
	Min int `yaml:"min" json:"min"`
	Max int `yaml:"max" json:"max"`
}

// A Tier is members of equal preference, by name or by type. A type stands for those of its members that the list of tiers
// has not named before. In YAML a tier of one name is written without brackets.
type Tier []string

// Group returns the group of that name, and whether there is one. It looks at each group: to find many, keep Units.
func (s *Spec) Group(name string) (Group, bool) {
	i := slices.IndexFunc(s.Groups, func(g Group) bool { return g.Name == name })
	if i < 0 {
		return Group{}, false
	}
	return s.Groups[i], true
}

// resolve replaces each role by its applications.
func (s *Spec) resolve(names []string) []string {
	var apps []string
	for _, name := range names {
		if role, ok := s.Roles[name]; ok {
			apps = append(apps, role...)
		} else {
			apps = append(apps, name)
		}
	}
	return apps
}

// Fast says whether every application of a validated group fails over fast. One safe application makes the whole group safe.
func (s *Spec) Fast(g Group) bool { return s.allFast(s.resolve(g.Run)) }

func (s *Spec) allFast(apps []string) bool {
	return !slices.ContainsFunc(apps, func(app string) bool { return s.Applications[app].Failover != Fast })
}
