// Package memory is not for users: it says how much memory this process has, and which share of it each budget gets.
//
// The shares leave room for the program's own data, for buffers, and for garbage.
package memory

import (
	"errors"
	"math"
	"os"
	"runtime/debug"
	"sync"

	"github.com/KimMachineGun/automemlimit/memlimit"
)

// The sources of a Size.
const (
	FromRuntime = "GOMEMLIMIT"
	FromCgroup  = "cgroup"
	FromMachine = "machine"
	Assumed     = "assumed"
)

// assumed is the memory of a process whose platform tells nothing.
const assumed = 4 << 30

// leastWaiting lets a few of the largest messages wait on the smallest member.
const leastWaiting = 16 << 20

// ErrNearlyFull is what the trouble of a state wraps that has little of its budget left.
var ErrNearlyFull = errors.New("has over four fifths of its limit")

// A Size is the memory of a process, and where that number comes from.
type Size struct {
	Bytes  int64
	Source string
}

// Limit returns the least of Go's memory limit, the limit of the process's cgroup, and the machine's memory, as they were at the first call.
func Limit() Size { return limit() }

var limit = sync.OnceValue(func() Size {
	return least(debug.SetMemoryLimit(-1), memlimit.FromCgroup, memlimit.FromSystem)
})

// least skips a provider that fails, which is also how a provider says that there is no limit.
func least(ofRuntime int64, cgroup, machine memlimit.Provider) Size {
	size := Size{Bytes: ofRuntime, Source: FromRuntime}
	lower := func(provider memlimit.Provider, source string) {
		if n, err := provider(); err == nil && n > 0 && n < uint64(size.Bytes) {
			size = Size{Bytes: int64(n), Source: source}
		}
	}
	lower(cgroup, FromCgroup)
	lower(machine, FromMachine)
	if size.Bytes == math.MaxInt64 {
		return Size{Bytes: assumed, Source: Assumed}
	}
	return size
}

// Dictionary is the share of the cluster's dictionary, in bytes.
func (s Size) Dictionary() int64 { return s.Bytes / 4 }

// Entities is the share of the live entities of all groups, in bytes.
func (s Size) Entities() int64 { return s.Bytes / 4 }

// Waiting is the share of all messages that wait for instances, in bytes. The requests that wait for entities get as much again.
func (s Size) Waiting() int64 { return max(s.Bytes/8, leastWaiting) }

// State is the share of one leader behaviour's encoded state, in bytes. A replica holds several copies while it takes a snapshot.
func (s Size) State() int64 { return s.Bytes / 16 }

// PaceCollector tells Go's garbage collector of the Limit, unless the program or its environment has set GOMEMLIMIT, also to "off". Without
// a limit, the heap grows to twice its live data, which the budgets do not leave room for.
func PaceCollector() {
	size := Limit()
	isChosen := os.Getenv("GOMEMLIMIT") != "" || debug.SetMemoryLimit(-1) != math.MaxInt64
	if !isChosen && size.Source != Assumed {
		debug.SetMemoryLimit(size.ofRuntime())
	}
}

// ofRuntime leaves room for what Go does not count: the program's code, the kernel's buffers, and the member's guard.
func (s Size) ofRuntime() int64 {
	const leastSpare = 48 << 20
	return s.Bytes - max(s.Bytes/10, min(leastSpare, s.Bytes/4))
}
