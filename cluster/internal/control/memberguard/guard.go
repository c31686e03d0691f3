// Package memberguard proves the death of a member. A process beside the member tells the others as soon
// as nothing of the member runs any more.
//
//	member process                                guard process                            other members
//	starts it, holds a pipe to it ------------->  has the other end
//	(so does all that the member starts)
//	"the others are at ..." ------------------->  keeps that
//	killed, crashed, out of memory
//	its processes are ended by their own guards
//	the last end of the pipe closes ----------->  "incarnation n has ended: SECRET" ---->  fail over at once
//
// The kernel closes a pipe when the last process that holds it has ended. The member's end is inherited by everything that it starts:
// processes that are applications, their guards, and children of those. So the closed pipe is a proof and not an opinion. A paused
// member holds its end, and so does a process that is still being killed. A daemon may close what it has inherited, so the guard also checks the
// ledger of package osproc: it kills the processes whose own guard is gone, also while the member lives, and says nothing unless they are known to have ended.
//
// A service with roles counts as ended once its own guard has demoted it, though it may still be stopping. One in maintenance never does.
//
// If a stop fails while the member is dead or paused, the guard tells the others, which then hold the unit. So it does for as long as a
// probe has not confirmed a stop although the lease is over. After the member's end it also retries a failed stop, as member-cleanup, until
// that succeeds or is confirmed, or SIGTERM comes. It also tells the others of each osproc.Survivor, and stays until that no longer listens or
// the member is back.
//
// The guard also leaves the proof in the member's data directory, since no other member may be running: see Note.
//
// The others believe the proof by a secret: the member has told them its seal in each hello (remoting.SealOf), and nobody but the guard has the
// secret itself. A guard that says nothing costs the lease, as if there was none. So it does when the machine dies, when the guard is killed with
// the member, or when a child of the member lives on.
//
// The guard is another process of the same program: see init. It shows itself as member-guard, ignores the signals that end a member, and is in a
// process group of its own. It runs on Linux only; elsewhere Start fails with ErrUnsupported.
//
// Package main and packages that import this one are never initialized in the guard. Go may initialize any other package of the program
// first, so its init functions run in the guard too. Config.Program avoids that.
package memberguard

import (
	"context"
	"crypto/rand"
	"errors"
	"log/slog"
	"os"
	"sync"
	"time"

	"github.com/gendac/gendac/cluster/internal/links/keyring"
	"github.com/gendac/gendac/cluster/internal/links/remoting"
	"github.com/gendac/gendac/cluster/model"
)

// ErrUnsupported is returned by Start where no guard exists.
var ErrUnsupported = errors.New("guard: proofs of a death need Linux")

// title is the guard's name, and what makes a process of this program one.
const title = "member-guard"

// A guard is a process of a program that need not know of guards. It never comes to main.
func init() {
	if len(os.Args) == 1 && os.Args[0] == title {
		os.Exit(run())
	}
}

// A Config describes the member that is guarded.
type Config struct {
	Self    model.Member
	PID     int // filled by Start
	Cluster string
	Secret  string        // of the seal in its hellos
	TLS     *remoting.TLS // the files by which it proves who it is
	// ClusterSecret takes the place of TLS in a cluster with a secret. SetSecret sends it through the guard's pipe.
	ClusterSecret keyring.Secret `json:",omitzero"`
	Within        time.Duration  // how long after the end of the member anybody still waits for that
	Logger        *slog.Logger   `json:"-"`
	// Program is the executable of the guard: any that imports the same version of this package, such as gendac. Empty: this program.
	Program string `json:"-"`
	// StateDir is osproc.Config.StateDir of the member's commands. Empty: the guard tells nobody of services that outlive them.
	StateDir string
	// Note is where the guard leaves its proof for the member's next process.
	Note Note
}

// NewSecret returns one that nobody can guess.
func NewSecret() string { return rand.Text() }

// orders are what the member tells its guard, one a line, as JSON. What an order does not say stays.
type orders struct {
	Of    *Config           `json:"of,omitempty"`
	Peers map[string]string `json:"peers,omitempty"` // addresses by name
	Lease time.Duration     `json:"lease,omitempty"` // the cluster's present one
	Over  bool              `json:"over,omitempty"`  // the member has ended in order: there is nothing to tell
}

// pauses are between tries to reach a member.
const (
	firstPause = 2 * time.Millisecond
	lastPause  = 100 * time.Millisecond
)

// tryWithin is how long a member may take to answer. A cluster with a long lease may have servers that are short of processor time, and a
// new try would begin at the end of their run queue again. The upper limit is there because a service manager waits for the guard.
func tryWithin(lease time.Duration) time.Duration {
	return min(max(lease/2, 500*time.Millisecond), 10*time.Second)
}

// testify tells all peers at once. Each is tried until it has answered, or ctx ends.
func testify(ctx context.Context, peers map[string]string, lease time.Duration, tell func(ctx context.Context, addr string) error) {
	var all sync.WaitGroup
	for _, addr := range peers {
		all.Go(func() {
			for pause := firstPause; ; pause = min(2*pause, lastPause) {
				try, cancel := context.WithTimeout(ctx, tryWithin(lease))
				err := tell(try, addr)
				cancel()
				if err == nil || errors.Is(err, remoting.ErrNotBelieved) {
					return
				}
				select {
				case <-time.After(pause):
				case <-ctx.Done():
					return
				}
			}
		})
	}
	all.Wait()
}
