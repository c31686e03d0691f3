package gendactest

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/gendac/gendac/actors/app"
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
	before     func()
	loads      []load
	writes     *writes
	invariants []invariant
	logs       io.Writer
	placement  map[string]placement.Func
	links      condition
	next       app.Registry                       // of Upgrade
	ownFaults  map[string]func(*run, fault) error // those that a test carries out itself, by their verbs
	total      tally                              // of all runs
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

// Seeds is how many runs there are, each with other faults; default 20.
func Seeds(n int) Option { return func(c *settings) { c.seeds = n } }

// First is the seed of the first run; default 1. The others follow.
func First(seed uint64) Option { return func(c *settings) { c.first = seed } }

// Replay makes one run, with the script that a failed one has printed. The run fails if a line of it cannot be carried out.
func Replay(script string) Option { return func(c *settings) { c.replay = &script } }

// Within is for how long faults begin, in virtual time; default 30s.
func Within(d time.Duration) Option { return func(c *settings) { c.within = d } }

// Every is how often a fault begins, on average and in virtual time; default 3s.
func Every(d time.Duration) Option { return func(c *settings) { c.every = max(d, time.Millisecond) } }

// Patience is how long the cluster may take to be well after the last fault, in virtual time; default 3m. That includes the time for which a
// member gets no unit that has failed there.
func Patience(d time.Duration) Option { return func(c *settings) { c.patience = d } }

// InMemory has members that keep nothing on disk, as InMemory of node.Config. Then no member is killed before all others have its state.
func InMemory() Option { return func(c *settings) { c.inMemory = true } }

// Before is called at the start of each run. Make anew there what stands for the world outside: what one run leaves behind is not for the next.
func Before(f func()) Option { return func(c *settings) { c.before = f } }

// Load has a client call the cluster again and again, in virtual time, until all is well after the faults. Each call goes through a member
// that lives, drawn anew, and has five seconds. It may still be under way when the next one begins.
func Load(every time.Duration, call func(ctx context.Context, m *Member)) Option {
	return func(c *settings) { c.loads = append(c.loads, load{every, call}) }
}

// Writes has clients write through an application, five times a second, and looks for all that was acknowledged when all is well again.
// Write stores a new key each time, and returns nil only if the application has said that it is stored. Read says whether a key is there.
func Writes(write func(ctx context.Context, m *Member, key string) error, read func(ctx context.Context, m *Member, key string) (bool, error)) Option {
	return func(c *settings) { c.writes = &writes{write, read} }
}

// Invariant has something hold that is yours. It is asked each second of virtual time, and when all is well after the faults.
func Invariant(name string, holds func(*Cluster) error) Option {
	return func(c *settings) { c.invariants = append(c.invariants, invariant{name, holds}) }
}

// Logs has the members of all runs write their logs there, with virtual time. W has to be for several goroutines.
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

// Operations has seeds draw from all faults and from what operators do: every wish, changed specifications and their rollback, adding and
// removing members, restarts with a wrong file or an empty directory. It also has the run judge liveness: no healthy active stops without a
// cause of its own, and no unit stays down that could run. See docs/testing.md.
func Operations() Option { return func(c *settings) { c.operations = true } }
