package postgres

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"sync"
	"syscall"
	"time"

	"github.com/gendac/gendac/cluster/internal/driver"
	"github.com/gendac/gendac/cluster/internal/driver/recipe"
)

// How often the keeper looks after its server: while something is to be done, and otherwise.
const (
	busyTick = 100 * time.Millisecond
	calmTick = time.Second
)

// A keeper runs one server, and keeps it in the role that it was told.
type keeper struct {
	site

	password    string
	startWithin time.Duration
	wake        chan struct{}

	// turn is held by whoever changes the server or its files: the keeper's round, promote or demote. It guards the next fields.
	turn       chan struct{}
	server     *server // nil: none runs
	prepared   bool    // the primary is ready for its standbys
	peerAccess string  // what accessQuery returned when the standbys were last let in
	starved    stall
	cloning    backoff
	goal       lsn            // what the running standby has to receive to have caught up; zero: not taken yet
	accepted   driver.Reload  // the reloadable settings that the server has
	refused    *driver.Reload // the wanted ones, if PostgreSQL has found a fault in them
	audited    time.Time
	remark     bool // an override was reset, so commits may not have waited for a standby that seemed to be awaited

	mu sync.Mutex
	facts
	interrupt context.CancelFunc // of the round under way
	waiting   int                // hooks that want the turn
	durable   durableEnd         // of the running primary
	recovery  time.Time          // since when checks have found the primary in crash recovery
}

// facts are what the probe needs, also while another has the turn.
type facts struct {
	memory

	active   recipe.Activation // whom to follow; zero: nobody
	primary  bool              // it may accept writes
	serving  bool              // a server runs
	starts   int               // counts the servers
	readAll  bool              // the running standby has come to the end of its own log
	caughtUp bool              // the running standby has had all that the primary had at some time after its start
	judged   *driver.Reload    // the latest wanted settings that were taken over or refused
	refusal  string            // of those
	notes    []string          // of the last audit
	recorded string            // the claim that the cluster has on record
	doing    string            // what a standby is busy with, or what it has last failed at
}

func (k *keeper) view() facts {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.facts
}

// change changes the facts. The disk has a new memory before anybody sees it.
func (k *keeper) change(edit func(*facts)) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	next := k.facts
	edit(&next)
	if next.memory != k.memory {
		if err := k.writeJSON("memory.json", next.memory); err != nil {
			return err
		}
	}
	k.facts = next
	return nil
}

// say tells the log and the probe what the keeper is doing, once.
func (k *keeper) say(doing string) {
	k.mu.Lock()
	news := doing != k.doing && doing != ""
	k.doing = doing
	k.mu.Unlock()
	if news {
		logf("%s", doing)
	}
}

// keep is the application's command. It returns when it is told to, or when the server has ended unasked.
func keep(ctx context.Context, s site, startWithin time.Duration) error {
	k := &keeper{site: s, startWithin: startWithin, accepted: s.launchReload(), wake: make(chan struct{}, 1), turn: make(chan struct{}, 1), interrupt: func() {}}
	lock, err := k.occupy()
	if err != nil {
		return err
	}
	defer lock.Close()
	if k.password, err = recipe.Password(); err != nil {
		return err
	}
	if k.memory, err = s.recall(); err != nil {
		return err
	}
	if err := errors.Join(s.stopStray(ctx), s.storePassword(k.password)); err != nil {
		return err
	}
	if err := k.recallAccepted(); err != nil {
		return err
	}
	s.awaitReaping(ctx)
	if err := k.standBy(ctx); err != nil && !errors.Is(err, errDamaged) { // reclone needs a keeper
		return err
	}
	defer func() {
		k.turn <- struct{}{}
		k.stopServer()
	}()
	listener, err := net.Listen("unix", s.path("run", "keeper"))
	if err != nil {
		return err
	}
	defer listener.Close()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		defer cancel()
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go k.answer(ctx, conn)
		}
	}()
	return k.rounds(ctx)
}

