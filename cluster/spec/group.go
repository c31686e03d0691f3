package spec

import (
	"slices"
	"time"
)

// A Group is applications that are active together on one member, and the members that may run them. Each copy of a group is
// a unit: it has one active place and so many standby places, and fails over as a whole.
//
// The short forms say the same in fewer words. Validate rewrites them into the fields above them and fills the defaults, so
// a validated group has no short form.
type Group struct {
	Name          string         `yaml:"name" json:"name"`
	Copies        int            `yaml:"copies,omitempty" json:"copies,omitempty"`                 // units: name/1 to name/N; 1 by default, which is called as the group
	Pinned        bool           `yaml:"pinned,omitempty" json:"pinned,omitempty"`                 // one unit for each candidate instead, name/member, which stays there
	On            []Tier         `yaml:"on,omitempty,flow" json:"on,omitempty"`                    // candidates, best tier first; none: all members but witnesses, as equals
	Run           []string       `yaml:"run,omitempty,flow" json:"run,omitempty"`                  // the active place, by application or role
	Standby       int            `yaml:"standby,omitempty" json:"standby,omitempty"`               // standby places of each unit
	StandbyRun    []string       `yaml:"standby_run,omitempty,flow" json:"standby_run,omitempty"`  // a standby place, a part of Run; all of Run by default
	StandbyOn     []Tier         `yaml:"standby_on,omitempty,flow" json:"standby_on,omitempty"`    // candidates for standby places; none: as On
	Packed        *bool          `yaml:"packed,omitempty" json:"packed,omitempty"`                 // the active stays where it is well; true by default with standbys, else false
	Exclusive     bool           `yaml:"exclusive,omitempty" json:"exclusive,omitempty"`           // a member is active for one unit at most
	OneRole       bool           `yaml:"one_role,omitempty" json:"one_role,omitempty"`             // no member is active for one unit and stands by for another
	Spares        Spares         `yaml:"spares,omitempty" json:"spares,omitzero"`                  // candidates that should be left without a place
	Priority      int            `yaml:"priority,omitempty" json:"priority,omitempty"`             // units of a higher one are placed first
	Spread        string         `yaml:"spread,omitempty" json:"spread,omitempty"`                 // a label in which the members of one unit should differ
	Uses          map[string]int `yaml:"uses,omitempty,flow" json:"uses,omitempty"`                // of the capacity of the active's member
	Failover      Failover       `yaml:"failover,omitempty" json:"failover,omitempty"`             // Manual, or nothing: by itself, as its applications say
	Fence         []string       `yaml:"fence,omitempty,flow" json:"fence,omitempty"`              // a command that keeps a lost member from acting: with it a failover need not wait for the lease
	FenceRequired bool           `yaml:"fence_required,omitempty" json:"fence_required,omitempty"` // the end of the lease is no substitute for the fence
	FenceTimeout  Duration       `yaml:"fence_timeout,omitempty" json:"fence_timeout,omitempty"`   // of a fence that is required or follows a failed stop; 1m
	FailoverDelay Duration       `yaml:"failover_delay,omitempty" json:"failover_delay,omitempty"` // for a lost member to come back first, or Never; 0
	MaxLag        Duration       `yaml:"max_lag,omitempty" json:"max_lag,omitempty"`               // an active that is well does not move to a standby that is further behind; 0: it does
	ReturnAfter   Duration       `yaml:"return_after,omitempty" json:"return_after,omitempty"`     // of being well, a better member gets its units back; 0
	Placement     string         `yaml:"placement,omitempty" json:"placement,omitempty"`           // a function of the program's own that ranks the candidates
	AtStandby     string         `yaml:"at_standby,omitempty" json:"at_standby,omitempty"`         // a group: each unit runs where a unit of that one stands by
	AtSpares      string         `yaml:"at_spares,omitempty" json:"at_spares,omitempty"`           // a group: runs on each of its candidates that has no place of it
	// Phases are what a start goes through after App.Start: each begins when all applications of the unit have ended the one before.
	Phases []string `yaml:"phases,omitempty,flow" json:"phases,omitempty"`
	// Ordered starts each application of Run when the one before it is ready, and stops them in reverse. Nil is false, and Lint may warn.
	Ordered *bool `yaml:"ordered,omitempty" json:"ordered,omitempty"`
	// MinHealthy is how long a changed definition has to run without a crash before its rollout goes on; 5s by default.
	MinHealthy *Duration `yaml:"min_healthy,omitempty" json:"min_healthy,omitempty"`
	// RebalanceAfter makes the group rebalance by itself, onto members that have been healthy for so long. Never: only on request,
	// as with 0 unless the group is on an open type.
	RebalanceAfter Duration `yaml:"rebalance_after,omitempty" json:"rebalance_after,omitempty"`
	// Config is by application: its keys take the place of the application's own.
	Config map[string]Config `yaml:"config,omitempty" json:"config,omitempty"`

	ReplaceAfter Duration `yaml:"replace_after,omitempty" json:"replace_after,omitempty"`    // for a lost member to come back to its standby place; 0
	Floor        int      `yaml:"floor,omitempty" json:"floor,omitempty"`                    // so many places of a unit should be filled whoever stops; with fewer, nobody waits for ReplaceAfter; 1
	Preempt      bool     `yaml:"preempt,omitempty" json:"preempt,omitempty"`                // units of a lower Priority stop if nobody has room otherwise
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

// A Pair says what its two places run, by application or role. What Standby names, Active must name too; empty means the same.
type Pair struct {
	Active  []string `yaml:"active,flow" json:"active"`
	Standby []string `yaml:"standby,omitempty,flow" json:"standby,omitempty"`
}

// A Pool is so many members that are active for one unit each, and so many that are left over to replace them.
type Pool struct {
	Active int      `yaml:"active" json:"active"`
	Spare  Spares   `yaml:"spare,omitempty" json:"spare,omitzero"`
	Run    []string `yaml:"run,flow" json:"run"`
}

// Spares are how many candidates of a group should be left without a place of it. Units are placed so that Max are, while the others
// have room, and each loss uses one up. Fewer than Min are an alarm. In YAML one number stands for both.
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
