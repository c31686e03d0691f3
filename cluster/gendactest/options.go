package gendactest

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/placement"
)

// An Option changes what Run does.
type Option func(*settings)

type settings struct {
	seeds      int
	first      uint64
	replay     *string
	within     time.Duration
	every      time.Duration
	patience   time.Duration
	operations bool
	inMemory   bool
	applyFile  bool // as node.Config.ApplyFile
	before     func()
	loads      []load
	writes     []*writes
	invariants []invariant
	logs       io.Writer
	placement  map[string]placement.Func
	links      condition
	next       app.Registry                       // of Upgrade
	ownFaults  map[string]func(*run, fault) error // those that a test carries out itself, by their verbs
	total      tally                              // of all runs
	seen       *evidence                          // what the checks of all runs have seen

	leaders, nextLeaders []genleader.Declaration

	counts map[string]int   // the options Members, by type
	setUp  func(*run) error // calls Program.Setup; nil unless the test is one of RunProgram
	// hasRealTiming is the option RealTiming.
	hasRealTiming bool
	// configure, if it is not nil, returns the program of a process that starts, in place of the applications and leaders above.
	configure func(name string, upgraded bool) (node.Config, error)
	// leastWrites is how many writes a run tries, after its load if need be. With mayRunOut, none has to succeed after the recovery.
	leastWrites int
	mayRunOut   bool
	// hasFaultyCode is true if the test plants faults in its applications, so that a Stop that hangs is no finding.
	hasFaultyCode bool
	// serves, if it is not nil, is a call that has to succeed through each member that survives lose-minority.
	serves func(context.Context, *Member) error
	// wallError is platform.Site.WallError.
	wallError func(member string) time.Duration
	// onPetition, if it is not nil, is told of each request for admission, with the name of the member at its address.
	onPetition func(from *Member, to string)
}

type load struct {
	every time.Duration
	call  func(context.Context, *Member)
}

type writes struct {
	write func(context.Context, *Member, string) error
	read  func(context.Context, *Member, string) (bool, error)
}

type invariant struct {
	name  string
	holds func(*Cluster) error
}

// Seeds sets the number of runs, each with other faults; default 20.
func Seeds(n int) Option { return func(c *settings) { c.seeds = n } }

// First is the seed of the first run; default 1. The others follow.
func First(seed uint64) Option { return func(c *settings) { c.first = seed } }

// Replay makes one run, with the script that a failed one has printed. The run fails if a line of it cannot be carried out.
func Replay(script string) Option { return func(c *settings) { c.replay = &script } }

// Within sets the period of virtual time in which faults begin; default 30s.
func Within(d time.Duration) Option { return func(c *settings) { c.within = d } }

// Every sets the average virtual time between two faults; default 3s.
func Every(d time.Duration) Option { return func(c *settings) { c.every = max(d, time.Millisecond) } }

// Patience sets how long the cluster may take to recover after the last fault, in virtual time; default 3m. That includes the
// backoff of a unit that has failed on a member.
func Patience(d time.Duration) Option { return func(c *settings) { c.patience = d } }

// InMemory runs members without disks, as node.Config.InMemory does. A kill then waits until all other members have the victim's
// state.
func InMemory() Option { return func(c *settings) { c.inMemory = true } }

// Before calls f at the start of each run. Create your mocks there, so that no state carries over from the last run.
func Before(f func()) Option { return func(c *settings) { c.before = f } }

// Load adds a client that calls the cluster at this interval of virtual time, until it has recovered from the faults. Each call goes
// through a random running member, and has five seconds, or more with RealTiming. Calls may overlap.
func Load(every time.Duration, call func(ctx context.Context, m *Member)) Option {
	return func(c *settings) { c.loads = append(c.loads, load{every, call}) }
}

// Writes checks that no acknowledged write is lost. It calls write with a new key five times a second; write must return nil only if
// the application has acknowledged the key. Writes may fail during the faults. After the recovery, read must find every acknowledged key,
// and a further write must succeed within the Patience, unless the application has completed, the test has left its store of entities
// unavailable, or the writes are refused in a run without faults too, as when a shop sells out. A timeout is no refusal. Each Writes of a
// test is checked.
func Writes(write func(ctx context.Context, m *Member, key string) error, read func(ctx context.Context, m *Member, key string) (bool, error)) Option {
	return func(c *settings) { c.writes = append(c.writes, &writes{write, read}) }
}

// Invariant adds a check of your own. It runs each second of virtual time, and once after the recovery. An error fails the run.
func Invariant(name string, holds func(*Cluster) error) Option {
	return func(c *settings) { c.invariants = append(c.invariants, invariant{name, holds}) }
}

// Logs writes the logs of all members to w, with virtual time. The writer must be safe for concurrent use.
func Logs(w io.Writer) Option { return func(c *settings) { c.logs = w } }

// Placement gives every member the functions that groups name under placement, as Placement of node.Config does.
func Placement(functions map[string]placement.Func) Option {
	return func(c *settings) { c.placement = functions }
}

// Latency adds a one-way delay to every link. Without it a frame takes 0.1 to 2 ms. It panics if the delay is negative.
func Latency(oneWay time.Duration) Option {
	if oneWay < 0 {
		panic(fmt.Sprintf("gendactest: Latency(%v): give 0 or more", oneWay))
	}
	return func(c *settings) { c.links.delay = oneWay }
}

// Bandwidth limits each direction of every link; by default there is no limit. It panics below 1,000 bits a second.
func Bandwidth(bitsPerSecond int64) Option {
	if bitsPerSecond < 1000 {
		panic(fmt.Sprintf("gendactest: Bandwidth(%d): give at least 1000 bits a second", bitsPerSecond))
	}
	return func(c *settings) { c.links.perKB = 8000 * time.Second / time.Duration(bitsPerSecond) }
}

// Operations adds operator actions to the faults that seeds draw: wishes, changed specifications and rollbacks, added and removed
// members, and restarts with a wrong file or an empty directory. It also judges liveness: a healthy active must not stop without a
// cause, and a unit that could run must not stay down. docs/internals/simulator.md lists the excuses.
func Operations() Option { return func(c *settings) { c.operations = true } }