// occupy makes the directory, and keeps other keepers out of it until the file is closed.
func (s site) occupy() (*os.File, error) {
	if _, err := exec.LookPath(s.program("postgres")); err != nil {
		return nil, fmt.Errorf("install the package postgresql, or set bin: %w", err)
	}
	if recipe.Exists(s.path("PG_VERSION")) {
		return nil, fmt.Errorf("%s is a data directory: move its contents to %s", s.Directory, s.path("data"))
	}
	if len(s.socket()) >= len(syscall.RawSockaddrUnix{}.Path) {
		return nil, fmt.Errorf("the directory %s is too long for a socket in it", s.Directory)
	}
	if err := errors.Join(os.MkdirAll(s.Directory, 0o755), os.MkdirAll(s.path("run"), 0o700)); err != nil {
		return nil, fmt.Errorf("give the directory to the user %s: %w", s.user, err)
	}
	lock, err := os.Open(s.path("run"))
	if err != nil {
		return nil, err
	}
	if err = syscall.Flock(int(lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		err = fmt.Errorf("another instance uses %s: %w", s.Directory, err)
	} else if err = os.Remove(s.path("run", "keeper")); err == nil || errors.Is(err, fs.ErrNotExist) {
		return lock, nil
	}
	lock.Close()
	return nil, err
}

// rounds looks after the server until ctx or the server ends.
func (k *keeper) rounds(ctx context.Context) error {
	for {
		k.turn <- struct{}{}
		pause := k.round(ctx)
		running := k.server
		<-k.turn
		if !recipe.Exists(k.path("run", "keeper")) { // no hook could demote the server any more
			return fmt.Errorf("%s is gone", k.path("run", "keeper"))
		}
		var ended chan struct{}
		if running != nil {
			ended = running.ended
		}
		select {
		case <-ctx.Done():
			return nil
		case <-k.wake:
		case <-time.After(pause):
		case <-ended:
			k.turn <- struct{}{}
			unasked := k.server == running
			<-k.turn
			if unasked {
				return errors.Join(errors.New("the server has ended"), running.status)
			}
		}
	}
}

// round does the next thing that the role needs, unless a hook waits, and returns the time until the next round.
func (k *keeper) round(life context.Context) time.Duration {
	ctx, cancel := context.WithCancel(life)
	defer cancel()
	k.mu.Lock()
	k.interrupt = cancel
	f, yield := k.facts, k.waiting > 0
	k.mu.Unlock()
	var settled bool
	var err error
	switch {
	case yield:
	case f.primary:
		settled, err = k.lead(ctx)
	default:
		settled, err = k.join(ctx, life, f)
	}
	if k.server != nil && !yield && time.Since(k.audited) >= calmTick {
		k.audited = time.Now()
		quick, cancel := context.WithTimeout(ctx, askWithin)
		defer cancel()
		failed := errors.Join(k.reload(quick), k.audit(quick))
		if f.primary && k.prepared {
			err = cmp.Or(err, k.admitPeers(quick))
		}
		if settled { // otherwise the server may not answer yet
			err = cmp.Or(err, failed)
		}
	}
	if err != nil && ctx.Err() == nil {
		k.say(err.Error())
		return calmTick
	}
	if settled {
		return calmTick
	}
	return busyTick
}

func (k *keeper) wakeUp() {
	select {
	case k.wake <- struct{}{}:
	default:
	}
}

// exclusively interrupts the round, which may be waiting for a lost machine, and calls act with the turn.
func (k *keeper) exclusively(ctx context.Context, act func() error) error {
	k.mu.Lock()
	k.waiting++
	k.interrupt()
	k.mu.Unlock()
	defer func() {
		k.mu.Lock()
		k.waiting--
		k.mu.Unlock()
		k.wakeUp()
	}()
	select {
	case k.turn <- struct{}{}:
		defer func() { <-k.turn }()
		return act()
	case <-ctx.Done():
		return ctx.Err()
	}
}

// follow notes the active; the rounds do the rest. While there is none, the server goes on streaming what a demoted primary has left.
func (k *keeper) follow(active recipe.Activation) error {
	if !active.Elsewhere() {
		active = recipe.Activation{}
	} else if active.Host == "" {
		return fmt.Errorf("the address of %s is unknown", active.Member)
	}
	if active.Elsewhere() && k.hasData() && !k.view().Heard.Elsewhere() { // or data at rest would count as strayed
		if err := k.markStandby(); err != nil {
			return err
		}
	}
	defer k.wakeUp()
	return k.change(func(f *facts) {
		if f.active != active {
			k.interrupt()
		}
		if f.active = active; active.Elsewhere() {
			f.Heard, f.Sync = active, synchrony{}
		}
	})
}

// review has the memory take in what was done to the data while no server ran.
func (k *keeper) review() error {
	var failure error
	err := k.change(func(f *facts) {
		if m, err := k.inspect(f.memory); err != nil {
			failure = err
		} else {
			f.memory = m
		}
	})
	return cmp.Or(failure, err)
}

// standBy starts the server as a standby, if none runs and there is data to start. It leaves data at rest alone until another member is
// active, because recovery would empty the unlogged tables.
func (k *keeper) standBy(ctx context.Context) error {
	if k.server != nil {
		return nil
	}
	if err := k.review(); err != nil {
		return err
	}
	f := k.view()
	if !k.hasData() || f.Broken != "" {
		return nil
	}
	c, err := k.control(ctx)
	if err != nil || (k.atRest(c) && !f.Heard.Elsewhere()) {
		return err
	}
	return k.startStandby(ctx, c)
}

func (k *keeper) startStandby(ctx context.Context, c control) error {
	if err := errors.Join(k.prepareStart(ctx), k.markStandby()); err != nil {
		return err
	}
	raised, err := k.raisedLimits(ctx, c)
	if err != nil {
		return err
	}
	if err := k.launch(raised); err != nil {
		return err
	}
	k.server.limits = c.limits
	return nil
}

// prepareStart writes the files that a server starts with. A restored copy keeps its broken seal until it has caught up.
func (k *keeper) prepareStart(ctx context.Context) error {
	if err := errors.Join(k.dropOverrides(), k.reload(ctx)); err != nil {
		return err
	}
	f := k.view()
	if err := k.configure(f.Upstream, f.Sync.Awaited); err != nil || f.Restored {
		return err
	}
	return k.seal()
}

// seal makes the data the original.
func (k *keeper) seal() error {
	if err := recipe.Seal(k.path("data")); err != nil {
		return err
	}
	return k.change(func(f *facts) { f.Sealed, f.Restored = true, false })
}

func (k *keeper) launch(raised map[string]uint64) (err error) {
	if err := k.claimStaleLocks(); err != nil {
		return err
	}
	k.mu.Lock()
	k.durable = durableEnd{}
	k.mu.Unlock()
	if k.server, err = k.start(raised); err != nil {
		return err
	}
	k.goal = 0
	return k.change(func(f *facts) { f.serving, f.starts, f.readAll, f.caughtUp = true, f.starts+1, false, false })
}

func (k *keeper) stopServer() {
	if k.server != nil {
		k.stop(k.server)
	}
	k.server = nil
	k.mu.Lock()
	defer k.mu.Unlock()
	k.serving, k.notes = false, nil
}

// reconfigure has the running server stream from a host, or wait for a standby.
func (k *keeper) reconfigure(upstream, awaited string) error {
	if err := k.configure(upstream, awaited); err != nil {
		return err
	}
	if err := k.server.process.Signal(syscall.SIGHUP); err != nil {
		return err
	}
	return k.change(func(f *facts) { f.Upstream = upstream })
}
