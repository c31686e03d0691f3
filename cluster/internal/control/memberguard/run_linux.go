package memberguard

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"io"
	"maps"
	"os"
	"os/signal"
	"strconv"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/gendac/gendac/actors/plumbing/procguard"
)

// lookAgain is between looks whether the parent is gone, which it is right after it has closed its files.
const lookAgain = 100 * time.Microsecond

const (
	rehearseFor = 10 * time.Second
	sweepEvery  = 100 * time.Millisecond
)

// run is the whole guard process. What it returns is its exit status.
func run() int {
	signal.Ignore(syscall.SIGTERM, syscall.SIGINT, syscall.SIGHUP, syscall.SIGQUIT, syscall.SIGPIPE)
	_ = os.WriteFile("/proc/self/comm", []byte(title), 0) // a signal to all processes of the member's name is not for the guard
	forgetInherited()
	_ = unix.SetNonblock(aliveFD, true) // so that there can be a deadline
	alive := os.NewFile(aliveFD, "alive")
	ledger := os.NewFile(ledgerFD, "ledger")
	go killOrphans(ledger)
	var latest atomic.Pointer[contacts]
	latest.Store(&contacts{})
	living, cancel := context.WithCancel(context.Background())
	told := make(chan reports, 1)
	go func() { told <- reportFailures(living, ledger, &latest) }()
	go watchSurvivors(living, &latest)
	ended := obey(os.Stdin, &latest)
	cancel()
	if !ended {
		return 0
	}
	c := latest.Load()
	stopped := c.completeStops(ledger, <-told)
	c.proveEnd(alive, ledger, stopped)
	// The retries and the survivors may never end, and must not hold up the machine's shutdown.
	terminated := make(chan os.Signal, 1)
	signal.Notify(terminated, syscall.SIGTERM)
	_ = os.WriteFile("/proc/self/comm", []byte(retryingTitle), 0)
	over := make(chan struct{})
	go func() {
		defer close(over)
		c.outlastSurvivors()
		<-stopped
	}()
	select {
	case <-over:
	case <-terminated:
	}
	select {
	case <-stopped:
	case <-time.After(max(c.who.Within, tryWithin(c.lease))): // time to report a failure that the cluster does not know yet
	}
	return 0
}

// proveEnd tells the other members and the next process that nothing of the member runs any more, if that is so in time.
func (c *contacts) proveEnd(alive, ledger *os.File, stopped <-chan struct{}) {
	who := c.who
	// The first sweep kills processes that have lost their own guard and would hold the pipe. The others wait longer for a member
	// whose hooks still take things down.
	for !procguard.Sweep(ledger, time.Now().Add(who.Within)) {
		if !procguard.Releasing(ledger) {
			return
		}
	}
	until := time.Now().Add(who.Within)
	// The second sweep covers guards that were starting.
	if !awaitEnd(alive, who.PID, until) || !procguard.Sweep(ledger, until) {
		return
	}
	select {
	case <-stopped:
	case <-time.After(time.Until(until)):
		return
	}
	noted := make(chan error, 1)
	go func() { noted <- who.Note.MarkEnded() }() // a slow disk must not hold up the failover
	others := maps.Clone(c.peers)
	delete(others, who.Self.Name)
	telling, stop := context.WithTimeout(context.Background(), max(time.Until(until), tryWithin(c.lease)))
	defer stop()
	testify(telling, others, c.lease, func(ctx context.Context, addr string) error { return who.tell(ctx, addr, who.Secret) })
	select {
	case <-noted: // without the note, a restart of all members waits for the lease
	case <-time.After(who.Within):
	}
}

// killOrphans ends the processes whose own guard was killed. The member does that at once, unless it is paused.
func killOrphans(ledger *os.File) {
	for {
		time.Sleep(sweepEvery)
		procguard.Sweep(ledger, time.Now())
	}
}

// awaitEnd returns when nothing of the member runs any more, or in time; it says whether that is so. A program that closes files which it did
// not open would close the pipe, too: so the member itself has to be gone as this process's parent.
func awaitEnd(alive *os.File, member int, until time.Time) bool {
	_ = alive.SetReadDeadline(until)
	if _, err := io.Copy(io.Discard, alive); err != nil {
		return false
	}
	for os.Getppid() == member {
		if time.Now().After(until) {
			return false
		}
		time.Sleep(lookAgain)
	}
	return true
}

// rehearse asks the member itself once. What a process does for the first time takes it ten times as long, and the end of a member is no time for that.
func rehearse(who Config, peers map[string]string) {
	ctx, cancel := context.WithTimeout(context.Background(), rehearseFor)
	defer cancel()
	testify(ctx, map[string]string{"": peers[who.Self.Name]}, 0, func(ctx context.Context, addr string) error { return who.tell(ctx, addr, "") })
}

// tell says to the member at addr that this one has ended. Without the secret that is a rehearsal.
func (c Config) tell(ctx context.Context, addr, secret string) error {
	asker, err := c.asker()
	if err != nil {
		return err
	}
	return asker.TellEnded(ctx, addr, c.Self.Incarnation, secret)
}

// obey takes orders until the member has ended. It says false if the member has said so itself, or if there is none.
func obey(in io.Reader, latest *atomic.Pointer[contacts]) (ended bool) {
	for lines := json.NewDecoder(bufio.NewReader(in)); ; {
		c := *latest.Load()
		var o orders
		if err := lines.Decode(&o); err != nil {
			return c.who.Secret != ""
		}
		if o.Over {
			return false
		}
		if o.Of != nil {
			c.who = *o.Of
		}
		c.lease = cmp.Or(o.Lease, c.lease)
		if o.Peers != nil {
			if c.peers == nil && o.Peers[c.who.Self.Name] != "" {
				go rehearse(c.who, o.Peers)
			}
			c.peers = o.Peers
		}
		latest.Store(&c)
	}
}

// forgetInherited closes what was inherited but for the files that this process was given. Among it is the end of the pipe that the children of
// the member hold. What this process has opened itself has the flag that what was inherited cannot have.
func forgetInherited() {
	open, err := os.ReadDir("/proc/self/fd")
	if err != nil {
		return
	}
	for _, entry := range open {
		fd, err := strconv.Atoi(entry.Name())
		if err != nil || fd <= ledgerFD {
			continue
		}
		if flags, err := unix.FcntlInt(uintptr(fd), unix.F_GETFD, 0); err == nil && flags&unix.FD_CLOEXEC == 0 {
			_ = unix.Close(fd)
		}
	}
}
