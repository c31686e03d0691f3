package procguard

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// DetachedTitle is the name of a guard whose command outlives its member. A service manager must leave it alone.
const DetachedTitle = "osproc-detached"

// acceptAgain is the pause after a connection could not be accepted.
const acceptAgain = 100 * time.Millisecond

// A door is the socket at which a guard waits for the next member. Only a detached guard answers. Any other keeps the caller waiting until it has
// ended, so that the same service never runs twice.
type door struct {
	Doorway
	dir      *os.File
	listener *net.UnixListener // nil: there is no door
	socket   os.FileInfo       // the listener's file
	callers  chan caller
	ticker   *time.Ticker // runs while maintained

	maintained bool // there is no deadline, and the command outlives the member
	detached   bool // it does so now
}

// A caller is a member that wants to adopt the guard.
type caller struct {
	conn   *net.UnixConn
	lines  *bufio.Reader
	claim  Claim
	ledger *os.File
}

// InDir is a short name for a socket, whose path may be at most 107 bytes long.
func InDir(dir *os.File, path string) *net.UnixAddr {
	return &net.UnixAddr{Net: "unix", Name: fmt.Sprintf("/proc/self/fd/%d/%s", dir.Fd(), filepath.Base(path))}
}

func (d *door) open(way Doorway) error {
	dir, err := os.Open(filepath.Dir(way.Path))
	if err != nil {
		return err
	}
	_ = os.Remove(way.Path) // of a guard that was killed: the member has found nobody there
	listener, err := net.ListenUnix("unix", InDir(dir, way.Path))
	if err != nil {
		dir.Close()
		return err
	}
	_ = unix.Flock(int(dir.Fd()), unix.LOCK_SH) // see keepConfig
	d.Doorway, d.dir, d.listener, d.callers = way, dir, listener, make(chan caller)
	d.socket, _ = os.Lstat(way.Path) // without it, the door counts as lost
	go d.accept(listener)
	return nil
}

func (d *door) accept(listener *net.UnixListener) {
	for {
		conn, err := listener.AcceptUnix()
		if errors.Is(err, net.ErrClosed) {
			return
		} else if err != nil {
			time.Sleep(acceptAgain)
			continue
		}
		_ = conn.SetReadDeadline(time.Now().Add(AnswerWithin))
		files, err := ReceiveFiles(conn, 1)
		if err != nil {
			_ = conn.Close()
			continue
		}
		c := caller{conn: conn, lines: bufio.NewReader(conn), ledger: files[0]}
		if line, err := c.lines.ReadBytes('\n'); err != nil || json.Unmarshal(line, &c.claim) != nil {
			_ = conn.Close() // and not the ledger: see Tree.Move
			continue
		}
		_ = conn.SetReadDeadline(time.Time{})
		d.callers <- c
	}
}

func (d *door) close() {
	if d.listener != nil {
		_ = d.listener.Close() // removes the socket
		d.dir.Close()
	}
}

// isLost reports whether the directory of a detached guard was emptied or replaced. The next member would start the service a second time.
func (d *door) isLost() bool {
	if !d.detached {
		return false
	}
	now, err := os.Lstat(d.Path)
	return errors.Is(err, os.ErrNotExist) || (err == nil && !os.SameFile(now, d.socket))
}

// knocks is where callers come while they are answered.
func (d *door) knocks() <-chan caller {
	if !d.detached {
		return nil
	}
	return d.callers
}

func (d *door) ticks() <-chan time.Time {
	if d.ticker == nil {
		return nil
	}
	return d.ticker.C
}

// listen opens the door, and begins maintenance if that is asked for.
func (g *guard) listen(req Request) error {
	if g.door.listener == nil && req.Door != nil {
		if err := g.door.open(*req.Door); err != nil {
			return err
		}
	}
	if req.Verb != VerbMaintain {
		return nil
	}
	if g.output.open(); g.output.read[0] == nil || g.output.read[1] == nil {
		return errors.New("the guard cannot read the output of the command")
	}
	g.door.maintained, g.until = true, 0
	if g.door.ticker == nil {
		g.door.ticker = time.NewTicker(maintainedAddress / 8)
		g.keepAddress()
	}
	return nil
}

// maintainedAddress is how long the kernel keeps an address whose guard is killed in maintenance.
const maintainedAddress = 4 * time.Second

