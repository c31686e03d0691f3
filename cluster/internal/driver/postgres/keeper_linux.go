package postgres

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"sync"
	"syscall"
	"time"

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

	password string
	wake     chan struct{}

	// turn is held by whoever changes the server or its files: the keeper's round, promote or demote. It guards the next fields.
	turn     chan struct{}
	server   *server // nil: none runs
	prepared bool    // the primary is ready for its standbys
	starved  stall

	mu sync.Mutex
	facts
	interrupt context.CancelFunc // of the round under way
	waiting   int                // hooks that want the turn
}

// facts are what the probe needs, also while another has the turn.
type facts struct {
	memory

	active   recipe.Activation // whom to follow; zero: nobody
	primary  bool              // it may accept writes
	final    *uint64           // where the log ended at the demotion, until the server is up again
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
		text, err := json.Marshal(next.memory)
		if err == nil {
			err = recipe.Write(k.path("run", "memory.json"), text)
		}
		if err != nil {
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
		fmt.Fprintln(os.Stderr, "postgres:", doing)
	}
}

// keep is the application's command. It returns when it is told to, or when the server has ended unasked.
func keep(ctx context.Context, s site) error {
	k := &keeper{site: s, wake: make(chan struct{}, 1), turn: make(chan struct{}, 1), interrupt: func() {}}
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
	if err := errors.Join(s.stopStray(ctx), s.admit(k.password)); err != nil {
		return err
	}
	s.awaitReaping(ctx)
	if !s.hasData() { // an operator may have taken it away
		if err := k.change(func(f *facts) { f.memory = memory{Heard: f.Heard} }); err != nil {
			return err
		}
	}
	if err := k.startServer(); err != nil {
		return err
	}
	defer func() {
		k.turn <- struct{}{}
		k.server.stop()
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

// startServer starts the server as a standby, if none runs and there is data to start.
func (k *keeper) startServer() (err error) {
	f := k.view()
	if k.server != nil || !k.hasData() || f.Broken != "" {
		return nil
	}
	if k.strayed(f.memory) {
		f.Upstream = ""
		if err := k.change(func(f *facts) { f.Strayed, f.Joined, f.Upstream = true, recipe.Activation{}, "" }); err != nil {
			return err
		}
	}
	if err := k.configure(f.Upstream, cmp.Or(f.Sync.Awaited, nobody)); err != nil {
		return err
	}
	k.server, err = k.start()
	return err
}

func (k *keeper) stopServer() {
	k.server.stop()
	k.server = nil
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
