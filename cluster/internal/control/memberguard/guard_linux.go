package memberguard

import (
	"cmp"
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/gendac/gendac/actors/plumbing/procguard"
	"github.com/gendac/gendac/cluster/internal/links/keyring"
)

const (
	// heldFrom is the lowest number of the end of the pipe that children inherit. Low numbers are given to their own files.
	heldFrom = 200
	aliveFD  = 3           // the guard's end
	ledgerFD = 4           // see procguard.Ledger
	soon     = time.Second // before a guard that has ended is replaced; twice as long each time
	seldom   = time.Minute
	endsIn   = time.Second // that a guard takes to end when it is told so
)

// A Guard is a member's, while the member lives. Its methods are safe for any goroutine.
type Guard struct {
	cfg    Config
	held   int           // the end of the pipe that all children have
	alive  *os.File      // the other one, for the guard and each that replaces it: older children know no other pipe
	closed chan struct{} // when the member has ended in order
	over   sync.Once
	ended  chan struct{} // closed when no process is left

	mu    sync.Mutex
	pipe  *os.File // for orders; nil: there is no process
	peers map[string]string
	lease time.Duration
}

// Start starts the guard of a member of this process. What the member has started before is not guarded. A guard that is killed is
// replaced.
func Start(cfg Config) (*Guard, error) {
	if cfg.Program != "" {
		if err := sameVersion(cfg.Program); err != nil {
			return nil, err
		}
	}
	var ends [2]int
	if err := unix.Pipe2(ends[:], unix.O_CLOEXEC); err != nil {
		return nil, fmt.Errorf("guard: %w", err)
	}
	cfg.PID = os.Getpid()
	g := &Guard{cfg: cfg, alive: os.NewFile(uintptr(ends[0]), "alive"), closed: make(chan struct{}), ended: make(chan struct{})}
	var err error
	g.held, err = inherited(ends[1])
	_ = unix.Close(ends[1])
	if err != nil {
		g.alive.Close()
		return nil, fmt.Errorf("guard: %w", err)
	}
	cmd, err := g.spawn()
	if err != nil {
		g.forget()
		return nil, fmt.Errorf("guard: %w", err)
	}
	go g.keep(cmd)
	return g, nil
}

// inherited returns a copy of a descriptor that children inherit.
func inherited(fd int) (held int, err error) {
	for _, from := range []int{heldFrom, 20} { // the process may have few descriptors
		if held, err = unix.FcntlInt(uintptr(fd), unix.F_DUPFD, from); err == nil {
			return held, nil
		}
	}
	return 0, err
}

func (g *Guard) forget() {
	_ = unix.Close(g.held)
	g.alive.Close()
}

// spawn starts a process.
func (g *Guard) spawn() (*exec.Cmd, error) {
	ledger, err := procguard.Ledger()
	if err != nil {
		return nil, err
	}
	in, out, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer in.Close()
	cmd := exec.Command(cmp.Or(g.cfg.Program, "/proc/self/exe"))
	cmd.Args, cmd.Stdin, cmd.ExtraFiles = []string{title}, in, []*os.File{g.alive, ledger}
	cmd.Env = append(keyring.WithoutSecret(), "GOMAXPROCS=2")
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // a signal to the member's group is not for the guard
	if err := cmd.Start(); err != nil {
		out.Close()
		return nil, err
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.pipe = out
	g.tell(orders{Of: &g.cfg, Peers: g.peers, Lease: g.lease})
	return cmd, nil
}

// SetSecret tells the guard which secret the member uses. So the guard needs no file, which may be gone when the member dies.
func (g *Guard) SetSecret(secret keyring.Secret) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.cfg.ClusterSecret = secret
	g.tell(orders{Of: &g.cfg})
}

// tell writes an order. It fails only if the guard has ended, which keep finds out.
func (g *Guard) tell(o orders) {
	if g.pipe != nil {
		_ = g.pipe.SetWriteDeadline(time.Now().Add(endsIn))
		_ = json.NewEncoder(g.pipe).Encode(o)
	}
}

// release lets the present process go, if there is one.
func (g *Guard) release() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.pipe != nil {
		g.tell(orders{Over: true})
		g.pipe.Close()
		g.pipe = nil
	}
}

// keep replaces a guard that has ended though the member lives.
func (g *Guard) keep(cmd *exec.Cmd) {
	defer close(g.ended)
	defer g.forget()
	for pause := soon; ; pause = min(2*pause, seldom) {
		var err error
		if cmd != nil {
			err = g.wait(cmd)
		}
		g.release()
		select {
		case <-g.closed:
			return
		default:
		}
		g.cfg.Logger.Warn("the guard of this member has ended, and is started again", slog.Any("err", err))
		select {
		case <-g.closed:
			return
		case <-time.After(pause):
		}
		if cmd, err = g.spawn(); err != nil {
			g.cfg.Logger.Warn("no guard", slog.Any("err", err))
			cmd = nil
		}
	}
}

// wait returns when a guard has ended. It kills one that does not end soon after Close: on a busy machine, it may not even have started.
func (g *Guard) wait(cmd *exec.Cmd) error {
	exited := make(chan error, 1)
	go func() { exited <- cmd.Wait() }()
	select {
	case err := <-exited:
		return err
	case <-g.closed:
	}
	late := time.AfterFunc(endsIn, func() { _ = cmd.Process.Kill() })
	defer late.Stop()
	return <-exited
}

// Meet says where the other members are.
func (g *Guard) Meet(addrs map[string]string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.peers = addrs
	g.tell(orders{Peers: addrs})
}

// SetLease says how long the cluster's lease is now. The guard's patience with the other members follows from it.
func (g *Guard) SetLease(lease time.Duration) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.lease = lease
	g.tell(orders{Lease: lease})
}

// Close ends the guard of a member that has ended in order. It returns when the guard is gone, or after three seconds.
func (g *Guard) Close() {
	g.over.Do(func() { close(g.closed) })
	g.release()
	select {
	case <-g.ended:
	case <-time.After(3 * endsIn):
	}
}