// keepAddress renews the address in maintenance. A failure ends nothing: nobody could take over.
func (g *guard) keepAddress() {
	if g.address != nil {
		_ = g.address.keep(maintainedAddress)
	}
}

// resume ends maintenance. A deadline has to follow.
func (g *guard) resume() {
	if g.door.ticker != nil {
		g.door.ticker.Stop()
	}
	g.door.maintained, g.door.ticker = false, nil
}

// abandon ends the maintenance of a guard that no member can adopt. It says whether the command may run on, to be demoted and stopped.
func (g *guard) abandon() bool {
	g.resume()
	g.door.detached = false
	return g.orphaned()
}

// detach goes on without a member.
func (g *guard) detach() {
	g.door.detached = true
	g.output.drain()
	if conn, is := g.status.(*net.UnixConn); is {
		_ = conn.Close()
	}
	retitle(DetachedTitle)
}

// admit makes a caller the guard's member. The guard stays in maintenance until that one ends it.
func (g *guard) admit(c caller) {
	if err := g.tree.Move(c.ledger, c.claim.Slot); err != nil {
		_ = c.conn.Close()
		return
	}
	retitle(Title)
	told := Legacy{
		Definition: g.door.Definition, Guard: os.Getpid(), PID: g.pid, Active: g.role != nil && g.role.active, Role: os.Getenv("GENDAC_ROLE"),
		Around: g.duty.around, Config: os.Getenv("GENDAC_CONFIG"), ConfigDir: g.duty.config, Written: g.output.handOver(),
	}
	_ = c.conn.SetWriteDeadline(time.Now().Add(AnswerWithin))
	err := SendFiles(c.conn, g.output.read[:]...)
	if err == nil {
		_, err = fmt.Fprintln(c.conn, Encode(told))
	}
	if err != nil {
		_ = c.conn.Close() // the end of its lines detaches the guard again
	}
	_ = c.conn.SetWriteDeadline(time.Time{})
	g.door.detached, g.status, g.lines = false, c.conn, readLines(c.lines)
}

// SendFiles sends one byte with the descriptors of files.
func SendFiles(conn *net.UnixConn, files ...*os.File) error {
	var fds []int
	for _, f := range files {
		raw, err := f.SyscallConn() // Fd could make it block
		if err == nil {
			err = raw.Control(func(fd uintptr) { fds = append(fds, int(fd)) })
		}
		if err != nil {
			return err
		}
	}
	_, _, err := conn.WriteMsgUnix([]byte{0}, unix.UnixRights(fds...), nil)
	return err
}

// ReceiveFiles takes the descriptors of SendFiles, and fails unless there are so many.
func ReceiveFiles(conn *net.UnixConn, want int) (files []*os.File, err error) {
	control := make([]byte, unix.CmsgSpace(4*want))
	_, n, _, _, err := conn.ReadMsgUnix(make([]byte, 1), control)
	if err != nil {
		return nil, err
	}
	messages, _ := unix.ParseSocketControlMessage(control[:n])
	for _, m := range messages {
		fds, _ := unix.ParseUnixRights(&m)
		for _, fd := range fds {
			files = append(files, os.NewFile(uintptr(fd), "received"))
		}
	}
	if len(files) != want {
		return nil, fmt.Errorf("%d files came, want %d", len(files), want)
	}
	return files, nil
}

// CheckPrivate fails if PrivateDir does.
func CheckPrivate(path string) error {
	dir, err := PrivateDir(path)
	if err != nil {
		return err
	}
	return dir.Close()
}

// PrivateDir opens the directory of the doors. Whoever can write to it could pose as a guard.
func PrivateDir(path string) (*os.File, error) {
	dir, err := os.OpenFile(path, os.O_RDONLY|syscall.O_DIRECTORY|syscall.O_NOFOLLOW, 0)
	if err != nil {
		return nil, err
	}
	var info syscall.Stat_t
	if err = syscall.Fstat(int(dir.Fd()), &info); err == nil && (int(info.Uid) != os.Geteuid() || info.Mode&0o007 != 0) {
		err = fmt.Errorf("%s belongs to another user, or is open to all", path)
	}
	if err != nil {
		dir.Close()
		return nil, err
	}
	return dir, nil
}
